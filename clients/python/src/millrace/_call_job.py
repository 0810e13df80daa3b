"""One job of an executor. Each of its tasks is a run of Python that makes some calls."""

import contextlib
import functools
import pickle
import re
import shlex
import time
import uuid
from collections.abc import Callable, Generator, Iterator, Mapping
from typing import Any

from . import _calls, _files
from ._calls import Batch, Call
from ._errors import MillraceError, in_python_terms, tolerating
from ._http import Http, patiently
from ._jobs import ENDED
from ._logs import CallLogs, excerpt
from ._names import Name
from ._payloads import GONE, SESSIONS, Store
from ._runner import FRAME, MARK
from ._stored_files import reference, with_field

# The longest time until a cancelled call is stopped, and the shortest between two looks at a job of many runs.
_POLL_MILLIS = 1000
_PAUSE_SECONDS = 0.1
# The other notes of a job that stores no files concern the runner, and not its calls.
_NOTE_ABOUT_RESULTS = "the image's entry point"
# A task is set aside when its program has failed this often.
_TRIES = 2
# The clocks of a gateway and of a master may differ.
_CLOCK_MILLIS = 3_600_000


def tagged(http: Http, tag: str, since: _files.Entry) -> Iterator[Any]:
    """The jobs whose tag begins like this, newest first. They are younger than a file."""
    before, oldest = None, since.stored.timestamp() * 1000 - _CLOCK_MILLIS if since.stored else 0
    while jobs := [one["job"] for one in http.call("GET", "/jobs", {"limit": 100, "before": before})["jobs"]]:
        folder = Name.parse(since.name).key.partition("/")[0]
        for job in jobs:
            # An administrator also sees the jobs of others, who can write any tag but can't ship from this folder.
            shipped = (file["content"] for file in job["program"].get("shipped", ()))
            folders = {(file["bucket"], file["key"].partition("/")[0]) for file in shipped}
            if folders == {(SESSIONS.bucket, folder)} and f" # {tag}" in job["program"]["command"]:
                yield job
        if jobs[-1]["createdMillis"] < oldest:
            return
        before = jobs[-1]["id"]


def stored_report(http: Http, job: Any) -> _files.Entry | None:
    """The file with the job's outcomes, once it has ended. Raises one of `GONE` if the file doesn't exist."""
    if "output" in job:
        return _files.stat(http, Name(job["outputBucket"], job["outputKey"]), job["output"])
    if _stores_files(job) and job["state"] in ENDED:
        return _files.stat(http, Name(".results", job["id"]))
    return None


def _stores_files(job: Any) -> bool:
    return "callGroup" in job["program"]


def discard(http: Http, job_id: str) -> None:
    """Stops a job, and removes its report. Files that its calls have stored are kept."""
    with tolerating(*GONE):
        job = http.call("GET", f"/jobs/{job_id}")["job"]
        if job["state"] not in ENDED:
            job = http.call("DELETE", f"/jobs/{job_id}", repeatable=True)["job"]
        if report := stored_report(http, job):
            _files.destroy(http, report)


