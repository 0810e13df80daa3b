"""Sends the requests of a file to MinIO and to Millrace, and prints where the answers differ.

compare.py FILE MINIO_URL MILLRACE_URL

MinIO's key is in MINIO_ROOT_USER and MINIO_ROOT_PASSWORD, and Millrace's in the variables of AWS.
requests.txt explains its own format. The exit status is 1 for a difference that it does not list.
"""

import base64
import hashlib
import http.client
import itertools
import os
import re
import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from string import Template
from urllib.parse import urlsplit
from xml.etree import ElementTree

from botocore import auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

HEADERS = re.compile(
    "etag|location|cache-control|expires|content-(range|disposition|encoding|language)|access-control-allow-origin"
    "|x-amz-(meta-.*|object-lock-.*|checksum-(crc|sha).*|tagging-count|storage-class|version-id|delete-marker)"
)
HEADERS_OF_OBJECTS = ("content-type", "content-length", "accept-ranges")
ELEMENTS = re.compile(
    "Key|Value|Prefix|Name|Size|ETag|Location|IsTruncated|KeyCount|IsLatest|PartNumber|Status|Mode|Days|Payer"
    "|Code|ObjectSize|UserTags|X-Amz-Meta-.*"
)

Facts = dict[str, str]


@dataclass
class Server:
    url: str
    key: Credentials
    variables: Facts = field(default_factory=lambda: {"large": "x" * (5 << 20), "long": "k" * 1025})

    def sign(self, request: AWSRequest, way: str) -> None:
        signers = {
            "header": auth.S3SigV4Auth(self.key, "s3", "us-east-1"),
            "curl": auth.SigV4Auth(self.key, "s3", "us-east-1"),
            "url": auth.S3SigV4QueryAuth(self.key, "s3", "us-east-1"),
            "v2": auth.HmacV1Auth(self.key),
            "v2-url": auth.HmacV1QueryAuth(self.key),
            "wrong-secret": auth.S3SigV4Auth(Credentials(self.key.access_key, "wrong"), "s3", "us-east-1"),
            "v2-wrong-secret": auth.HmacV1Auth(Credentials(self.key.access_key, "wrong")),
            "wrong-key": auth.S3SigV4Auth(Credentials("unknown", "wrong"), "s3", "us-east-1"),
        }
        if way != "none":
            signers[way].add_auth(request)

    def ask(self, line: str) -> Facts:
        first, *parts = Template(line).substitute(self.variables).split(" | ")
        method, target = first.split()
        fields = {name: value.strip() for name, value in (part.split(":", 1) for part in parts)}
        body, way, keep = fields.pop("body", "").encode(), fields.pop("sign", "header"), fields.pop("keep", "")
        unsigned = {name[1:]: fields.pop(name) for name in list(fields) if name.startswith("+")}
        if body.startswith(b"<"):
            fields["content-md5"] = base64.b64encode(hashlib.md5(body).digest()).decode()
        request = AWSRequest(method, self.url + target, fields, body if way == "header" else b"")
        self.sign(request, way)
        headers = {**request.headers, **unsigned}
        with closing(http.client.HTTPConnection(urlsplit(self.url).netloc, timeout=120)) as connection:
            connection.request(method, request.url.removeprefix(self.url), body or None, headers)
            answer = connection.getresponse()
            text = answer.read().decode()
        if keep:
            upload = re.search("<UploadId>(.*?)<", text)
            self.variables[keep] = upload[1] if upload else answer.headers.get("x-amz-version-id", "none")
        return {name: value.replace(self.url, "URL") for name, value in facts(answer, text).items()}


def facts(answer: http.client.HTTPResponse, text: str) -> Facts:
    """What must be equal at both servers. Of a failure, that is its status and its code."""
    if answer.status >= 400:
        return {"status": " ".join([str(answer.status), *re.findall("<Code>(.*?)<", text)])}
    found = {name.lower(): value for name, value in answer.getheaders() if HEADERS.fullmatch(name.lower())}
    found["status"] = str(answer.status)
    if "x-amz-version-id" in found:
        found["x-amz-version-id"] = "present"
    if text.startswith("<"):
        found.pop("etag", None)
        for element in ElementTree.fromstring(text).iter():
            name = element.tag.rpartition("}")[2]
            if ELEMENTS.fullmatch(name) and element.text:
                found[name] = ",".join(sorted([*filter(None, found.get(name, "").split(",")), element.text]))
    elif answer.status != 304 and "last-modified" in answer.headers:
        found |= {name: answer.headers.get(name, "") for name in HEADERS_OF_OBJECTS}
        found["body"] = hashlib.md5(text.encode()).hexdigest()
    return found


def requests(file: Path) -> Iterator[str]:
    for line in file.read_text().replace("\n  ", " ").splitlines():
        if line and not line.startswith("#"):
            choices = (part.split(" ; ") for part in re.split(r"\(\(|\)\)", line))
            yield from map("".join, itertools.product(*choices))


def main() -> int:
    file, minio_url, millrace_url = sys.argv[1:]
    minio = Server(minio_url, Credentials(os.environ["MINIO_ROOT_USER"], os.environ["MINIO_ROOT_PASSWORD"]))
    millrace = Server(millrace_url, Credentials(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]))
    lines = list(requests(Path(file)))
    unexpected = 0
    for line in lines:
        request, _, intended = line.partition(" => ")
        theirs, ours = minio.ask(request), millrace.ask(request)
        names = [name for name in sorted(theirs | ours) if theirs.get(name) != ours.get(name)]
        difference = ours["status"] if "status" in names else " ".join(names)
        if difference != intended:
            unexpected += 1
            print(line)
            for name in ["status"] if "status" in names else names:
                print(f"    {name}: MinIO {theirs.get(name)}, Millrace {ours.get(name)}")
    print(f"{len(lines)} requests, {sum(' => ' in line for line in lines)} differ as intended, {unexpected} unexpected")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main())
