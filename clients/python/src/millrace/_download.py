"""Writing stored files to this computer."""

import contextlib
import errno
import hashlib
import io
import os
import re
import stat
import time
from pathlib import Path
from typing import BinaryIO

from ._errors import MillraceError
from ._files import Entry, Reader
from ._http import Http
from ._progress import Bar

BLOCK_BYTES = 1 << 20
WINDOWS = os.name == "nt"
# A time loses its nanoseconds on the way through Python's dates.
_ROUNDING_SECONDS = 1e-5

# Separators, drives, streams, devices, and the endings that Windows drops.
_NOT_ON_WINDOWS = re.compile(
    r'[\x00-\x1f\\:<>"|?*]|[. ]$|^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[0-9¹²³]) *(?:\.|$)', re.IGNORECASE
)


class Folder:
    """A local folder that gives each key a path of its own inside it, or refuses the key."""

    def __init__(self, root: Path) -> None:
        root.mkdir(parents=True, exist_ok=True)
        self._root = root
        self._real = root.resolve()
        self._names: dict[Path, set[str]] = {}

    def place(self, key: str) -> Path:
        """The path for a key, whose folders are made. A key that ends with a slash is a folder itself."""
        try:
            return self._place(key)
        except OSError as error:
            if error.errno != errno.ENAMETOOLONG:
                raise
            raise _refused(key, "its name is too long for this file system") from error

    def _place(self, key: str) -> Path:
        *folders, last = key.split("/")
        for name in [*folders, last] if last else folders:
            if name in ("", ".", "..") or "\0" in name or (WINDOWS and _NOT_ON_WINDOWS.search(name)):
                raise _refused(key, f"no file can have the name {name!r} here")
        path = self._root
        for name in folders:
            path = self._child(key, path, name)
            if not path.resolve().is_relative_to(self._real):
                raise _refused(key, f"{path} is a link that leads out of the folder")
            if os.path.lexists(path) and not path.is_dir():
                raise _refused(key, f"{path} is a file, and a folder is needed")
            path.mkdir(exist_ok=True)
        if last:
            path = self._child(key, path, last)
            with contextlib.suppress(FileNotFoundError):
                path.lstat()  # fails for a name that is too long
            if path.is_dir():
                raise _refused(key, f"{path} is a folder")
        return path

    def _child(self, key: str, parent: Path, name: str) -> Path:
        # The file system knows best which names it merges: such a name exists, but is not listed.
        if os.path.lexists(parent / name) and name not in self._names.get(parent, ()):
            self._names[parent] = set(os.listdir(parent))
            if name not in self._names[parent]:
                raise _refused(key, f"this file system takes {name!r} for another name in {parent}")
        return parent / name


def _refused(key: str, why: str) -> MillraceError:
    return MillraceError("INVALID_KEY", f"{key!r}: {why}: download it separately under another name")


def open_part(part: Path, target: Path) -> BinaryIO:
    """Opens the file that will replace `target`, for appending. No more people can read it than can read `target`."""
    try:
        mode = target.stat().st_mode
    except FileNotFoundError:
        return part.open("ab")
    if not stat.S_ISREG(mode):
        raise MillraceError("INVALID_KEY", f"{target}: not an ordinary file, so it is not replaced: use another path")
    mode = mode & 0o777 | stat.S_IRUSR | stat.S_IWUSR
    file = open(part, "ab", opener=lambda path, flags: os.open(path, flags, mode))  # noqa: SIM115 - it is returned
    with contextlib.suppress(OSError):  # some file systems have no modes
        part.chmod(mode)
    return file


def download(http: Http, entry: Entry, target: Path, bar: Bar) -> None:
    """Replaces `target` when all bytes are there. A file with an MD5 continues where an earlier call ended."""
    if entry.is_link:
        raise MillraceError("INVALID_KEY", f"{entry.name!r}: it is a symbolic link: get the file it points to")
    identity = hashlib.sha256(f"{entry.name} {entry.version} {target.name}".encode(errors="replace")).hexdigest()
    part = target.with_name(f".millrace-{identity[:24]}.part")
    before = bar.done
    target.parent.mkdir(parents=True, exist_ok=True)
    if part.is_symlink() or not _has_md5(entry):
        part.unlink(missing_ok=True)
    while True:
        with open_part(part, target) as file, Reader(http, entry) as reader:
            kept = reader.seek(file.tell())
            while block := reader.read(BLOCK_BYTES):
                file.write(block)
                bar.move_to(before + file.tell())
        if not kept or md5(part) == entry.etag:
            break
        part.unlink()
    bar.move_to(before + entry.size)
    if entry.modified:
        with contextlib.suppress(OSError):  # some file systems have no times
            os.utime(part, (time.time(), entry.modified.timestamp()))
    os.replace(part, target)


def is_newer(http: Http, entry: Entry, target: Path) -> bool:
    """Whether `target` differs from the stored file, and was modified later."""
    changed = entry.modified or entry.stored
    if changed is None or not target.is_file():
        return False
    state = target.stat()
    if state.st_mtime <= changed.timestamp() + _ROUNDING_SECONDS:
        return False
    if state.st_size != entry.size:
        return True
    if _has_md5(entry):
        return md5(target) != entry.etag
    with io.BufferedReader(Reader(http, entry)) as stored, target.open("rb") as local:
        while block := local.read(BLOCK_BYTES):
            if block != stored.read(len(block)):
                return True
    return False


def _has_md5(entry: Entry) -> bool:
    return bool(re.fullmatch("[0-9a-f]{32}", entry.etag))


def md5(path: Path) -> str:
    digest = hashlib.md5(usedforsecurity=False)
    with path.open("rb") as file:
        while block := file.read(BLOCK_BYTES):
            digest.update(block)
    return digest.hexdigest()
