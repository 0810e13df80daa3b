"""Listing and reading stored files."""

import dataclasses
import datetime
import fnmatch
import io
import re
from collections.abc import Generator, Iterator
from typing import Any

from . import _fork
from ._errors import MillraceError, tolerating, warn
from ._http import Http, retry
from ._names import Name

_WILDCARDS = r"(?<![^/])\*\*+/|\*\*+|[*?]"
_CLASS = r"\[(?:![^/]|[^!/])[^/\]]*\]"


@dataclasses.dataclass(frozen=True)
class Entry:
    """A stored file, or a folder, whose name ends with a slash and which has no version."""

    name: str
    size: int = 0
    stored: datetime.datetime | None = None
    version: str | None = None
    etag: str = dataclasses.field(default="", repr=False)
    is_link: bool = False
    modified: datetime.datetime | None = dataclasses.field(default=None, repr=False, compare=False)

    @property
    def is_folder(self) -> bool:
        return self.name.endswith("/")


def _entry(bucket: str, json: Any) -> Entry:
    return Entry(
        str(Name(bucket, json["key"])),
        json["sizeBytes"],
        datetime.datetime.fromtimestamp(json["createdMillis"] / 1000, datetime.timezone.utc),
        json["version"],
        json["etag"].strip('"'),
        json.get("file", {}).get("kind") == "link",
        _modified(json.get("file", {}).get("modified")),
    )


def _modified(text: str | None) -> datetime.datetime | None:
    """The time that the file had before it was uploaded, unless Python's dates can't express it."""
    if not text or not (parts := re.fullmatch(r"((?!0000)\d{4}-.{14})(?:\.(\d+))?Z", text)):
        return None
    return datetime.datetime.fromisoformat(f"{parts[1]}.{parts[2] or '':0<6.6}+00:00")


def stat(http: Http, name: Name, version: str | None = None) -> Entry:
    found = http.call("GET", f"/stat/{name.bucket}", {"key": name.key, "version": version})
    # In its own buckets, the server puts the account in front of the key.
    keys = (found["key"], found["key"].partition(":")[2]) if name.bucket.startswith(".") else (found["key"],)
    if found["bucket"] != name.bucket or name.key not in keys or version not in (None, found["version"]):
        raise _wrong_response(name)
    return _entry(name.bucket, found)


def _wrong_response(name: Name) -> MillraceError:
    why = "the response is for another file or version: check any proxy or cache between you and the server"
    return MillraceError("CONFIGURATION", f"{name}: {why}")


def reference(entry: Entry) -> dict[str, str]:
    """The exact version, as a job names it."""
    return Name.parse(entry.name)._asdict() | {"version": str(entry.version)}


def destroy(http: Http, entry: Entry) -> None:
    name = Name.parse(entry.name)
    http.call("DELETE", f"/objects/{name.bucket}", {"key": name.key, "version": str(entry.version)}, repeatable=True)


def matching(http: Http, pattern: Name) -> list[Entry]:
    """The files that a pattern selects. One that ends with a slash selects the files below it.

    As in the fsspec file system, brackets are a character class only if no file matches them literally.
    """
    literal = list(_matching(http, pattern, _WILDCARDS))
    if not re.search(_CLASS, pattern.key):
        return literal
    others = _matching(http, pattern, f"{_CLASS}|{_WILDCARDS}")
    if not literal:
        return list(others)
    with tolerating("ACCESS_DENIED"):
        if left_out := set(others) - set(literal):
            example = min(entry.name for entry in left_out)
            warn(
                f"{pattern}: stored names contain these brackets, so {example} was left out: write [[] for a literal ["
            )
    return literal


def _expression(wildcard: str) -> str:
    if wildcard.startswith("["):
        return "(?!/)" + re.sub(r"\\[Zz]$", "", fnmatch.translate(wildcard))
    return {"?": "[^/]", "*": "[^/]*"}.get(wildcard, "(?:.*/)?" if wildcard.endswith("/") else ".*")


def _matching(http: Http, pattern: Name, wildcards: str) -> Iterator[Entry]:
    head, *rest = re.split(f"({wildcards})", pattern.key + ("**" if pattern.is_folder else ""))
    expression = "".join(re.escape(part) if index % 2 else _expression(part) for index, part in enumerate(rest))
    start = Name(pattern.bucket, head)
    entries = under(http, start, any("/" in part or "**" in part for part in rest))
    return (it for it in entries if not it.is_folder and re.fullmatch(expression, it.name[len(str(start)) :], re.S))


