"""Finding the server, trusting it, and signing in."""

import os
import pickle
import re
import shutil
import socket
import time
from pathlib import Path

import pytest

import millrace
from millrace._http import server_address
from support import PASSWORD, Account, fails


@pytest.fixture
def bare(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, account: Account) -> dict[str, str]:
    """Removes the settings of the environment, and returns them."""
    before = dict(os.environ)
    for name in "MILLRACE_URL", "MILLRACE_TOKEN", "MILLRACE_FINGERPRINT":
        monkeypatch.delenv(name)
    monkeypatch.setenv("MILLRACE_HOME", str(tmp_path))
    return before


def test_a_token_never_travels_in_clear_to_another_machine() -> None:
    assert server_address("http://Ward.example:9001/") == "https://ward.example:9001"
    assert server_address("ward.example") == "https://ward.example:9001"
    assert server_address("https://ward.example") == "https://ward.example:443"
    assert server_address("http://[::1]:9001") == "http://[::1]:9001"
    assert server_address("https://ward.example/Lab/") == "https://ward.example:443/Lab"
    for wrong in "ftp://ward.example", "https://a:b@ward.example", "https://ward.example/?x", "ward.example:x":
        with fails("INVALID_ARGUMENT"):
            server_address(wrong)


@pytest.mark.parametrize("fingerprint", [None, "00" * 32])
def test_only_the_pinned_certificate_is_accepted(bare: dict[str, str], fingerprint: str | None) -> None:
    with fails("CONFIGURATION", "fingerprint"), millrace.connect(bare["MILLRACE_URL"], fingerprint=fingerprint) as mr:
        mr.ls()


def test_the_login_of_the_command_is_used_for_its_server_only(
    bare: dict[str, str], account: Account, tmp_path: Path
) -> None:
    url = bare["MILLRACE_URL"]
    (tmp_path / "login").write_text(f"server {url}\ntoken {account.token}\nuser {account.name}\n")
    (tmp_path / "known-servers").write_text(f"{url} {bare['MILLRACE_FINGERPRINT']}\n")
    with millrace.connect() as mr:
        assert [entry.name for entry in mr.ls()] == [f"mr://{account.name}/"]
    with fails("UNAUTHENTICATED", "call login()"), millrace.connect(url.replace("https:", "http:")) as other:
        other.ls()


def test_without_a_named_server_it_finds_the_running_node(
    bare: dict[str, str], account: Account, monkeypatch: pytest.MonkeyPatch
) -> None:
    with fails("INVALID_ARGUMENT", "millrace up"):
        millrace.connect()
    monkeypatch.setenv("MILLRACE_HOME", bare["MILLRACE_HOME"])
    for token, name in (None, "(home)"), (account.token, account.name):
        with millrace.connect(token=token) as mr:
            assert mr.request("GET", "/me")["name"] == name
    with fails("UNAUTHENTICATED"), millrace.connect(bare["MILLRACE_URL"].replace("https:", "http:")) as named:
        named.ls()


def test_a_node_of_a_local_cluster_is_found_over_https_until_it_is_killed(bare: dict[str, str], tmp_path: Path) -> None:
    folder = tmp_path / "local/1"
    shutil.copytree(Path(bare["MILLRACE_HOME"], "tls"), folder / "tls")
    (folder / "token").write_text(bare["MILLRACE_TOKEN"])
    (folder / "node").write_text(f"{os.getpid()} {bare['MILLRACE_URL']}\n")
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(f"/proc/self/fd/{os.open(folder, os.O_PATH)}/socket")
        listener.listen()
        with millrace.connect() as mr:
            assert mr.request("GET", "/me")["name"] == "(home)"
    with fails("INVALID_ARGUMENT", "no node is running"):
        millrace.connect()


def test_login_waits_for_the_approval(
    bare: dict[str, str], account: Account, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def connect(token: str | None = None) -> millrace.Client:
        return millrace.connect(bare["MILLRACE_URL"], token=token, fingerprint=bare["MILLRACE_FINGERPRINT"])

    def approve(_: float) -> None:
        for code in re.findall(r"confirm the code (\S+)", capsys.readouterr().err):
            with connect(session["token"]) as browser:
                browser.request("POST", "/sign-in/approval/decide", json={"userCode": code, "approve": True})

    with connect() as mr:
        session = mr.request("POST", "/sign-in", json={"name": account.name, "password": PASSWORD})
        monkeypatch.setattr(time, "sleep", approve)
        assert mr.login() == account.name
        assert mr.request("GET", "/me")["name"] == account.name


def test_a_wrong_address_fails_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "sleep", lambda _: pytest.fail("it waits"))
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        with fails("UNAVAILABLE", "check the address"), millrace.connect(f"127.0.0.1:{unused.getsockname()[1]}") as mr:
            mr.ls()


def test_an_error_can_cross_processes() -> None:
    assert pickle.loads(pickle.dumps(millrace.MillraceError("BUSY", "wait"))).code == "BUSY"


def test_a_given_fingerprint_is_checked_also_for_an_http_address() -> None:
    url = os.environ["MILLRACE_URL"].replace("https://", "http://")
    with millrace.connect(url, fingerprint="0" * 64) as mr, fails("CONFIGURATION", "fingerprint"):
        mr.ls()
    with millrace.connect(url, fingerprint=os.environ["MILLRACE_FINGERPRINT"]) as mr:
        assert mr.request("GET", "/me")["name"]
