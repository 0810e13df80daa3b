"""What an executor stores for its jobs. Each content is stored once, and removed when nothing needs it."""

import collections
import hashlib
import io
import json
import threading
import uuid
import weakref
import zipfile
from collections.abc import Iterable
from typing import Any

from . import _files, _upload
from ._errors import tolerating
from ._fork import PerProcess
from ._http import Http
from ._names import Name

SESSIONS = Name(".programs", "python-")
GONE = ("NO_SUCH_KEY", "NO_SUCH_VERSION", "NO_SUCH_JOB")


class Payload:
    """Bytes that are named by their digest. `content` is None when only the server has them."""

    _known: "weakref.WeakValueDictionary[str, Payload]" = weakref.WeakValueDictionary()

    def __init__(self, digest: str, content: bytes | None = None) -> None:
        self.digest = digest
        self.content = content

    @classmethod
    def of(cls, content: bytes) -> "Payload":
        digest = hashlib.sha256(content).hexdigest()
        return cls._known.setdefault(digest, cls(digest, content))

    @classmethod
    def of_files(cls, files: Iterable[tuple[str, bytes]]) -> "Payload":
        """A ZIP archive without times, so that equal files give equal bytes."""
        content = io.BytesIO()
        with zipfile.ZipFile(content, "w") as archive:
            for name, data in files:
                archive.writestr(zipfile.ZipInfo(name), data)
        return cls.of(content.getvalue())


class Store:
    """The folder of one client, with payloads and the descriptions of maps. Thread-safe.

    A payload stays while this process holds it, or a description names it.
    """

    def __init__(self, http: Http, folder: Name | None = None) -> None:
        self.http = http
        self.folder = folder or Name(SESSIONS.bucket, f"{SESSIONS.key}{uuid.uuid4().hex}/")
        self._counting = PerProcess(threading.Lock)
        self._holds = collections.Counter[str]()
        self._transferring = PerProcess(threading.Lock)
        self._stored: dict[str, _files.Entry] = {}

    def hold(self, payloads: Iterable[Payload]) -> None:
        with self._counting.get():
            self._holds.update(payload.digest for payload in payloads)

    def release(self, payloads: Iterable[Payload]) -> None:
        with self._counting.get():
            self._holds.subtract(payload.digest for payload in payloads)

    def reference(self, payload: Payload, check: bool = False) -> dict[str, str]:
        """Stores a payload if need be. With `check`, someone else may have removed it."""
        with self._transferring.get():
            if check or payload.digest not in self._stored:
                self._stored[payload.digest] = self.write(payload.digest, payload.content)
            return _files.reference(self._stored[payload.digest])

    def write(self, name: str, content: bytes | None) -> _files.Entry:
        return _upload.put_once(self.http, content, self.folder.child(name))

    def read(self, name: str) -> bytes:
        with _files.Reader(self.http, _files.stat(self.http, self.folder.child(name))) as file:
            return file.readall()

    def maps(self) -> list[tuple[_files.Entry, Any]]:
        """The descriptions."""
        found = []
        for entry in _files.under(self.http, self.folder.child("maps/"), True):
            with tolerating(*GONE), _files.Reader(self.http, entry) as file:
                found.append((entry, json.loads(file.readall())))
        return found

    def sweep(self, others: Iterable[str] = ()) -> None:
        """Removes what is not needed among the payloads of this process, and those with the `others` digests."""
        with self._transferring.get():
            with self._counting.get():
                self._holds = +self._holds
                unused = {*self._stored, *others} - self._holds.keys()
            for _, description in self.maps() if unused else ():
                unused -= set(description["payloads"])
            for digest in unused:
                with tolerating(*GONE):
                    entry = self._stored.get(digest) or _files.stat(self.http, self.folder.child(digest))
                    _files.destroy(self.http, entry)
                self._stored.pop(digest, None)
