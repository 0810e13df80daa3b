"""The executor. Functions are made inside the tests, so that they travel by value as those of a notebook do.

These tests must run under the workers' python3.
"""

import atexit
import concurrent.futures
import ctypes
import functools
import glob
import gzip
import importlib
import importlib.util
import io
import logging
import multiprocessing
import multiprocessing.pool
import os
import random
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import uuid
import warnings
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import millrace
from millrace import _calls, _http, _packing, _scheduler, _stored_files
from support import MIB, Account, Relay, fails, put_environment

pytestmark = pytest.mark.filterwarnings("error::millrace.MillraceWarning")


@pytest.fixture(autouse=True)
def packed_and_tidy(mr: millrace.Client, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Calls are packed after the first ones, and no test may leave a job, a payload or a result."""
    monkeypatch.setattr(_packing, "TRIAL_CALLS", 1)
    monkeypatch.setattr(_packing, "TRIAL_SECONDS", 3600)
    results = mr.glob(".results/")
    yield
    for thread in threading.enumerate():
        if thread.name == "millrace-executor":
            thread.join()
    assert (unfinished(mr), payloads(mr), mr.glob(".results/")) == ([], [], results)


def unfinished(mr: millrace.Client) -> Any:
    return mr.request("GET", "/jobs", {"unfinished": "true"})["jobs"]


def payloads(mr: millrace.Client) -> list[millrace.Entry]:
    return [entry for entry in mr.ls(".programs/", recursive=True) if ":python-" in entry.name]


def test_short_calls_share_runs_and_come_back_in_order(mr: millrace.Client) -> None:
    offset = 7

    def add(one: int, other: int) -> tuple[int, str]:
        print("this goes to the log")
        return one + other + offset, os.environ["MILLRACE_INPUT"]

    with mr.executor() as executor:
        results = list(executor.map(add, range(300), range(300)))
        assert list(executor.map(add, [])) == []
    assert [total for total, _ in results] == [2 * n + 7 for n in range(300)]
    assert len({run for _, run in results}) < 200
    with pytest.raises(RuntimeError, match="after shutdown"):
        executor.submit(add, 1, 2)


@pytest.mark.parametrize(("call_seconds", "runs"), [(0.001, 1), (0.05, 8), (1, 50)])
def test_calls_spread_only_in_runs_that_repay_their_start(mr: millrace.Client, call_seconds: float, runs: int) -> None:
    queue = _packing.Queue(_packing.Timing(1, call_seconds), shares_jobs=True)
    queue.add(_calls.prepare(mr._http, abs, [((index,), {}) for index in range(100)], set())[1])
    assert len(queue.take(slots=8, seconds=2, now=0, idle=True)) == runs


@pytest.mark.parametrize(("magic", "suffix"), [(importlib.util.MAGIC_NUMBER, ".pyc"), (b"\0\0\r\n", ".py")])
def test_the_runner_starts_from_bytecode_of_the_same_python_or_else_from_source(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, magic: bytes, suffix: str
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(importlib.util, "MAGIC_NUMBER", magic)
        (tmp_path / "runner").write_bytes(_calls.runner.__wrapped__().content or b"")
    code = "import sys; sys.path.insert(0, 'runner'); from _millrace import _runner; print(_runner.__file__)"
    assert subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, text=True).endswith(f"_runner{suffix}\n")


def test_only_the_calls_of_a_chunk_share_a_process(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    seen = list[int]()

    def count(index: int, text: Path) -> tuple[int, int, str]:
        seen.append(1 // (index - 24))
        return index, len(seen), text.read_text()

    (tmp_path / "a").write_text("stored")
    mr.put(tmp_path / "a", place)
    texts = [millrace.StoredPath(f"{place}a")] * 30
    with mr.executor() as executor:
        expected = [(index, index % 10 + 1, "stored") for index in range(23)]
        assert list(executor.map(count, range(23), texts, chunksize=10)) == expected
        executor.map(count, range(23), texts, chunksize=10, keep=True)
        assert list(mr.maps()[-1].results()) == expected
        with pytest.raises(ZeroDivisionError) as caught:
            list(executor.map(count, range(30), texts, chunksize=10))
        assert "in the chunk at index 20" in "".join(vars(caught.value)["__notes__"])


def test_exceptions_come_back_with_their_tracebacks_and_nothing_is_reused(mr: millrace.Client) -> None:
    def divide(*, by: int) -> float:
        return 1 / by

    def unpicklable() -> None:
        raise ValueError("with a lock", threading.Lock())

    with mr.executor() as executor:
        bad, good = executor.submit(divide, by=0), executor.submit(divide, by=4)
        odd, first = executor.submit(unpicklable), executor.submit(uuid.uuid4)
        assert good.result() == 0.25
        assert isinstance(bad.exception(), ZeroDivisionError)
        assert "in divide" in "".join(traceback.format_exception(bad.exception()))
        assert "ValueError: ('with a lock'" in str(odd.exception())
        assert first.result() != executor.submit(uuid.uuid4).result()
        with pytest.raises(TypeError, match="pickle"):
            executor.submit(divide, by=threading.Lock())


def test_no_call_sees_anything_of_another(mr: millrace.Client) -> None:
    seen, draw = list[int](), random.random

    def look(index: int) -> tuple[object, float]:
        places = [Path("left/file"), Path("/dev/shm/file")]
        names = [path.read_text() for path in Path("/proc").glob("[0-9]*/comm")]
        traces = seen[:], os.getenv("LEFT"), any(map(Path.exists, places)), "tail\n" in names
        number = draw()
        seen.append(index)
        os.environ["LEFT"] = "yes"
        random.seed(0)
        os.mkdir("left")
        for path in places:
            path.touch()
        if index == 20:
            subprocess.Popen(["tail", "-f", "/dev/null"], start_new_session=True)
        return traces, number

    own = random.Random(1)
    with mr.executor() as executor:
        with pytest.warns(millrace.MillraceWarning, match="were discarded"):
            results = list(executor.map(look, range(40)))
        with pytest.warns(millrace.MillraceWarning, match="from a seed"):
            executor.map(random.Random.random, [own, own])
    assert [traces for traces, _ in results] == [([], None, False, False)] * 40
    assert len({number for _, number in results}) == 40


def test_a_call_that_ends_its_process_fails_alone(mr: millrace.Client) -> None:
    ends = {20: (os._exit, 0), 21: (os._exit, 3), 22: (sys.exit, 0), 23: (signal.raise_signal, signal.SIGKILL)}

    def crash(index: int) -> object:
        return ends[index][0](ends[index][1]) if index in ends else index  # type: ignore[operator]

    with mr.executor() as executor:
        futures = [executor.submit(crash, index) for index in range(30)]
    for index, words in zip(ends, ["exit code 0", "exit code 3", "exit(0)", "signal 9"], strict=True):
        with fails("JOB_FAILED", words):
            futures[index].result()
    assert [future.result() for future in futures[:20] + futures[24:]] == [*range(20), *range(24, 30)]


def test_results_do_not_wait_for_an_endless_call_which_cancelling_stops(mr: millrace.Client) -> None:
    def work(index: int) -> object:
        if index < 0:
            signal.raise_signal(-index)
        if index == 20:
            signal.pause()
        return index

    with mr.executor() as executor:
        futures = [executor.submit(work, index) for index in range(30)]
        endless, results = futures.pop(20), executor.map(work, range(30))
        assert [future.result() for future in futures] == [*range(20), *range(21, 30)]
        assert [next(results) for _ in range(20)] == list(range(20))
        assert endless.running() and endless.cancel() and concurrent.futures.wait([endless]).done
        del results
        with fails("JOB_FAILED", "signal 9"):
            next(executor.map(work, [-signal.SIGKILL, 20]))
    with mr.executor(seconds=0.2) as executor, fails("JOB_FAILED", "allow more with seconds="):
        executor.submit(work, 20).result()


def test_submitted_calls_spread_until_they_fill_the_slots(mr: millrace.Client, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_scheduler, "_SPARE_JOBS", 1)
    with mr.executor() as executor:
        endless = executor.submit(signal.pause)
        assert executor.submit(abs, -1).result() == 1
        endless.cancel()


def test_an_interrupt_cancels_the_calls(mr: millrace.Client) -> None:
    executor = mr.executor()
    with pytest.raises(KeyboardInterrupt), executor:
        future, quick = executor.submit(signal.pause), executor.submit(abs, -1)
        concurrent.futures.wait([quick])
        raise KeyboardInterrupt
    assert quick.result() == 1
    with fails("CANCELLED"):
        future.result()


def test_futures_outlast_a_server_that_is_away(relay: Relay, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_http, "PAUSES_SECONDS", (0.01,))
    with relay.mr.executor() as executor:
        results = executor.map(bytes, [MIB // 4] * 6)
        assert len(next(results)) == MIB // 4
        relay.limit, relay.most_cuts = 0, 20
        assert executor.submit(abs, -1).result() == 1
        assert list(results) == [bytes(MIB // 4)] * 5
    assert relay.cuts == 20


def test_a_submission_that_arrives_after_its_retry_starts_no_second_job(
    mr: millrace.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    send, delayed, started = mr._http.call, list[Any](), list[str]()

    def call(*args: Any, **kwargs: Any) -> Any:
        if args != ("POST", "/jobs"):
            return send(*args, **kwargs)
        if not delayed:
            delayed.append(kwargs)
            raise millrace.MillraceError("UNAVAILABLE", "timed out")
        responses = send(*args, **kwargs), send(*args, **delayed[0])
        started.extend(one["job"]["id"] for one in responses)
        return responses[0]

    monkeypatch.setattr(mr._http, "call", call)
    with mr.executor() as executor:
        assert executor.submit(abs, -1).result() == 1
    assert started[0] == started[1]


def test_another_process_attaches_to_a_map(mr: millrace.Client, account: Account) -> None:
    script = """if True:
        import millrace, os, signal, uuid
        def simulate(index): return str(uuid.uuid4())
        executor = millrace.connect().executor()
        endless = executor.map(lambda _: signal.pause(), [0])
        print(next(executor.map(simulate, range(50), keep=True)), end="", flush=True)
        os._exit(0)"""
    variables = os.environ | {"MILLRACE_TOKEN": account.token, "PYTHONPATH": str(Path(millrace.__file__).parents[1])}
    first = subprocess.check_output([sys.executable, "-c", script], env=variables, text=True)
    endless, simulations = mr.maps()
    assert (simulations.function, simulations.calls) == ("simulate", 50)
    endless.cancel()
    results = list(simulations.results())
    assert (results[0], len(set(results)), mr.maps()) == (first, 50, [])


def test_equal_payloads_are_stored_once(mr: millrace.Client) -> None:
    data = os.urandom(MIB)
    with mr.executor() as executor:
        maps = [
            executor.map(functools.partial(lambda n, it: int(it == data and n), n), [data[:]], keep=True)
            for n in (1, 2)
        ]
    assert sum(entry.size for entry in payloads(mr)) < 1.5 * MIB
    assert [list(results) for results in maps] == [[1], [2]]


def test_stored_files_arrive_as_paths_and_are_inputs(mr: millrace.Client, place: str) -> None:
    contents = {"a/1.tif": b"one", "b/1.tif": b"other", "b/2 'ж'.tif": b"", "b/3.txt": b"no"}
    for name, content in contents.items():
        mr.put(content, place + name)
    paths, mask = mr.glob(f"{place}*/*.tif"), millrace.StoredPath(f"{place}b/3.txt")
    assert mr.glob(mask) == mr.glob(f"{place}**.t?t") == [mask]

    def measure(path: Path) -> tuple[str, bytes]:
        return f"{path.parent.name}/{path.name}", path.read_bytes()

    with mr.executor() as executor:
        assert list(executor.map(measure, paths)) == list(contents.items())[:3]
        assert executor.submit(lambda it: [*map(measure, it), measure(Path(mask))], paths).result() == [
            *contents.items()
        ]
        job = mr.request("GET", "/jobs", {"limit": 1})["jobs"][0]["job"]
        inputs = mr.request("GET", f"/jobs/{job['id']}/provenance")["inputs"]
        assert ([f"mr://{one['bucket']}/{one['key']}" for one in inputs], len(job["program"]["with"])) == (
            [paths[1]],
            4,
        )
        assert len(executor.submit(os.listdir, millrace.StoredPath(f"{place}b/")).result()) == 3
        assert executor.submit(str, f"{mask}").result() == mask
        assert isinstance(executor.submit(open, paths[0], "w").exception(), OSError)
        results = executor.map(measure, [paths[0], millrace.StoredPath(f"{place}gone")])
        assert next(results) == ("a/1.tif", b"one")
        with fails("NO_SUCH_KEY"):
            next(results)


@pytest.mark.parametrize("separate", [1, 1000])
def test_a_folder_is_one_tree_of_regular_files(
    mr: millrace.Client, place: str, monkeypatch: pytest.MonkeyPatch, separate: int
) -> None:
    monkeypatch.setattr(_stored_files, "_SEPARATE_FILES", separate)
    for name in "a/1", "a/largest", "a/sub/3", "b/only", "a.txt":
        mr.put(name.encode(), place + name)

    def find(path: Path) -> list[str]:
        return sorted(
            subprocess.check_output(
                ["find", path, "-type", "f", "-exec", "grep", "-h", "", "{}", "+"], text=True
            ).split()
        )

    folders = [millrace.StoredPath(place + name) for name in ("a", "b/")]
    with mr.executor() as executor:
        assert list(executor.map(find, folders)) == [["a/1", "a/largest", "a/sub/3"], ["b/only"]]
        series = executor.submit(lambda paths: find(paths[1].resolve().parent), mr.glob(f"{place}a/*"))
        assert series.result() == ["a/1", "a/largest"]
        monkeypatch.setattr(_stored_files, "MAX_FILES", 2)
        with fails("INVALID_ARGUMENT", "3 stored files"):
            executor.submit(find, folders[0]).result()


def test_calls_need_no_fixed_paths_and_leave_the_machine_alone(mr: millrace.Client, place: str) -> None:
    file, folder = map(millrace.StoredPath, [*mr.put(b"a", f"{place}a"), place])

    def work(path: Path, mark: str) -> bytes:
        Path(tempfile.gettempdir(), "left").touch(exist_ok=False)
        Path(mark).touch()
        return (path / "a" if path.is_dir() else path).read_bytes()

    with millrace.connect() as admin, admin.executor() as executor, tempfile.TemporaryDirectory(dir="/dev/shm") as shm:
        executor._scheduler.settings["options"]["unsandboxed"] = True
        marks = [f"{shm}/{index}" for index in range(10)]
        assert list(executor.map(work, [folder] * 9 + [file], marks)) == [b"a"] * 10
        assert all(map(os.path.exists, marks))
        with pytest.warns(millrace.MillraceWarning, match="path in the worker's sandbox"):
            executor.submit(str, folder).result()


def test_a_result_with_a_sandbox_path_warns(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    file, folder = map(millrace.StoredPath, [*mr.put(b"a", f"{place}a"), place])

    def written(_: Path) -> Path:
        Path("plot.png").touch()
        return Path("plot.png")

    warnings.filterwarnings("ignore", ".*were discarded")
    leaks = [lambda it: {"store": [it]}, str, os.path.realpath, written, lambda _: tempfile.TemporaryDirectory().name]
    with mr.executor() as executor:
        for path in file, folder:
            results = executor.map(lambda fn, it: fn(it), [lambda it: (it.name, tmp_path), *leaks], [path] * 6)
            next(results)
            for _ in leaks:
                with pytest.warns(millrace.MillraceWarning, match="path in the worker's sandbox"):
                    next(results)


def test_warnings_reach_the_caller_and_an_exception_shows_its_argument(mr: millrace.Client, place: str) -> None:
    class FitWarning(RuntimeWarning):
        pass

    def fit(name: str) -> None:
        if name == "poor":
            warnings.warn("no convergence", FitWarning, stacklevel=1)
            logging.getLogger("reader").warning("%d planes are missing", 2)
        elif name.endswith("*"):
            glob.glob(name)
        elif name != "good":
            Path(name).read_bytes()

    with mr.executor() as executor:
        results = executor.map(fit, ["good", "poor", "good", f"{place}*", f"{place}a"])
        for expected in [], [FitWarning, UserWarning], [], [millrace.MillraceWarning]:
            with warnings.catch_warnings(record=True) as caught:
                warnings.simplefilter("always")
                warnings.simplefilter("ignore", ResourceWarning)
                next(results)
            assert [one.category for one in caught] == expected
        with pytest.raises(FileNotFoundError) as raised:
            next(results)
    text = "".join(traceback.format_exception(raised.value))
    assert f"fit('{place}a'), at index 4" in text
    assert "millrace.StoredPath" in text


def test_a_changed_module_variable_warns(mr: millrace.Client, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    source = """if True:
        import dataclasses, enum, logging, pathlib, re, threading
        HERE, LOCK, LOG, WORD = pathlib.Path(__file__).parent, threading.Lock(), logging.getLogger(), re.compile("a")
        Kind, NAMES = enum.Enum("Kind", "A B"), set("abcdefgh")
        @dataclasses.dataclass
        class Options: gain: int = 1
        LIMIT, TABLE, OPTIONS, CALLS = 1, {"a": [1]}, Options(), []
        def scale(): return 1
        def run(_=None): CALLS.append(1)"""
    (tmp_path / "tuning.py").write_text(source)
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    tuning: Any = importlib.import_module("tuning")
    with mr.executor() as executor:
        executor.submit(tuning.run, tuning.Options()).result()
        tuning.LIMIT, tuning.TABLE["a"][0], tuning.OPTIONS.gain, tuning.scale, tuning.NEW = 2, 2, 2, lambda: 2, 2
        changed = ", ".join(f"tuning.{name}" for name in ("LIMIT", "TABLE", "OPTIONS", "scale", "NEW"))
        notebook: dict[str, Any] = {}
        exec("def late(): import tuning; tuning.run()", notebook)
        for function in tuning.run, notebook["late"]:
            with pytest.warns(millrace.MillraceWarning, match=f"^{changed}: the call did not use"):
                executor.submit(function).result()


def test_local_modules_are_sent_and_other_differences_told(
    mr: millrace.Client, place: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    sources = {
        "model.py": "def rate(): return 'old'",
        "far.py": "def rate(): return 'old'",
        "elsewhere/far.py": "def rate(): return 'new'",
        "work/model.py": "def rate():\n from parts import units\n return units.RATE",
        "work/parts/__init__.py": "",
        "work/parts/units.py": "import os; RATE = sorted(os.listdir(os.environ['MILLRACE_PROGRAM'] + '/modules'))",
        "work/passwords.py": "",
    }
    for name, text in sources.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    put_environment(mr, f"{place}lab", "PYTHONPATH=/env/bin exec /usr/bin/python3", tmp_path)
    monkeypatch.chdir(tmp_path / "work")
    monkeypatch.setattr(sys, "path", [str(tmp_path / "work"), str(tmp_path / "elsewhere"), *sys.path])
    model, far = map(importlib.import_module, ["model", "far"])
    with mr.executor(f"{place}lab") as executor:
        assert executor.submit(model.rate).result() == ["model.py", "parts"]
        (tmp_path / "work/parts/units.py").write_text("RATE = 'edited'")
        assert executor.submit(lambda: model.rate()).result() == "edited"
        with pytest.warns(millrace.MillraceWarning, match="module far: the workers ran a copy that differs"):
            assert executor.submit(far.rate).result() == "old"


def test_it_uses_the_python_of_its_environment_and_checks_the_version(
    mr: millrace.Client, account: Account, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with fails("NO_SUCH_KEY", "environments ls"):
        mr.executor("lab")
    put_environment(mr, f"{account.name}/environments/lab", "MARK=lab exec /usr/bin/python3", tmp_path)
    with mr.executor(environment="lab") as executor:
        assert executor.submit(os.getenv, "MARK").result() == "lab"
        monkeypatch.setattr(_calls, "_VERSION", "3.99")
        with fails("PRECONDITION_FAILED", "python=3.99"):
            executor.submit(abs, -1).result()


def contents(mr: millrace.Client, folder: str) -> dict[str, str]:
    found = {}
    for name in mr.glob(folder):
        with mr.open(name, "r") as file:
            found[name.removeprefix(folder)] = file.read()
    return found


def test_exactly_the_files_of_successful_calls_are_stored(mr: millrace.Client, place: str) -> None:
    def save(index: int, kind: str) -> object:
        assert not os.listdir()
        Path(f"sub/{index}").mkdir(parents=True)
        Path(f"sub/{index}/.ж").write_text(kind)
        Path(f"sub/{index}").chmod(0o555)
        if kind == "same":
            Path("same").write_text(str(index))
        elif kind == "link":
            os.symlink("sub", "link")
        elif kind == "exit":
            os._exit(0)
        assert kind != "raise"
        return Path(f"sub/{index}")

    kinds = random.Random(1).sample(["good"] * 16 + ["same"] * 3 + ["raise", "raise", "link", "exit"], 23)
    with mr.executor(output=place) as executor:
        futures = [executor.submit(save, *pair) for pair in enumerate(kinds)]
    stored = contents(mr, place)
    winner = int(stored.pop("same"))
    reasons = {"same": "already written", "raise": "AssertionError", "link": "symbolic link", "exit": "exit code 0"}
    for index, (kind, future) in enumerate(zip(kinds, futures, strict=True)):
        if kind == "good" or index == winner:
            assert stored.pop(f"{future.result()}/.ж") == kind
        else:
            assert reasons[kind] in repr(future.exception())
    assert not stored
    with mr.executor(output=place) as executor:
        executor.submit(save, 99, "same").result()
    assert contents(mr, place)["same"] == "99"


def test_the_advice_after_an_output_conflict_works_for_a_call(mr: millrace.Client, place: str) -> None:
    def save() -> None:
        Path("a").write_text("new")

    mr.put(b"mine", f"{place}a")
    bucket, _, key = place.removeprefix("mr://").partition("/")
    with mr.executor(output=place, no_clobber=True) as executor:
        assert "move or rename that file, then submit the call again" in str(executor.submit(save).exception())
        assert contents(mr, place) == {"a": "mine"}
        mr.request("DELETE", f"/objects/{bucket}", {"key": f"{key}a"})
        executor.submit(save).result()
    assert contents(mr, place) == {"a": "new"}


def test_a_call_replaces_a_written_file_only_on_request(mr: millrace.Client, place: str) -> None:
    def save() -> None:
        Path("a").write_text("new")

    mr.put(b"mine", f"{place}a")
    with mr.executor(output=place) as executor:
        assert "replace=True" in str(executor.submit(save).exception())
    assert contents(mr, place) == {"a": "mine"}
    with mr.executor(output=place, replace=True) as executor:
        executor.submit(save).result()
    assert contents(mr, place) == {"a": "new"}


def test_each_output_of_a_resumed_map_comes_from_its_own_input(mr: millrace.Client, place: str) -> None:
    paths = [millrace.StoredPath(*mr.put(name.encode(), f"{place}in/{name}")) for name in ("a", "bb")]
    with mr.executor(output=f"{place}out") as executor:
        executor.map(lambda path: Path(path.name).write_text(path.read_text().upper()), paths, keep=True)
    assert list(mr.maps()[-1].results()) == [1, 2]
    assert contents(mr, f"{place}out/") == {"a": "A", "bb": "BB"}
    bucket, _, key = place.removeprefix("mr://").partition("/")
    job = mr.request("GET", f"/stat/{bucket}", {"key": f"{key}out/a"})["producer"]
    assert [one["key"] for one in mr.request("GET", f"/jobs/{job}/provenance")["inputs"]] == [f"{key}in/a"]


def test_files_that_are_not_stored_whole_are_reported(mr: millrace.Client, place: str) -> None:
    def leave_open() -> None:
        vars(sys)["kept"] = file = Path("a").open("w")  # noqa: SIM115 - the mistake under test
        file.write("buffered")

    with mr.executor() as executor, pytest.warns(millrace.MillraceWarning, match="discarded: pass output="):
        executor.submit(leave_open).result()
    with mr.executor(output=place) as executor, pytest.warns(millrace.MillraceWarning, match="left files open"):
        executor.submit(leave_open).result()
    assert contents(mr, place) == {"a": "buffered"}
    with mr.executor(output=".logs/out/") as executor, fails("ACCESS_DENIED"):
        executor.submit(leave_open).result()


def test_work_that_outlasts_a_call_is_stored_whole(mr: millrace.Client, place: str) -> None:
    def late(name: str) -> None:
        time.sleep(0.1)
        Path(name).write_text("whole")

    def start(name: str) -> None:
        kind = name.partition("-")[0]
        if kind == "shell":
            subprocess.run(["bash", "-c", f"printf whole | tee >(sleep 0.1; cat > {name}) > /dev/null"], check=True)
        elif kind == "pipe":
            child: Any = subprocess.Popen(f"cat > {name}", shell=True, stdin=subprocess.PIPE, start_new_session=True)
            child.stdin.write(b"whole")
        elif kind == "pool":
            pool = concurrent.futures.ThreadPoolExecutor(1)
            pool.submit(time.sleep, 0.1)
            pool.submit(late, name)
        elif kind == "thread":
            threading.Thread(target=late, args=[name]).start()
        elif kind == "process":
            multiprocessing.get_context("fork").Process(target=late, args=[name]).start()
        elif kind == "atexit":
            atexit.register(late, name)
        elif kind == "failure":
            subprocess.Popen(f"sleep 0.1; echo > {os.getcwd()}/{name}", shell=True)
            raise KeyError(name)
        else:
            Path(name).write_text("whole")

    warnings.simplefilter("ignore", ResourceWarning)
    kinds = ["shell", "pipe", "pool", "thread", "process", "atexit", "failure", *["plain"] * 7] * 2
    names = [f"{kind}-{index}" for index, kind in enumerate(random.Random(2).sample(kinds, len(kinds)))]
    with mr.executor(output=place) as executor:
        futures = {name: executor.submit(start, name) for name in names}
    expected = {name: "whole" for name in names if not name.startswith("failure")}
    assert [name for name in names if not futures[name].exception() and not futures[name].result()] == [*expected]
    assert contents(mr, place) == expected


def test_files_that_a_call_leaves_open_are_closed(mr: millrace.Client, place: str) -> None:
    def leave_open() -> None:
        text, archive = gzip.open("a.gz", "wt"), zipfile.ZipFile("a.zip", "w")  # noqa: SIM115 - the mistake under test
        member, library = archive.open("a", "w"), ctypes.CDLL(None)
        text.write("whole")
        member.write(b"whole")
        vars(sys)["kept"] = text, archive, member
        library.fopen.restype = ctypes.c_void_p
        library.fputs(b"whole", ctypes.c_void_p(library.fopen(b"a.txt", b"w")))

    with mr.executor(output=place) as executor, pytest.warns(millrace.MillraceWarning, match="left files open"):
        executor.submit(leave_open).result()
    compressed, plain, archive = (mr.open(name).read() for name in mr.glob(place))
    assert gzip.decompress(compressed) == plain == zipfile.ZipFile(io.BytesIO(archive)).read("a") == b"whole"


def test_finalizers_run_once_and_owners_first(mr: millrace.Client, place: str) -> None:
    script = """
import dbm.dumb, shelve
class Log:
    def __init__(self, file): self.file, self.lines = file, []
    def write(self, line): self.lines.append(line)
    def __del__(self): self.file.write("".join(self.lines))
inner = Log(open("log", "w"))
outer = Log(inner)
inner.write("a")
outer.write("b")
shelf = shelve.Shelf(dbm.dumb.open("shelf"), writeback=True)
for number in range(40):
    shelf[str(number)] = []
    shelf[str(number)].append("entry")
"""
    with pytest.warns(millrace.MillraceWarning, match="left files open"), mr.executor(output=place) as executor:
        executor.submit(lambda: exec(script, vars(sys.modules["__main__"]))).result()
    assert mr.open(f"{place}log").read() == b"ab"
    assert mr.open(f"{place}shelf.dat").read().count(b"entry") == 40


def test_a_limit_that_may_have_cut_a_result_fails(mr: millrace.Client) -> None:
    def complain() -> None:
        print("Too many open files", file=sys.stderr)

    with pytest.raises(millrace.MillraceError, match="open files.*may be incomplete"), mr.executor() as executor:
        executor.submit(complain).result()


def test_work_that_is_not_stored_is_reported(mr: millrace.Client, place: str) -> None:
    def lose(kind: str) -> None:
        if kind == "outside":
            os.mkdir("../results")
            Path("../results/a").touch()
        elif kind == "idle":
            subprocess.Popen(["sleep", "600"], stdin=subprocess.DEVNULL)
        elif kind == "daemon":
            threading.Thread(target=lambda: time.sleep(600), daemon=True).start()
        elif kind == "pool":
            multiprocessing.pool.ThreadPool(1).map_async(time.sleep, [600])
        else:
            tempfile.mkstemp(prefix="scratch")

    warnings.simplefilter("ignore", ResourceWarning)
    reasons = {
        "outside": r"discarded \('../results/'",
        "daemon": "daemon",
        "pool": "pool",
    }
    with mr.executor(output=place) as executor:
        results = executor.map(lose, [kind for reason in reasons for kind in ("temporary", reason)])
        for reason in reasons.values():
            next(results)
            with pytest.warns(millrace.MillraceWarning, match=reason):
                next(results)
        with pytest.raises(millrace.MillraceError, match="'sleep' paused for too long"):
            executor.submit(lose, "idle").result()
