"""Lets your other processes use the token of a pickled file system, which is not in the pickle.

People save and share pickles, so a pickle holds the token encrypted with a one-time pad. The pad is
in a private file that is deleted when the process exits.
"""

import contextlib
import multiprocessing.util
import os
import secrets
import socket
import tempfile
from pathlib import Path
from typing import NamedTuple


class Ticket(NamedTuple):
    """A token encrypted with a one-time pad. The pad is in a private file for as long as its process runs."""

    pad_file: str
    encrypted: bytes


_tickets: dict[str, Ticket] = {}


def issue(token: str) -> Ticket:
    if token not in _tickets or not os.path.exists(_tickets[token].pad_file):
        descriptor, path = _create_file()
        remove_at_exit(Path(path))
        pad = secrets.token_bytes(len(token))
        with os.fdopen(descriptor, "wb") as file:
            file.write(pad)
        _tickets[token] = Ticket(path, _xor(token.encode(), pad))
    return _tickets[token]


def redeem(ticket: Ticket) -> str | None:
    """None for another user, on a machine without the file, and after the issuing process has exited."""
    with contextlib.suppress(OSError, ValueError):
        if not _is_stale(Path(ticket.pad_file)):
            token = _xor(ticket.encrypted, Path(ticket.pad_file).read_bytes()).decode()
            _tickets.setdefault(token, ticket)
            return token
    return None


def remove_at_exit(file: Path) -> None:
    """Unlike atexit, this works in the workers of a process pool too, and never runs in a fork of this process."""
    multiprocessing.util.Finalize(None, file.unlink, kwargs={"missing_ok": True}, exitpriority=-100)


def process_file(kind: str, process: int) -> Path:
    """A file that belongs to a process on this machine. A compute cluster's machines often share this folder."""
    folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "millrace-python")
    return folder / f"millrace-{kind}@{socket.gethostname()}@{process}@"


def prepare_folder(folder: Path) -> None:
    folder.mkdir(0o700, parents=True, exist_ok=True)
    for file in filter(_is_stale, folder.glob("millrace-*@*@*@*")):
        file.unlink(missing_ok=True)


def _create_file() -> tuple[int, str]:
    try:
        prefix = process_file("pad", os.getpid())
        prepare_folder(prefix.parent)
        return tempfile.mkstemp(prefix=prefix.name, dir=prefix.parent)
    except (OSError, RuntimeError, ValueError):
        return tempfile.mkstemp(prefix=f"millrace-pad@{socket.gethostname()}@{os.getpid()}@")


def _is_stale(file: Path) -> bool:
    """Whether the file was left by a process on this machine that was killed."""
    _, host, process, _ = file.name.split("@")
    try:
        if os.name == "posix" and host == socket.gethostname():
            os.kill(int(process), 0)
    except OSError:
        return True
    return False


def _xor(one: bytes, other: bytes) -> bytes:
    return bytes(a ^ b for a, b in zip(one, other, strict=True))
