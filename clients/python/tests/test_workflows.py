"""Pipeline runs. The tests play `millrace workflow` through the API."""

import uuid

import pytest

import millrace
from millrace import _workflows


class Engine:
    def __init__(self, mr, place):
        self.mr = mr
        self.id = f"run-{uuid.uuid4().hex}"
        self.reports = 0
        bucket, prefix = place.removeprefix("mr://").split("/", 1)
        start = {"id": self.id, "name": "qc", "folder": {"bucket": bucket, "path": prefix}, "engine": "sh"}
        start |= {"command": ["sh"], "resumeArguments": [], "host": "pc", "mountPoint": "/mount"}
        mr.request("POST", "/workflow-runs", json=start)

    def report(self, log="", versions=()):
        self.reports += 1
        changes = [{"version": version} for version in versions]
        report = {"number": self.reports, "log": log, "changes": changes, "workFolders": []}
        return self.mr.request("POST", f"/workflow-runs/{self.id}/reports", json=report)

    def write(self, *names):
        for name in names:
            self.mr.put(b"1", name)
        self.report(versions=[self.mr.ls(name)[0].version for name in names])

    def exit(self, status):
        outcome = {"state": "failed" if status else "succeeded", "exitStatus": status, "notes": []}
        self.mr.request("POST", f"/workflow-runs/{self.id}/finish", json=outcome)


def test_a_run_has_its_outcome_its_log_and_its_results(mr, place):
    engine = Engine(mr, place)
    engine.write(place + "counts.tsv", place + "qc/report.html")
    mr.put(b"not a result", place + "notes.txt")
    engine.report("größe\n")
    engine.report("failed\n")
    engine.exit(3)

    (run,) = mr.workflow_runs(place)
    assert (run.id, run.name) == (engine.id, "qc")
    assert run.id in [other.id for other in mr.workflow_runs()]
    assert (run.wait()["state"], run.status()["exitStatus"]) == ("failed", 3)
    assert run.log() == "größe\nfailed\n"
    assert run.results() == [place + "qc/report.html", place + "counts.tsv"]
    assert run.steps() == []


def test_a_cancelled_run_is_running_until_its_engine_exits(mr, place):
    engine = Engine(mr, place)
    run = mr.workflow_run(engine.id)
    run.cancel()

    assert engine.report()["cancel"]
    with pytest.raises(TimeoutError, match=run.id):
        run.wait(timeout=0)
    engine.exit(1)
    assert run.wait()["state"] == "cancelled"


def test_results_are_read_in_pages(mr, place, monkeypatch):
    engine = Engine(mr, place)
    names = [f"{place}{number}" for number in range(5)]
    engine.write(*names)
    read_all = _workflows._all
    monkeypatch.setattr(_workflows, "_all", lambda http, path, field, _: read_all(http, path, field, {"limit": "2"}))

    assert mr.workflow_run(engine.id).results() == names


def test_an_unknown_run_is_an_error(mr):
    with pytest.raises(millrace.MillraceError, match="no such run"):
        mr.workflow_run("missing")
