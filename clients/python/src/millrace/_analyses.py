"""Analyses of the recordings of patient monitors."""

import json
import time
import warnings
from collections.abc import Mapping
from typing import Any

from . import _files
from ._errors import MillraceError, in_python_terms
from ._http import Http
from ._jobs import Job
from ._names import Name

# A server refuses jobs whose templates together have more than 4 MiB.
_MOST_JOBS = 48


class Analysis:
    """The analyses of some recordings. `jobs` has the job of each one, by the name of its result."""

    def __init__(self, http: Http, output: Name) -> None:
        self._http = http
        self._output = output
        self.jobs: dict[str, Job] = {}

    def wait(self, timeout: float | None = None) -> dict[str, dict[str, Any]]:
        """Waits for all recordings, and returns the `report.json` of each one.

        Raises ANSWER_NEEDED or BAD_INPUT when some have no result. The results of the others are stored.
        """
        deadline = None if timeout is None else time.monotonic() + timeout
        reports, failures = {}, []
        for name, job in self.jobs.items():
            if _has_succeeded(job, None if deadline is None else deadline - time.monotonic()):
                entry = _files.stat(self._http, self._output.child(f"{name}/report.json"))
                with _files.Reader(self._http, entry) as file:
                    reports[name] = json.loads(file.readall())
            else:
                reports[name] = {"failure": job.status()["job"].get("failure", "its job was cancelled")}
            if "failure" in reports[name]:
                failures.append(f"{name}: {in_python_terms(reports[name]['failure'])}")
        if failures:
            asked = any("failure" in report and report.get("doubts") for report in reports.values())
            lines = [f"{len(failures)} of {len(reports)} recordings have no result:", *failures]
            raise MillraceError("ANSWER_NEEDED" if asked else "BAD_INPUT", "\n".join(lines))
        return reports


def _has_succeeded(job: Job, timeout: float | None) -> bool:
    try:
        job.wait(timeout)
    except MillraceError as error:
        if error.code not in ("JOB_FAILED", "CANCELLED"):
            raise
        return False
    return True


def start(http: Http, source: Name, output: Name, template: str, answers: Mapping[str, str], replace: bool) -> Analysis:
    named = {one["name"]: one["json"] for one in http.call("GET", "/templates")["templates"]}
    if template not in named:
        raise MillraceError("NO_SUCH_RECORD", f"template {template!r}: not known: choose from {', '.join(named)}")
    path = Name.parse(_files.find(http, source).name).key
    request = {"bucket": source.bucket, "path": path, "template": named[template], "answers": dict(answers)}
    found = http.call("POST", "/recordings", json=request)
    for file, why in found["leftOut"].items():
        warnings.warn(f"{file}: left out: {why}", stacklevel=3)
    if not found["recordings"]:
        raise MillraceError("NO_SUCH_FILE", f"{source}: no recordings: store csv, tsv, xlsx, hea, edf or bdf files")
    confirmation = {"cutoff": http.call("GET", "/previews/cutoff")["sequence"]} if replace else {}
    analysis, jobs = Analysis(http, output), list[Job]()
    for recording in found["recordings"]:
        if len(jobs) >= _MOST_JOBS:
            _has_succeeded(jobs[-_MOST_JOBS], None)
        order = {
            "bucket": output.bucket,
            "path": output.child(recording["name"]).key,
            "inputs": recording["inputs"],
            "template": found["templates"][recording["template"]],
            **confirmation,
        }
        jobs.append(Job(http, http.call("POST", "/analyses", json=order)["job"], progress=False))
        analysis.jobs[recording["name"]] = jobs[-1]
    return analysis
