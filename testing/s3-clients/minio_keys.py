"""Gives a MinIO users of many kinds, and compares what their keys may do there and at Millrace.

    minio_keys.py export MINIO              writes old-iam-info.zip
    minio_keys.py compare MINIO MILLRACE    prints each request that only one of them allows

Both servers have the root key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
"""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
from botocore.exceptions import ClientError

ROOT, ROOT_SECRET = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
SECRET = "secret+of/a-user"
OBJECTS = [("photos", "a.jpg"), ("photos", "App_1/b"), ("app-logs", "c")]
Fields = dict[str, Any]


def allow(actions: str, resources: str, **conditions: Fields) -> Fields:
    return {
        "Effect": "Allow",
        "Action": ["s3:" + action for action in actions.split()],
        "Resource": ["arn:aws:s3:::" + resource for resource in resources.split()],
    } | ({"Condition": conditions} if conditions else {})


def all_but(actions: str, resources: str, **conditions: Fields) -> list[Fields]:
    return [allow("*", "*"), allow(actions, resources, **conditions) | {"Effect": "Deny"}]


# Each policy has a user of its name.
BUILT_IN = ["readonly", "writeonly", "readwrite", "consoleAdmin", "diagnostics"]
POLICIES = {
    "usual": [allow("ListBucket", "photos"), allow("GetObject PutObject DeleteObject", "photos/*")],
    "objects": [allow("*", "photos/*")],
    "bucket": [allow("*", "photos")],
    "folder": [allow("*", "photos/App_1/*")],
    "patterns": [allow("Get* List*", "app-* photos/*.jpg")],
    "suffix": [allow("*", "*-logs")],
    "versions": [allow("GetObjectVersion DeleteObjectVersion ListBucketVersions GetObjectVersionTagging", "*")],
    "elsewhere": [allow("*", "*", IpAddress={"aws:SourceIp": "192.0.2.0/24"})],
    "top": [allow("ListBucket", "photos", StringEquals={"s3:prefix": [""]})],
    "App_1": [
        allow("ListBucket", "photos", StringLike={"s3:prefix": ["${aws:username}/*"]}),
        allow("GetObject PutObject", "photos/${aws:username}/*"),
    ],
    "no-photos": all_but("*", "photos/*"),
    "no-folder": all_but("*", "photos/App_1/*"),
    "no-reading": all_but("GetObject ListBucket DeleteObject GetObjectTagging", "*"),
    "no-versions": all_but("DeleteObjectVersion GetObjectVersion", "*"),
    "no-history": all_but("ListBucketVersions ListAllMyBuckets", "*"),
    "no-top": all_but("ListBucket", "photos", StringEquals={"s3:prefix": [""]}),
    "no-http": all_but("*", "*", Bool={"aws:SecureTransport": "false"}),
}
OTHER_USERS = ["member", "of-disabled-group", "disabled"]
SERVICE_ACCOUNTS = {
    "INHERITS": ["usual"],
    "BOUND": ["usual", "--policy", "patterns.json"],
    "OFROOT": [ROOT],
    "OFROOTBOUND": [ROOT, "--policy", "no-photos.json"],
    "OFMEMBER": ["member"],
    "OFF": ["readwrite"],
}


def admin(*words: str) -> None:
    subprocess.run(["mc", "admin", *words], check=True)


def export(url: str) -> None:
    os.environ["MC_HOST_old"] = url.replace("//", f"//{ROOT}:{ROOT_SECRET}@")  # noqa: SIM112
    for name, statements in POLICIES.items():
        Path(f"{name}.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
        admin("policy", "create", "old", name, f"{name}.json")
    for name in [*BUILT_IN, *POLICIES, *OTHER_USERS]:
        admin("user", "add", "old", name, SECRET)
        if name not in OTHER_USERS:
            admin("policy", "attach", "old", name, "--user", name)
    for group, members in {"team": ["member", "disabled"], "former": ["of-disabled-group"]}.items():
        admin("group", "add", "old", group, *members)
        admin("policy", "attach", "old", "usual", "no-folder", "--group", group)
    for key, words in SERVICE_ACCOUNTS.items():
        admin("user", "svcacct", "add", "old", *words, "--access-key", key, "--secret-key", SECRET)
    admin("user", "svcacct", "disable", "old", "OFF")
    admin("user", "disable", "old", "disabled")
    admin("group", "disable", "old", "former")
    admin("cluster", "iam", "export", "old")


def requests(root: Any, user: str) -> Iterator[tuple[str, Fields]]:
    for name in ["photos", "app-logs"]:
        bucket = {"Bucket": name}
        for call in ["head_bucket", "list_objects", "list_object_versions", "list_multipart_uploads"]:
            yield call, bucket
        for setting in ["location", "policy", "versioning", "acl"]:
            yield "get_bucket_" + setting, bucket
        for prefix in ["", "App_1/"]:
            yield "list_objects_v2", bucket | {"Prefix": prefix}
        yield "delete_bucket_lifecycle", bucket
    for name, key in OBJECTS:
        current = {"Bucket": name, "Key": key}
        version = current | {"VersionId": root.put_object(**current)["VersionId"]}
        for call in ["get_object", "get_object_tagging", "delete_object_tagging", "delete_object"]:
            yield call, current
            yield call, version
        yield "put_object", current
        yield "put_object", current | {"Tagging": "a=b"}
        yield "put_object_tagging", current | {"Tagging": {"TagSet": [{"Key": "a", "Value": "c"}]}}
        yield "create_multipart_upload", current
    yield "create_bucket", {"Bucket": "new-" + user.lower().replace("_", "-")}


def allowed(url: str) -> set[str]:
    def client(key: str, secret: str) -> Any:
        return boto3.client("s3", endpoint_url=url, aws_access_key_id=key, aws_secret_access_key=secret)

    root = client(ROOT, ROOT_SECRET)
    for bucket in ["photos", "app-logs"]:
        root.create_bucket(Bucket=bucket)
        root.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    found = set()
    for user in [*BUILT_IN, *POLICIES, *OTHER_USERS, *SERVICE_ACCOUNTS]:
        s3 = client(user, SECRET)
        for call, fields in requests(root, user):
            if answer(s3, call, fields) is not None:
                words = [name if name == "VersionId" else f"{name}={value}" for name, value in fields.items()]
                found.add(" ".join([user, call, *words]))
        buckets = (answer(s3, "list_buckets", {}) or {}).get("Buckets", [])
        found.update(f"{user} sees {it['Name']}" for it in buckets if not it["Name"].startswith("new-"))
    return found


def answer(s3: Any, call: str, fields: Fields) -> Fields | None:
    """None for a refusal."""
    try:
        return dict(getattr(s3, call)(**fields))
    except ClientError as error:
        status = error.response["ResponseMetadata"]["HTTPStatusCode"]
        if status not in (403, 404):
            raise
        return None if status == 403 else {}


def compare(minio_url: str, millrace_url: str) -> None:
    minio, millrace = allowed(minio_url), allowed(millrace_url)
    for line in sorted(minio ^ millrace):
        print("only MinIO:" if line in minio else "only Millrace:", line)
    print("both:", len(minio & millrace))


if __name__ == "__main__":
    if sys.argv[1] == "export":
        export(sys.argv[2])
    else:
        compare(sys.argv[2], sys.argv[3])
