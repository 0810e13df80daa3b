"""boto3 with its default settings, and work that is spread over three gateways."""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import boto3
from botocore.exceptions import ClientError

BUCKET = "boto3"
PART_BYTES = 5 << 20
TREE = Path(os.environ["TREE"])
GATEWAYS = [boto3.client("s3", endpoint_url=os.environ[f"ENDPOINT_{number}"]) for number in (1, 2, 3)]


def read(gateway: Any, key: str) -> bytes:
    return bytes(gateway.get_object(Bucket=BUCKET, Key=key)["Body"].read())


def transfer_the_tree() -> None:
    one, two, three = GATEWAYS
    for file in filter(Path.is_file, TREE.rglob("*")):
        one.upload_file(str(file), BUCKET, str(file.relative_to(TREE)))
    for page in two.get_paginator("list_objects_v2").paginate(Bucket=BUCKET, PaginationConfig={"PageSize": 4}):
        for entry in page["Contents"]:
            file = Path("back", entry["Key"])
            file.parent.mkdir(parents=True, exist_ok=True)
            three.download_file(BUCKET, entry["Key"], str(file))


def send_each_part_to_another_gateway() -> None:
    content = (TREE / "large").read_bytes()
    name = {"Bucket": BUCKET, "Key": "parts"}
    upload = name | {"UploadId": GATEWAYS[0].create_multipart_upload(**name)["UploadId"]}

    def send(index: int) -> dict[str, object]:
        body = content[index * PART_BYTES : (index + 1) * PART_BYTES]
        answer = GATEWAYS[index].upload_part(**upload, PartNumber=index + 1, Body=body)
        return {"PartNumber": index + 1, "ETag": answer["ETag"]}

    with ThreadPoolExecutor() as threads:
        parts = list(threads.map(send, range(3)))
    assert len(GATEWAYS[2].list_parts(**upload)["Parts"]) == 3
    GATEWAYS[1].complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})
    assert all(read(gateway, "parts") == content for gateway in GATEWAYS)


def race(key: str, size: int, **condition: str) -> str:
    """Six writers put at once. Exactly one succeeds, and every gateway shows its bytes. Returns their ETag."""

    def put(writer: int) -> tuple[bytes, str] | None:
        body = os.urandom(size)
        try:
            return body, GATEWAYS[writer % 3].put_object(Bucket=BUCKET, Key=key, Body=body, **condition)["ETag"]
        except ClientError as error:
            assert error.response["Error"]["Code"] == "PreconditionFailed", error
            return None

    with ThreadPoolExecutor(6) as threads:
        winners = [outcome for outcome in threads.map(put, range(6)) if outcome]
    assert len(winners) == 1, f"{key}: {len(winners)} writers succeeded"
    body, etag = winners[0]
    assert all(read(gateway, key) == body for gateway in GATEWAYS)
    return etag


GATEWAYS[0].create_bucket(Bucket=BUCKET)
transfer_the_tree()
send_each_part_to_another_gateway()
for number, size in enumerate([100, 50_000] * 5):
    race(f"lock-{number}", size, IfMatch=race(f"lock-{number}", size, IfNoneMatch="*"))
