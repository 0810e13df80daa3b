"""Storing local files. Large ones go by tus, and continue after a break."""

import base64
import datetime
import hashlib
import json
import os
import warnings
from collections.abc import Iterator
from pathlib import Path

from . import _files
from ._download import BLOCK_BYTES, md5
from ._errors import MillraceError, tolerating
from ._http import Http, retry
from ._names import Name
from ._progress import Bar

# A file of up to this size is sent in one request, and again as a whole.
SMALL_BYTES = 8 << 20

ABSENT = {"If-None-Match": "*"}

_TUS = {"Tus-Resumable": "1.0.0"}


def files_in(folder: Path) -> Iterator[Path]:
    """The ordinary files in a folder and below it. Everything else gets a warning."""
    for path in sorted(folder.iterdir()):
        if path.is_symlink() or not (path.is_dir() or path.is_file()):
            warnings.warn(f"{path}: left out, because it is a link or a special file", stacklevel=2)
        elif path.is_dir():
            yield from files_in(path)
        else:
            yield path


def put_once(http: Http, content: bytes | None, name: Name) -> _files.Entry:
    """Stores bytes whose name no other bytes can have, unless they are there."""
    if content is not None:
        with tolerating("NO_SUCH_KEY"):
            return _files.stat(http, name)
        with tolerating("PRECONDITION_FAILED"):
            put_bytes(http, content, name, condition=ABSENT)
    return _files.stat(http, name)


def put_bytes(
    http: Http, content: bytes, name: Name, modified: str | None = None, condition: dict[str, str] | None = None
) -> None:
    headers = {"Content-MD5": _base64(hashlib.md5(content, usedforsecurity=False).digest()), **(condition or {})}
    if modified:
        headers["x-millrace-file-attributes"] = _base64(json.dumps({"modified": modified}).encode())

    def attempt() -> None:
        with http.stream("PUT", f"/objects/{name.bucket}", {"key": name.key}, content=content, headers=headers) as sent:
            sent.read()

    retry(attempt)


def put_file(http: Http, path: Path, name: Name, bar: Bar) -> None:
    before, source = bar.done, _Source(path)
    if source.size <= SMALL_BYTES:
        put_bytes(http, b"".join(source.blocks(0)), name, source.modified)
    else:
        _Upload(http, source, name, bar).run()
    bar.move_to(before + source.size)


def _base64(content: bytes) -> str:
    return base64.b64encode(content).decode()


class _Source:
    """A local file as it was when the upload began."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._state = self._look()
        self.size = self._state[0]
        time = datetime.datetime(1970, 1, 1) + datetime.timedelta(microseconds=self._state[1] // 1000)
        self.modified = f"{time.isoformat()}Z"

    def _look(self) -> tuple[int, int]:
        state = os.stat(self.path)
        return state.st_size, state.st_mtime_ns

    def has_changed(self) -> bool:
        return self._look() != self._state

    def blocks(self, offset: int) -> Iterator[bytes]:
        """Withholds the last block of a file that has changed, so that the server stores nothing."""
        with self.path.open("rb") as file:
            file.seek(offset)
            while offset < self.size:
                block = file.read(min(BLOCK_BYTES, self.size - offset))
                offset += len(block)
                if not block or (offset == self.size and self.has_changed()):
                    raise MillraceError("INPUT_CHANGED", f"{self.path}: it changed while being read: upload it again")
                yield block


class _Upload:
    """One file by tus. Its MD5 is in the metadata, so a later call finds the upload of the same bytes."""

    def __init__(self, http: Http, source: _Source, name: Name, bar: Bar) -> None:
        self._http = http
        self._source = source
        self._name = name
        self._bar = bar
        self._before = bar.done
        self._offset = 0
        self._md5 = md5(source.path)
        fields = {"bucket": name.bucket, "key": name.key, "mtime": source.modified, "md5": self._md5}
        self._metadata = ",".join(f"{field} {_base64(value.encode())}" for field, value in fields.items())

    def run(self) -> None:
        upload = self._unfinished() or retry(self._create)
        version = retry(lambda: self._send(f"/uploads/{upload}"), lambda: self._offset)
        try:
            stored = _files.stat(self._http, self._name, version)
        except MillraceError as error:
            if error.code == "ACCESS_DENIED":  # a token that may only write
                return
            raise
        if stored.etag != self._md5:
            raise MillraceError("DIGEST_MISMATCH", f"{self._name}: it differs from {self._source.path}: put it again")

    def _unfinished(self) -> str | None:
        after = None
        while True:
            page = self._http.call("GET", "/uploads", {"after": after})
            for upload in page["uploads"]:
                if upload["metadata"] == self._metadata:
                    return str(upload["id"])
            if not (after := page.get("next")):
                return None

    def _create(self) -> str:
        headers = {**_TUS, "Upload-Length": str(self._source.size), "Upload-Metadata": self._metadata}
        with self._http.stream("POST", "/uploads", headers=headers) as created:
            return created.headers["Location"].rpartition("/")[2]

    def _send(self, path: str) -> str:
        """Sends what the server lacks, and returns the new version."""
        with self._http.stream("GET", path, headers=_TUS) as state:
            self._offset = int(state.headers["Upload-Offset"])
        if "x-millrace-version" not in state.headers:
            headers = {
                **_TUS,
                "Content-Type": "application/offset+octet-stream",
                "Content-Length": str(self._source.size - self._offset),
                "Upload-Offset": str(self._offset),
            }
            try:
                with self._http.stream("PATCH", path, content=self._blocks(), headers=headers) as state:
                    state.read()
            except MillraceError as error:
                # The server may store the bytes of a broken request after it has told the offset.
                if error.code == "INPUT_CHANGED" and not self._source.has_changed():
                    raise MillraceError("BUSY", error.message) from error
                raise
        return state.headers["x-millrace-version"]

    def _blocks(self) -> Iterator[bytes]:
        sent = self._offset
        for block in self._source.blocks(sent):
            yield block
            sent += len(block)
            self._bar.move_to(self._before + sent)
