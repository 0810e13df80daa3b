"""Fills and shows the buckets of ImportTest, with boto3 as an independent client.

history.py fill COUNT          makes the buckets `kept` and `plain`; one key gets COUNT versions
history.py change              adds versions to both, and replaces an object
history.py remove              removes a delete marker, a newest version and an object for good
history.py show BUCKET…        prints every version, newest first, and an empty line after each bucket
"""

import hashlib
import os
import random
import sys
from typing import Any

import boto3

S3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
HEADERS = {
    "CacheControl": "max-age=60",
    "ContentDisposition": 'attachment; filename="a b.txt"',
    "ContentEncoding": "gzip",
    "ContentLanguage": "de",
    "ContentType": "text/plain; charset=utf-8",
    "Expires": "2040-01-02T03:04:05Z",
}


def put(bucket: str, key: str, body: bytes, **more: object) -> None:
    S3.put_object(Bucket=bucket, Key=key, Body=body, **more)


def put_in_parts(bucket: str, key: str, sizes: list[int]) -> None:
    name = {"Bucket": bucket, "Key": key}
    upload = name | {"UploadId": S3.create_multipart_upload(**name, Metadata={"made": "in parts"})["UploadId"]}
    parts = []
    for number, size in enumerate(sizes, 1):
        answer = S3.upload_part(**upload, PartNumber=number, Body=random.Random(number).randbytes(size))
        parts.append({"PartNumber": number, "ETag": answer["ETag"]})
    S3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})


def fill(count: int) -> None:
    for bucket in ("kept", "plain"):
        S3.create_bucket(Bucket=bucket)
        for key in ("story", "in/a+b c%20&ü?#.txt", "in/folder/"):
            put(bucket, key, b"" if key.endswith("/") else key.encode())
    S3.put_bucket_versioning(Bucket="kept", VersioningConfiguration={"Status": "Enabled"})
    put("kept", "story", b"second" * 1000, Metadata={"colour": "red"}, Tagging="a=1&b=x%20y", **HEADERS)
    S3.delete_object(Bucket="kept", Key="story")
    for _ in range(2):
        put("kept", "story", b"the same twice", Tagging="c=")
    put("kept", "gone", b"deleted")
    S3.delete_object(Bucket="kept", Key="gone")
    put_in_parts("kept", "parts", [(5 << 20) + 3, 5 << 20, 17])
    for number in range(count):
        put("kept", "many", str(number).encode())


def change() -> None:
    put("kept", "gone", b"here again")
    S3.delete_object(Bucket="kept", Key="story")
    put("plain", "story", b"other")


def remove() -> None:
    for key, kind in (("story", "DeleteMarkers"), ("many", "Versions")):
        newest = S3.list_object_versions(Bucket="kept", Prefix=key)[kind][0]
        S3.delete_object(Bucket="kept", Key=key, VersionId=newest["VersionId"])
    S3.delete_object(Bucket="plain", Key="story")


def describe(bucket: str, entry: dict[str, Any]) -> str:
    if "Size" not in entry:
        return "delete marker"
    name = {"Bucket": bucket, "Key": entry["Key"], "VersionId": entry["VersionId"]}
    answer = S3.get_object(**name)
    digest = hashlib.sha256(answer["Body"].read()).hexdigest()
    tags = S3.get_object_tagging(**name)["TagSet"] if answer.get("TagCount") else []
    headers = [str(answer.get(header)) for header in (*HEADERS, "ETag", "LastModified")]
    return f"{digest} {answer['Metadata']} {sorted((tag['Key'], tag['Value']) for tag in tags)} {headers}"


def show(bucket: str) -> None:
    print(S3.get_bucket_versioning(Bucket=bucket).get("Status", "Off"))
    entries = []
    for page in S3.get_paginator("list_object_versions").paginate(Bucket=bucket):
        entries += page.get("Versions", []) + page.get("DeleteMarkers", [])
    for entry in sorted(entries, key=lambda it: (it["Key"], not it["IsLatest"], -it["LastModified"].timestamp())):
        kept = [entry.get(field) for field in ("Key", "IsLatest", "VersionId", "LastModified", "ETag")]
        print(*kept, describe(bucket, entry))
    print()


if sys.argv[1] == "fill":
    fill(int(sys.argv[2]))
elif sys.argv[1] == "change":
    change()
elif sys.argv[1] == "remove":
    remove()
else:
    for argument in sys.argv[2:]:
        show(argument)
