"""Forked processes, and responses that belong to another request."""

import concurrent.futures
import contextlib
import functools
import multiprocessing
import os
import random
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

import millrace
from millrace._names import Name
from millrace._writer import Writer
from support import MIB, Account, fails


def in_children(*tasks: Callable[[], object]) -> None:
    children = [multiprocessing.get_context("fork").Process(target=task, daemon=True) for task in tasks]
    for child in children:
        child.start()
    for child in children:
        child.join(300)
    assert [child.exitcode for child in children] == [0] * len(tasks)


def test_each_process_reads_the_file_that_it_asked_for(mr: millrace.Client, place: str) -> None:
    names = [mr.put(f"{place}{index}".encode(), f"{place}{index}")[0] for index in range(8)]

    def read(seed: int) -> None:
        for name in random.Random(seed).choices(names, k=20):
            with mr.open(name, "r") as file:
                assert file.read() == name
        mr.close()

    in_children(*(functools.partial(read, seed) for seed in range(4)))
    read(4)


def test_an_open_file_continues_in_each_process(mr: millrace.Client, place: str) -> None:
    content = random.Random(1).randbytes(2 * MIB)
    with mr.open(*mr.put(content, f"{place}a")) as file:
        file.read(100)

        def finish() -> None:
            assert file.read() == content[100:]

        in_children(finish, finish, file.close)
        finish()


def test_a_child_leaves_the_write_of_its_parent_alone(mr: millrace.Client, place: str) -> None:
    with Writer(mr._http, Name.parse(f"{place}a"), {}) as file:
        file.autocommit = True
        file.write(b"once")
        in_children(file.flush, file.close, lambda: pytest.raises(OSError, file.write, b"child"))
        assert mr.ls(place) == []
    assert mr.open(f"{place}a").read() == b"once"


def test_executor_works_in_a_child_although_its_locks_were_held(mr: millrace.Client) -> None:
    def child() -> None:
        with executor:
            assert executor.submit(abs, -1).result() == 1
            assert concurrent.futures.wait([endless]).done
            with fails("CANCELLED", "forked"):
                endless.result()

    with mr.executor() as executor, contextlib.ExitStack() as cleanup:
        endless = executor.submit(signal.pause)
        cleanup.callback(endless.cancel)
        with executor._scheduler._changed, executor._scheduler.store._transferring.get():
            in_children(child)
        assert not endless.done()


POOL_SCRIPT = """
import multiprocessing, sys
import millrace
from millrace import _connections

def user(_):
    try:
        return _connections.shared(None, None, None).call("GET", "/me")["name"]
    except millrace.MillraceError as error:
        return error.code

if sys.argv[2] == "imported":
    millrace.connect()
if __name__ == "__main__":
    context = multiprocessing.get_context(sys.argv[1])
    with context.Pool(1) as early:
        early.map(abs, [0])
        millrace.connect(sys.argv[3], token=input())
        with context.Pool(1) as pool:
            print(*early.map(user, [0]), *pool.map(user, [0]))
"""


@pytest.mark.parametrize("method", ["fork", "forkserver", "spawn"])
@pytest.mark.parametrize("first_client", ["none", "imported"])
def test_pool_workers_use_the_server_of_their_parent_or_fail(
    account: Account, tmp_path: Path, method: str, first_client: str
) -> None:
    """The saved login is for the same node under another address, and for an administrator."""
    url = os.environ["MILLRACE_URL"].replace("https:", "http:")
    saved = url.replace("127.0.0.1", "localhost")
    (tmp_path / "login").write_text(f"server {saved}\ntoken {os.environ['MILLRACE_TOKEN']}\n")
    (tmp_path / "script.py").write_text(POOL_SCRIPT)
    variables = dict.fromkeys(["HOME", "MILLRACE_HOME"], str(tmp_path))
    variables["PYTHONPATH"] = str(Path(millrace.__file__).parents[1])
    words = [sys.executable, "-B", str(tmp_path / "script.py"), method, first_client, url]
    printed = subprocess.check_output(words, input=account.token, env=variables, text=True)
    assert printed.split() == ["CONFIGURATION", account.name]
    assert not any(account.token in file.read_text() for file in tmp_path.rglob("*") if file.is_file())


@pytest.mark.parametrize("route", ["/stat/", "/objects/"])
def test_the_response_for_another_file_is_refused(
    mr: millrace.Client, place: str, monkeypatch: pytest.MonkeyPatch, route: str
) -> None:
    (own,), (other,), stream = mr.put(b"a", f"{place}a"), mr.put(b"b", f"{place}b"), mr._http.stream

    def swapped(method: str, path: str, query: Any, **options: Any) -> Any:
        return stream(method, path, {"key": Name.parse(other).key} if path.startswith(route) else query, **options)

    monkeypatch.setattr(mr._http, "stream", swapped)
    with fails("CONFIGURATION", "another file"):
        mr.open(own).read()
