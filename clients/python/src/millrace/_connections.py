"""Chooses the server behind `mr://`: that of the newest open client, also in the workers of a process pool.

A forked worker has a copy of its parent's clients. With spawn and forkserver, the newest one travels in the private
configuration that `multiprocessing` sends to each new process. A worker that was started before its parent connected
has neither, so each process also writes its server's address to a file, which its workers check.
"""

import contextlib
import functools
import multiprocessing
import os
from typing import Any

from . import _discovery, _fork, _handover
from ._errors import MillraceError
from ._http import Http

_RECENT_CLIENTS = 8
_KEY = "millrace"

_recent: list[Http] = []
# The process that last called `connect`. A spawned worker imports the main module before it has its own identity.
_connected_in: list[object] = [None]
_announcing: set[tuple[int, int]] = set()


class _NewestClient:
    """Is pickled only when a process starts, as a plain tuple, so the worker doesn't have to import this package."""

    def __reduce__(self) -> tuple[object, ...]:
        http = _newest()
        return tuple, ((http.server, http.token, http.fingerprint) if http else (),)


def _configuration() -> dict[str, Any]:
    configuration: dict[str, Any] = vars(multiprocessing.current_process())["_config"]
    return configuration


def _newest() -> Http | None:
    inherited = _configuration().get(_KEY)
    if isinstance(inherited, tuple):
        _recent.extend([Http(*inherited)] if inherited else [])
        _configuration()[_KEY] = _NewestClient()
    return next((http for http in reversed(_recent) if not http.closed), None)


def add(http: Http) -> None:
    _newest()  # An inherited client is older than this one.
    _recent[:] = [*(one for one in _recent if not one.closed), http][-_RECENT_CLIENTS:]
    _configuration()[_KEY] = _NewestClient()
    _connected_in[0] = multiprocessing.current_process()
    announce()


def announce() -> None:
    """Tells the workers of this process which server it uses now."""
    with contextlib.suppress(OSError, RuntimeError, ValueError):  # The home directory may be read-only.
        file, http = _handover.process_file("server", os.getpid()), _newest()
        if _fork.process() not in _announcing:
            _handover.prepare_folder(file.parent)
            _handover.remove_at_exit(file)
            _announcing.add(_fork.process())
        file.write_text(f"{_start_time(os.getpid())} {http.server if http else ''}", encoding="utf-8")


def _start_time(process: int) -> str:
    """Tells a process from an earlier one with the same ID, which may have been killed before it removed its file."""
    with contextlib.suppress(OSError), open(f"/proc/{process}/stat", "rb") as file:
        return file.read().rpartition(b")")[2].split()[19].decode()
    return "unknown"


def _require_server_of_parent(server: str) -> None:
    parent, expected = multiprocessing.parent_process(), ""
    if parent and parent.pid and _connected_in[0] is not multiprocessing.current_process():
        with contextlib.suppress(OSError, RuntimeError):
            text = _handover.process_file("server", parent.pid).read_text(encoding="utf-8")
            started, _, address = text.partition(" ")
            expected = address if started == _start_time(parent.pid) else ""
    if expected and expected != server:
        raise MillraceError(
            "CONFIGURATION",
            f"mr://: this worker process was started before its parent connected to {expected}: "
            "create the pool after calling connect(), or call connect() in the worker",
        )


def shared(url: str | None, token: str | None, fingerprint: str | None) -> Http:
    """The connections of a file system. Without arguments, it has the server and the token of the newest client."""
    if url or token or fingerprint:
        return _connection(*_discovery.settings(url, token, fingerprint))
    server = ""
    try:
        found = _newest() or _discovery.settings(None, None, None)
        server = found.server
    finally:
        _require_server_of_parent(server)
    return _connection(server, found.token, found.fingerprint)


def unpickled(server: str, token: str | None, fingerprint: str | None) -> Http:
    """Without a token, it uses one that this process has for the same server, and never one for another server."""
    _newest()
    for http in () if token else reversed(_recent):
        if http.server == server and http.token and not http.closed:
            return _connection(server, http.token, http.fingerprint)
    if not token:
        own = _discovery.settings(os.environ.get("MILLRACE_URL") or server, None, fingerprint)
        token = own.token if own.server == server else None
    return _connection(server, token, fingerprint)


@functools.lru_cache(maxsize=_RECENT_CLIENTS)
def _connection(server: str, token: str | None, fingerprint: str | None) -> Http:
    return Http(server, token, fingerprint)
