"""Finds the server, the token and the certificate fingerprint that `connect` was not given."""

import contextlib
import hashlib
import os
import re
import socket
import ssl
from pathlib import Path
from typing import NamedTuple

from ._errors import MillraceError
from ._http import server_address


class Settings(NamedTuple):
    server: str
    token: str | None
    fingerprint: str | None


def settings(url: str | None, token: str | None, fingerprint: str | None) -> Settings:
    home = Path(os.environ.get("MILLRACE_HOME") or os.path.expanduser("~/.millrace"))
    login = _read_pairs(home / "login")
    url = url or os.environ.get("MILLRACE_URL") or login.get("server")
    token = token or os.environ.get("MILLRACE_TOKEN")
    if not url:
        own = _own_node(home)
        url, token, fingerprint = own.server, token or own.token, fingerprint or own.fingerprint
    server = server_address(url)
    token = token or (login.get("token") if login.get("server") == server else None)
    if token and not re.fullmatch("[0-9A-Fa-f]{64}", token.strip()):
        raise MillraceError("INVALID_ARGUMENT", "token: not 64 hexadecimal digits: copy it again")
    if fingerprint:  # plain HTTP, which loopback allows, has no certificate to check
        server = server.replace("http://", "https://")
    origin = "/".join(server.split("/")[:3])
    fingerprint = (
        fingerprint or os.environ.get("MILLRACE_FINGERPRINT") or _read_pairs(home / "known-servers").get(origin)
    )
    return Settings(server, token and token.strip(), fingerprint)


def _own_node(home: Path) -> Settings:
    """The node that runs on the home, or else the first of those that `millrace local` runs."""
    for folder in home, *sorted(home.glob("local/*")):
        with contextlib.suppress(OSError, ValueError):
            process, address, *_ = (folder / "node").read_text(encoding="utf-8").split()
            _require_running(folder, int(process))
            fingerprint = _fingerprint(folder / "tls/certificate.pem") if address.startswith("https:") else None
            return Settings(address, (folder / "token").read_text(encoding="utf-8"), fingerprint)
    raise MillraceError(
        "INVALID_ARGUMENT",
        f"connect: no server is named, and no node is running in {home}: "
        "give the server's address, https://HOST:9001, or run 'millrace up --detach'",
    )


def _require_running(folder: Path, process: int) -> None:
    """A killed node leaves its address behind, and another program that now uses the port must not get the token."""
    if not (folder / "socket").exists():  # The node has no socket if its path would be too long.
        os.stat(f"/proc/{process}/fd/0")
        return
    descriptor = os.open(folder / "socket", os.O_PATH)  # A socket's address is limited to 107 bytes.
    try:
        with socket.socket(socket.AF_UNIX) as probe:
            probe.connect(f"/proc/self/fd/{descriptor}")
    finally:
        os.close(descriptor)


def _fingerprint(file: Path) -> str | None:
    """None if the node has no certificate of its own making."""
    text = file.read_text(encoding="ascii") if file.is_file() else ""
    first = re.search(f"{ssl.PEM_HEADER}.*?{ssl.PEM_FOOTER}", text, re.DOTALL)
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(first[0])).hexdigest() if first else None


def _read_pairs(file: Path) -> dict[str, str]:
    lines = file.read_text(encoding="utf-8").splitlines() if os.path.isfile(file) else []
    return {name: value for name, _, value in (line.strip().partition(" ") for line in lines)}
