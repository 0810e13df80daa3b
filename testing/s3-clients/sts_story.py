"""boto3 gets a temporary key for one folder, and signs requests, URLs and forms with it."""

import json
import os
import subprocess
from typing import Any

import boto3


def status(*arguments: str) -> str:
    """The HTTP status of a request by curl."""
    command = ["curl", "-s", "-o", os.devnull, "-w", "%{http_code}", *arguments]
    return subprocess.check_output(command, text=True)


def client(answer: dict[str, Any]) -> Any:
    """An S3 client with the key in an answer of STS."""
    key = answer["Credentials"]
    return boto3.client(
        "s3",
        endpoint_url=os.environ["ENDPOINT_2"],
        aws_access_key_id=key["AccessKeyId"],
        aws_secret_access_key=key["SecretAccessKey"],
        aws_session_token=key["SessionToken"],
    )


def main() -> None:
    boto3.client("s3", endpoint_url=os.environ["ENDPOINT_1"]).create_bucket(Bucket="sts")
    allowed = {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::sts/in box/*"}
    sts = boto3.client("sts", endpoint_url=os.environ["ENDPOINT_1"])
    role = {"RoleArn": "arn:aws:iam::000000000000:role/any", "RoleSessionName": "story"}
    web = client(sts.assume_role_with_web_identity(**role, WebIdentityToken=os.environ["WEB_TOKEN"]))
    assert [bucket["Name"] for bucket in web.list_buckets()["Buckets"]] == ["web"]
    s3 = client(sts.assume_role(**role, Policy=json.dumps({"Statement": [allowed]})))
    s3.put_object(Bucket="sts", Key="in box/a", Body=b"text")
    for name, expected in (("in box/a", ("204", "200")), ("other", ("403", "403"))):
        form = s3.generate_presigned_post("sts", name)
        fields = [f"-F{field}={value}" for field, value in form["fields"].items()]
        url = s3.generate_presigned_url("get_object", {"Bucket": "sts", "Key": name})
        found = status(*fields, f"-Ffile=@{__file__}", form["url"]), status(url)
        assert found == expected, (name, found)


if __name__ == "__main__":
    main()
