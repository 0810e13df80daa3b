"""`mr://` for fsspec, and so for pandas, Dask and others."""

import datetime
import errno
import os
import shutil
import warnings
from pathlib import Path
from typing import Any

from fsspec.callbacks import Callback
from fsspec.implementations.local import LocalFileSystem
from fsspec.spec import AbstractBufferedFile, AbstractFileSystem

from . import _connections, _files, _handover, _upload
from ._errors import MillraceError, MillraceWarning, os_errors, tolerating
from ._http import Http
from ._names import Name
from ._writer import Writer


class FileSystem(AbstractFileSystem):  # type: ignore[misc]
    """Without options it uses the newest open client, or else `connect()`. A folder exists while it has files."""

    protocol = "mr"
    cachable = False

    def __init__(
        self, url: str | None = None, token: str | None = None, fingerprint: str | None = None, **options: Any
    ) -> None:
        super().__init__(**options)
        self._http = _connections.shared(url, token, fingerprint)

    def __reduce__(self) -> tuple[object, ...]:
        """The pickle has no token, because people save and share the datasets that contain it."""
        ticket = _handover.issue(self._http.token) if self._http.token else None
        return _unpickle, (self._http.server, ticket, self._http.fingerprint)

    def _name(self, path: str) -> Name:
        return Name.parse(self._strip_protocol(path))

    @os_errors()
    def info(self, path: str, **_: Any) -> dict[str, Any]:
        if not self._strip_protocol(path):
            return _details(_files.Entry("/"))
        name = self._name(path)
        try:
            if name.key:
                return _details(_files.stat(self._http, name))
        except MillraceError as error:
            if error.code not in ("NO_SUCH_KEY", "ACCESS_DENIED") or not self._has_entries(name):
                raise
        else:
            self._has_entries(name)  # fails without the bucket
        return _details(_files.Entry(str(name.child(""))))

    def _has_entries(self, name: Name) -> bool:
        page = self._http.call("GET", f"/list/{name.bucket}", {"prefix": name.child("").key or None, "limit": 1})
        return bool(page["entries"])

    def exists(self, path: str, **_: Any) -> bool:
        return self._type(path) is not None

    def isfile(self, path: str) -> bool:
        return self._type(path) == "file"

    def _type(self, path: str) -> object:
        try:
            return self.info(path)["type"]
        except (FileNotFoundError, PermissionError):
            return None

    @os_errors()
    def ls(self, path: str, detail: bool = True, **_: Any) -> list[Any]:
        if self._strip_protocol(path):
            entries = filter(_has_path, _files.under(self._http, self._name(path).child(""), False))
            found = [*map(_details, entries)] or [one for one in [self.info(path)] if one["type"] == "file"]
        else:
            found = [_details(_files.Entry(f"{one['name']}/")) for one in self._http.call("GET", "/buckets")["buckets"]]
        return found if detail else [one["name"] for one in found]

    def expand_path(self, path: Any, recursive: bool = False, maxdepth: int | None = None, **options: Any) -> list[str]:
        """Takes an existing name with brackets literally. As a pattern, `a[1].csv` would mean the file `a1.csv`."""
        paths = {self._strip_protocol(one) for one in ([path] if isinstance(path, str | os.PathLike) else path)}
        literal = {one for one in paths if "[" in one and self.exists(one)}
        found = literal.union(*(self.find(one, maxdepth, withdirs=True) for one in literal if recursive))
        if paths - literal or not found:
            found.update(super().expand_path(list(paths - literal), recursive, maxdepth, **options))
        return sorted(found)

    def _literal_pairs(
        self, source: Any, target: Any, system: Any, recursive: bool, maxdepth: int | None
    ) -> tuple[Any, Any]:
        """Places an existing name with brackets like any other name. fsspec would place it like a pattern's match."""
        if isinstance(source, list) or isinstance(target, list) or "[" not in str(source) or not self.exists(source):
            return source, target
        root, place = self._strip_protocol(source), system._strip_protocol(target)
        if (str(target).endswith(("/", os.sep)) or system.isdir(place)) and not str(source).endswith("/"):
            place += "/" + root.rpartition("/")[2]
        files = [root] if self.isfile(root) else self.find(root, maxdepth) if recursive else []
        if any(".." in Path(file.removeprefix(root)).parts for file in files):  # Windows also splits at a backslash.
            raise ValueError(f"{source}: a name in it leads out of the target: rename that file")
        return files, [place + file.removeprefix(root) for file in files]

    def copy(
        self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None, *more: Any, **options: Any
    ) -> None:
        sources, targets = self._literal_pairs(path1, path2, self, recursive, maxdepth)
        super().copy(sources, targets, recursive, maxdepth, *more, **options)

    def get(
        self,
        rpath: Any,
        lpath: Any,
        recursive: bool = False,
        callback: Any = None,
        maxdepth: int | None = None,
        **options: Any,
    ) -> None:
        sources, targets = self._literal_pairs(rpath, lpath, LocalFileSystem(), recursive, maxdepth)
        super().get(sources, targets, recursive, Callback.as_callback(callback), maxdepth, **options)

    def cat_file(self, path: str, start: int | None = None, end: int | None = None, **options: Any) -> Any:
        """Fetches only the range. An open file would read several megabytes ahead."""
        return super().cat_file(path, start, end, **{"cache_type": "none"} | options)

    @os_errors()
    def modified(self, path: str) -> datetime.datetime | None:
        return _files.stat(self._http, self._name(path)).stored

    @os_errors()
    def cp_file(self, path1: str, path2: str, **_: Any) -> None:
        source, target = self._name(path1), self._name(path2)
        if source == target:
            raise shutil.SameFileError(f"{source}: the source and target are the same: choose another target")
        if self.info(path1)["type"] == "file":
            self._http.call("POST", "/copy", json={"source": source._asdict(), **target._asdict()})

    def mv(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None, **_: Any) -> None:
        """Removes only what it has copied. fsspec would look for the sources again, and find targets among them."""
        if self._strip_protocol(path1) != self._strip_protocol(path2):
            plan = _CopyPlan(self._http)
            plan.copy(path1, path2, recursive=recursive, maxdepth=maxdepth, on_error="raise")
            targets = set(plan.targets.values())
            if len(targets) < len(plan.targets) or targets & plan.targets.keys():
                raise shutil.SameFileError(f"{path2}: one moved file would replace another: choose another target")
            for source, target in plan.targets.items():
                self.cp_file(source, target)
                self.rm_file(source)

    @os_errors()
    def rm_file(self, path: str) -> None:
        """In a bucket with versions, the file can be restored."""
        name = self._name(path)
        # The folder of a file that was just removed may be gone with it, or may have a marker.
        for key in (name.key, name.child("").key) if name.key else ():
            if key.endswith("/") or self.isfile(path):
                with tolerating("NO_SUCH_KEY"):
                    _files.stat(self._http, Name(name.bucket, key))
                    self._http.call("DELETE", f"/objects/{name.bucket}", {"key": key})
                return

    def rm(self, path: Any, recursive: bool = False, maxdepth: int | None = None) -> None:
        for one in reversed(self.expand_path(path, recursive=recursive, maxdepth=maxdepth)):
            if not recursive and self.info(one)["type"] == "directory":
                raise IsADirectoryError(errno.EISDIR, f"{one}: it is a folder: add recursive=True")
            self.rm_file(one)

    @os_errors()
    def _open(self, path: str, mode: str = "rb", autocommit: bool = True, **options: Any) -> Any:
        name = self._name(path)
        if mode == "rb":
            return _Reader(self, _files.stat(self._http, name), options)
        if mode not in ("wb", "xb", "ab", "w+b", "wb+"):
            raise ValueError(f"mode {mode!r}: choose from r, w, x and a")
        if mode == "xb" and self.exists(path):
            raise FileExistsError(errno.EEXIST, f"{name}: it already exists: choose another name")
        condition = {} if "w" in mode else _upload.ABSENT
        writer = Writer(self._http, name, condition)
        if mode == "ab":
            with tolerating("NO_SUCH_KEY"):
                writer.begin_with(_files.stat(self._http, name))
        writer.autocommit = autocommit
        return writer


