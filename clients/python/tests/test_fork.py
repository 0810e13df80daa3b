"""Forked processes, and responses that belong to another request."""

import concurrent.futures
import contextlib
import functools
import multiprocessing
import random
import signal
from collections.abc import Callable
from typing import Any

import pytest

import millrace
from millrace._names import Name
from millrace._writer import Writer
from support import MIB, fails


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
