"""Lets your other processes use the token of a pickled file system, which is not in the pickle. See decision 219."""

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
        # Unlike atexit, this runs in the workers of a process pool too, and never in a fork of this process.
        multiprocessing.util.Finalize(None, Path(path).unlink, kwargs={"missing_ok": True}, exitpriority=-100)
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


def _create_file() -> tuple[int, str]:
    """Prefers the home directory, which the machines of a compute cluster often share."""
    prefix = f"millrace-pad@{socket.gethostname()}@{os.getpid()}@"
    try:
        folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "millrace-python")
        folder.mkdir(0o700, parents=True, exist_ok=True)
        for file in filter(_is_stale, folder.glob("millrace-pad@*")):
            file.unlink(missing_ok=True)
        return tempfile.mkstemp(prefix=prefix, dir=folder)
    except (OSError, RuntimeError, ValueError):
        return tempfile.mkstemp(prefix=prefix)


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
