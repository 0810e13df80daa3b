"""Live logs of jobs and calls."""

import threading

import pytest

import millrace
from support import fails


def test_a_running_job_shows_its_tasks_and_its_log(mr: millrace.Client, place: str) -> None:
    (name,) = mr.put(b"a\n", f"{place}a")
    job = mr.run(r"printf '\033[2J\342\200\250begun\n' >&2; tail -f /dev/null", name, shell=True)
    try:
        lines = job.logs(follow=True)
        first = next(lines)
        assert str(first) == rf"[{name}] \x1b[2J\u2028begun"
        assert [task["input"] for task in job.tasks()] == [name]
    finally:
        job.cancel()
    assert list(lines) == []
    assert list(job.logs()) == [first]


def test_a_failure_ends_with_standard_error(mr: millrace.Client, place: str) -> None:
    job = mr.run("seq 3 >&2; exit 3", mr.put(b"a\n", f"{place}a")[0], shell=True)
    with fails("JOB_FAILED", "standard error:\n  1\n  2\n  3"):
        job.wait()
    assert job.usage()["cpuMicros"] > 0


def test_a_failure_names_the_mapper_or_the_reducer(mr: millrace.Client, place: str) -> None:
    (name,) = mr.put(b"a\n", f"{place}a")
    with fails("JOB_FAILED", f"mapper over '{name}': exit code 3"):
        mr.run("exit 3", name, shell=True, reduce="cat").wait()
    with fails("JOB_FAILED", "reducer over all keys: exit code 3"):
        mr.run("cat", name, shell=True, reduce="exit 3", by_key=True).wait()


def test_executor_futures_show_what_a_running_call_prints(mr: millrace.Client) -> None:
    def hang(word: str) -> None:
        print(word)
        threading.Event().wait()

    with mr.executor() as executor:
        future = executor.submit(hang, "begun")
        try:
            lines = future.logs(follow=True)
            assert str(next(lines)) == "[hang('begun')] begun"
        finally:
            future.cancel()
        assert list(lines) == []


def test_executor_echoes_the_output_of_a_map(mr: millrace.Client, capsys: pytest.CaptureFixture[str]) -> None:
    with mr.executor(logs=True) as executor:
        list(executor.map(print, "abc"))
    assert {line[-3:] for line in capsys.readouterr().err.splitlines()} >= {"] a", "] b", "] c"}
