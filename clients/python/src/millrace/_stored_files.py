"""The stored files of a call, and how a job makes them available."""

import collections
import dataclasses
import functools
import hashlib
import posixpath
import weakref
from collections.abc import Iterable

from . import _files
from ._errors import MillraceError
from ._http import Http, patiently
from ._names import Name

# BUCKET/KEY, its version and its size.
File = tuple[str, str, int]

# The server's limit for one job.
MAX_FILES = 25_000
# Up to this many files are requested one by one, which needs no permission for their folder.
_SEPARATE_FILES = 1000

_known: "weakref.WeakValueDictionary[bytes, FileSet]" = weakref.WeakValueDictionary()


@dataclasses.dataclass(frozen=True)
class FileSet:
    """`files` starts with the largest. `folders` are those that the call was given as a whole."""

    digest: bytes
    files: tuple[File, ...] = dataclasses.field(compare=False)
    folders: frozenset[str] = dataclasses.field(compare=False)

    @classmethod
    def of(cls, files: Iterable[File] = (), folders: Iterable[str] = ()) -> "FileSet":
        """Equal sets are one object, because thousands of calls may have the same large folder."""
        ordered = tuple(sorted({file[0]: file for file in files}.values(), key=lambda file: (-file[2], file[0])))
        if len(ordered) > MAX_FILES:
            raise MillraceError(
                "INVALID_ARGUMENT",
                f"call: it has {len(ordered):,} stored files, and the limit is {MAX_FILES:,}: "
                "pass a smaller folder to each call, or store the data in fewer, larger files",
            )
        folders = sorted(folders)
        digest = hashlib.sha256(repr((ordered, folders)).encode()).digest()[:16]
        return _known.setdefault(digest, cls(digest, ordered, frozenset(folders)))

    @classmethod
    def union(cls, sets: "list[FileSet]") -> "FileSet":
        return cls.of((file for one in sets for file in one.files), {name for one in sets for name in one.folders})

    @property
    def input(self) -> File | None:
        """The file near which the call should run. An empty input would get no task of its own."""
        return self.files[0] if self.files and self.files[0][2] else None

    @functools.cached_property
    def is_tree(self) -> bool:
        """Whether the files must be regular files in one tree, because one is beside or below another."""
        parents = sorted(_parent(name) for name, _, _ in self.files)
        return bool(self.folders) or any(map(str.startswith, parents[1:], parents))

    @property
    def shared(self) -> tuple[File, ...]:
        """The files that the job must have as `--with`."""
        return self.files[1:] if self.input and not self.is_tree else self.files


def _parent(name: str) -> str:
    return posixpath.dirname(name) + "/"


def look_up(http: Http, text: str) -> FileSet:
    """The current version of a file, or of each file in a folder."""
    found = patiently(lambda: _files.find(http, Name.parse(text)))
    entries = patiently(lambda: list(_files.under(http, Name.parse(found.name), True))) if found.is_folder else [found]
    files = []
    for entry in (entry for entry in entries if not entry.is_folder):
        name = entry.name.removeprefix("mr://")
        if entry.is_link or any(part in ("", ".", "..") or len(part.encode()) > 255 for part in name.split("/")):
            why = "it is a symbolic link" if entry.is_link else "no file can have this name"
            raise MillraceError("INVALID_KEY", f"{entry.name}: {why}: store its content under another name")
        files.append((name, str(entry.version), entry.size))
    if not files:
        raise MillraceError("NO_SUCH_KEY", f"{text}: it has no files: check the name with ls()")
    return FileSet.of(files, [found.name.removeprefix("mr://")] if found.is_folder else [])


def reference(file: File) -> dict[str, str]:
    return _files.reference(_files.Entry(file[0], version=file[1]))


def with_field(sets: set[FileSet]) -> list[dict[str, object]]:
    """The field `with` of a job. Many files are grouped by folder, because each entry counts as program text."""
    files = sorted({file for one in sets for file in one.shared})
    folders = {name for one in sets for name in one.folders}
    groups = collections.defaultdict[str, list[File]](list)
    for file in files:
        above = (file[0][: index + 1] for index, character in enumerate(file[0]) if character == "/")
        many = len(files) > _SEPARATE_FILES
        groups[next(filter(folders.__contains__, above), _parent(file[0])) if many else file[0]].append(file)
    entries: list[dict[str, object]] = []
    for path, group in groups.items():
        bucket, key = Name.parse(path if len(group) > 1 else group[0][0])
        entries.append({"bucket": bucket, "path": key, "versions": [*map(reference, group)]})
    return entries