def under(http: Http, folder: Name, recursive: bool) -> Iterator[Entry]:
    """The entries of a folder, in the order of their names."""
    after = None
    while True:
        query = {"prefix": folder.key or None, "delimiter": None if recursive else "/", "after": after}
        page = http.call("GET", f"/list/{folder.bucket}", query)
        entries = [_entry(folder.bucket, entry) for entry in page["entries"]]
        entries += [Entry(str(Name(folder.bucket, prefix))) for prefix in page["commonPrefixes"]]
        yield from sorted(
            (entry for entry in entries if not (entry.is_folder and entry.name == str(folder))),
            key=lambda entry: entry.name,
        )
        if "next" not in page:
            return
        after = page["next"]["key"]


def find(http: Http, name: Name) -> Entry:
    """The file with this name, or else the folder."""
    if name.is_folder:
        return Entry(str(name))
    try:
        return stat(http, name)
    except MillraceError as error:
        # A right on a folder does not cover the file of the same name.
        if error.code in ("NO_SUCH_KEY", "ACCESS_DENIED") and any(under(http, name.child(""), False)):
            return Entry(str(name.child("")))
        raise


class Reader(io.RawIOBase):
    """One version of a file. It fetches only what is read, and goes on after a broken connection."""

    def __init__(self, http: Http, entry: Entry, end: int | None = None) -> None:
        self._http = http
        self._end = entry.size if end is None else min(end, entry.size)
        self._entry = entry
        self._position = 0
        self._owner = _fork.process()
        self._blocks: Generator[bytes, None, None] | None = None
        self._rest = memoryview(b"")
        if entry.is_link:
            warn(f"{entry.name}: it is a symbolic link, so this reads the path that it points to, not that file")

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        position = offset + {io.SEEK_SET: 0, io.SEEK_CUR: self._position, io.SEEK_END: self._entry.size}[whence]
        if position < 0:
            raise OSError(f"{self._entry.name}: position {position} is before its beginning")
        if position != self._position:
            self._disconnect()
            self._position = position
        return position

    def readinto(self, buffer: Any) -> int:
        if self._position >= self._end:
            return 0
        if not self._rest:
            self._rest = memoryview(retry(self._next_block))
        target = memoryview(buffer).cast("B")
        count = min(len(target), len(self._rest))
        target[:count], self._rest = self._rest[:count], self._rest[count:]
        self._position += count
        return count

    def _next_block(self) -> bytes:
        if self._owner != _fork.process():
            self._disconnect()
        self._blocks = self._blocks or self._fetch()
        try:
            return next(self._blocks)
        except BaseException:
            self._blocks = None
            raise

    def _fetch(self) -> Generator[bytes, None, None]:
        name, start = Name.parse(self._entry.name), self._position
        query = {"key": name.key, "version": self._entry.version}
        part = start > 0 or self._end < self._entry.size
        headers = {"Range": f"bytes={start}-{self._end - 1}", "x-millrace-part": "true"} if part else {}
        with self._http.stream("GET", f"/objects/{name.bucket}", query, headers=headers) as response:
            if response.headers.get("x-millrace-version") != self._entry.version:
                raise _wrong_response(name)
            if part and not response.headers.get("Content-Range", "").startswith(f"bytes {start}-"):
                raise MillraceError("CONFIGURATION", f"{name}: its range was ignored: check your HTTP proxies")
            # The last block waits for the end of the answer, which frees the connection for the next request.
            left, last = self._end - start, b""
            for block in response.iter_bytes():
                left -= len(block)
                if left > 0:
                    yield block
                else:
                    last += block
        if left != 0:
            raise MillraceError("INCOMPLETE_BODY", f"{name}: the response has the wrong length: try again")
        yield last

    def _disconnect(self) -> None:
        if self._owner != _fork.process():
            _fork.abandon(self._blocks)
            self._owner = _fork.process()
        elif self._blocks:
            self._blocks.close()
        self._blocks, self._rest = None, memoryview(b"")

    def close(self) -> None:
        self._disconnect()
        super().close()