def _unpickle(server: str, ticket: _handover.Ticket | None, fingerprint: str | None) -> FileSystem:
    system = FileSystem(server, fingerprint=fingerprint)
    system._http = _connections.unpickled(server, _handover.redeem(ticket) if ticket else None, fingerprint)
    return system


class _CopyPlan(FileSystem):
    """Notes the files that fsspec's rules for `copy` choose, with their targets."""

    def __init__(self, http: Http) -> None:
        super().__init__(http.server, http.token, http.fingerprint)
        self._http = http
        self.targets: dict[str, str] = {}

    def cp_file(self, path1: str, path2: str, **_: Any) -> None:
        if self.info(path1)["type"] == "file":
            self.targets[self._strip_protocol(path1)] = self._strip_protocol(path2)


def _has_path(entry: _files.Entry) -> bool:
    if entry.name.removesuffix("/").rpartition("/")[2] not in ("", ".", ".."):
        return True
    warnings.warn(f"{entry.name}: left out, because no file can have this name", MillraceWarning, stacklevel=2)
    return False


def _details(entry: _files.Entry) -> dict[str, Any]:
    name = entry.name.removeprefix("mr://").removesuffix("/")
    if entry.is_folder:
        return {"name": name, "size": 0, "type": "directory"}
    details = {"name": name, "size": entry.size, "type": "file", "version": entry.version, "mtime": entry.stored}
    return details | {"islink": entry.is_link}


class _Reader(AbstractBufferedFile):  # type: ignore[misc]
    """Reads the version that was current when it was opened."""

    def __init__(self, system: FileSystem, entry: _files.Entry, options: dict[str, Any]) -> None:
        self._entry = entry
        self._options = options
        self.details = _details(entry)
        super().__init__(system, self.details["name"], **options | {"size": entry.size})

    def __reduce__(self) -> tuple[object, ...]:
        """fsspec would open the current version, which may not be the one whose header has been read."""
        return _Reader, (self.fs, self._entry, self._options), {"loc": self.loc}

    def _fetch_range(self, start: int, end: int) -> bytes:
        with _files.Reader(self.fs._http, self._entry, end) as reader:
            reader.seek(start)
            return reader.readall()