class CallJob:
    """Used by one thread. It waits for a server that is away, as long as one of its calls is wanted."""

    def __init__(self, store: Store, runs: list[list[Call]], job_id: str = "") -> None:
        self._store = store
        self._http = store.http
        self.runs = runs
        self.id = job_id
        self.sandbox_notes: list[str] = []
        self._posted = False
        self._attempts: dict[int, Any] = {}
        self._frames: Generator[tuple[int, Any], None, None] | None = None
        self._offset = 0
        self._resumed = False
        for call in self.calls():
            call.assign(self)

    def calls(self) -> Iterator[Call]:
        return (call for run in self.runs for call in run)

    def is_wanted(self) -> bool:
        return any(not call.future.done() for call in self.calls())

    def start(self, batch: Batch, settings: Mapping[str, Any], words: list[str], tag: str) -> None:
        """`words` are the last arguments of the runner."""
        tag += uuid.uuid4().hex[:12]
        command = f'python3 "$MILLRACE_PROGRAM"/runner {shlex.join([_calls._VERSION, "calls", *words])} # {tag}'

        def attempt(check: bool) -> str:
            request = self._request(batch, settings, command, check)
            if self._posted:  # The idempotency key applies only if the body and the token are unchanged.
                since = self._store.write(batch.shipped["calls"].digest, None)
                for job in tagged(self._http, tag, since):
                    return str(job["id"])
            self._posted = True
            accepted = self._http.call("POST", "/jobs", json=request, headers={"Idempotency-Key": tag})
            if accepted["job"]["options"].get("sandboxLevel") == "none":
                self.sandbox_notes = accepted["notes"]
            return str(accepted["job"]["id"])

        with tolerating(*GONE):
            self.id = patiently(lambda: attempt(False), self.is_wanted)
        self.id = self.id or patiently(lambda: attempt(True), self.is_wanted)

    def _request(self, batch: Batch, settings: Mapping[str, Any], command: str, check: bool) -> dict[str, object]:
        shipped = {**batch.shipped, **{one.digest: one for call in self.calls() for one in call.payloads}}
        program = {
            **settings["program"],
            "command": command,
            "cut": {"unit": "whole"},
            "shipped": [{"name": name, "content": self._store.reference(one, check)} for name, one in shipped.items()],
            "with": with_field({run[0].files for run in self.runs}),
        }
        request = {"program": program, "options": settings["options"], "reuse": "APART", **settings.get("output", {})}
        ranges = [f"{batch.positions[run[0]]}+{len(run)}" for run in self.runs]
        inputs = [file for run in self.runs if (file := run[0].files.input)]
        if not inputs:
            return request | {"rows": [{"calls": one} for one in ranges]}
        labels = [f"calls={one}/{file[0]}" for one, file in zip(ranges, inputs, strict=True)]
        return request | {"program": program | {"asFile": True}, "inputs": [*map(reference, inputs)], "labels": labels}

    def reports(
        self, batch: Batch, look: Callable[[set[tuple[str, int]]], None], echo_logs: bool
    ) -> Iterator[tuple[list[Call], Any]]:
        """Each run with its report, in order. A run that has failed comes with its error, and is the last.

        `look` gets the nodes and slots that the job has used, at least once a second.
        """
        labels = [run[0].label + (f" and {len(run) - 1} more" if run[1:] else "") for run in self.runs]
        logs = CallLogs(self._http, self.id, labels)
        for task, run in enumerate(self.runs):
            for call in run:
                call.future._log = logs, str(task)
        with logs.echoed() if echo_logs else contextlib.nullcontext():
            yield from self._reports(batch, look)

    def _reports(self, batch: Batch, look: Callable[[set[tuple[str, int]]], None]) -> Iterator[tuple[list[Call], Any]]:
        done, query = 0, dict[str, int]()
        try:
            while done == len(self.runs) or self.is_wanted():
                status = self._get("", query)
                job, query = status["job"], {"revision": status["revision"], "wait": _POLL_MILLIS}
                if not self._slots():
                    self._tasks()
                look(self._slots())
                if job["state"] == "CANCELLED":
                    raise MillraceError("CANCELLED", job.get("failure", f"job {self.id}: it was cancelled"))
                if job["state"] == "FAILED":
                    yield from self._failed(job, done)
                    return
                ended = job["state"] == "SUCCEEDED"
                if ended and _stores_files(job):
                    report = patiently(self._read_stored_report, self.is_wanted)
                    yield self.runs[0], _with_notes(report, status.get("notes", []))
                    return
                news = not ended and len(self.runs) > 1 and (status["piecesDone"] > done or status["piecesFailed"])
                finished, faults = self._tasks() if news else (set(), [])
                with contextlib.nullcontext() if ended else tolerating("JOB_FAILED"):  # the next look says why
                    # The last run waits for the end of the job, which brings the notes.
                    while done < len(self.runs) and (ended or (done in finished and done < len(self.runs) - 1)):
                        read = functools.partial(self._report, batch.positions[self.runs[done][0]])
                        notes = status.get("notes", []) if done == len(self.runs) - 1 else []
                        about_result = [note for note in notes if note.startswith(_NOTE_ABOUT_RESULTS)]
                        yield self.runs[done], _with_notes(patiently(read, self.is_wanted), about_result)
                        done += 1
                own = [attempt["detail"] for attempt in faults if attempt["task"] == str(done)]
                if len(own) >= _TRIES and status["piecesFailed"]:
                    yield self.runs[done], _failure(own[-1], _log(job, done))
                    return
                if ended:
                    return
                time.sleep(_PAUSE_SECONDS if news else 0)
        finally:
            if self._frames:
                self._frames.close()

    def _slots(self) -> set[tuple[str, int]]:
        return {(one["node"], one["slot"]) for one in self._attempts.values() if one["slot"]}

    def _get(self, route: str, query: Mapping[str, int]) -> Any:
        return patiently(functools.partial(self._http.call, "GET", f"/jobs/{self.id}{route}", query), self.is_wanted)

    def _failed(self, job: Any, done: int) -> Iterator[tuple[list[Call], MillraceError]]:
        own = {one["task"]: one["message"] for one in job["failures"] if one["kind"] != "lost" and one["task"] >= done}
        finished = self._tasks()[0] if own else set()
        if not own.keys() - finished and _stores_files(job):
            own, finished = {0: job["failure"]}, set()  # One call's files may have been refused.
        if not own.keys() - finished:
            raise _failure(job["failure"])
        first = min(own.keys() - finished)
        yield self.runs[first], _failure(own[first], _log(job, first))

    def _tasks(self) -> tuple[set[int], list[Any]]:
        """The tasks that have finished, and the attempts whose program has failed."""
        running = (index for index, attempt in self._attempts.items() if attempt["outcome"] in ("RUNNING", "ABANDONED"))
        page: Any = {"next": min(running, default=len(self._attempts))}
        while "next" in page:
            page = self._get("/pieces", {"from": page["next"]})
            self._attempts |= {attempt["index"]: attempt for attempt in page["attempts"]}
        finished = {int(one["task"]) for one in self._attempts.values() if one["outcome"] == "FINISHED"}
        return finished, [one for one in self._attempts.values() if one["outcome"] in ("FAILED", "LIMIT")]

    def _read_stored_report(self) -> Any:
        with _files.Reader(self._http, _files.stat(self._http, Name(".results", self.id))) as file:
            return pickle.loads(file.readall())

    def _report(self, position: int) -> Any:
        self._frames = self._frames or self._read_frames()
        try:
            for found, report in self._frames:
                if found == position:
                    return report
        except BaseException:
            self._frames = None
            raise
        # A piece that was lost and computed again has another length.
        resumed, self._frames, self._offset = self._resumed, None, 0
        if not resumed:
            raise MillraceError(
                "JOB_FAILED", f"job {self.id}: its output is not valid: let python3 print nothing itself"
            )
        return self._report(position)

    def _read_frames(self) -> Generator[tuple[int, Any], None, None]:
        self._resumed, buffer = self._offset > 0, bytearray()
        with self._http.stream("GET", f"/jobs/{self.id}/output", {"offset": self._offset}) as response:
            for block in response.iter_bytes():
                buffer += block
                while len(buffer) >= FRAME.size:
                    mark, position, length = FRAME.unpack_from(buffer)
                    if mark != MARK:
                        return
                    if len(buffer) < FRAME.size + length:
                        break
                    report = pickle.loads(buffer[FRAME.size : FRAME.size + length])
                    del buffer[: FRAME.size + length]
                    self._offset += FRAME.size + length
                    yield position, report


def _with_notes(report: Any, notes: list[str]) -> Any:
    """Adds the job's notes to the last call's warnings. Only that call can have left processes or files behind."""
    for note in notes if report.get("outcomes") else ():
        note = note.replace("end the command with 'wait'", "wait for them before the call returns")
        report["outcomes"][-1] += (in_python_terms(note.replace("the command", "a call")),)
    return report


def _log(job: Any, task: int) -> str:
    return next((one["log"] for one in job["failures"] if one["task"] == task), "")


def _failure(message: str, log: str = "") -> MillraceError:
    message = re.sub(r"program over 'calls=.*?': ", "call: ", message)
    return MillraceError("JOB_FAILED", in_python_terms(message) + excerpt(log))
