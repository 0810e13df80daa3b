"""Turns waiting calls into jobs, and follows each job on a thread of its own."""

import collections
import contextlib
import dataclasses
import threading
import time
from collections.abc import Iterable, Mapping
from typing import Any

from . import _calls, _packing
from ._call_job import CallJob, discard
from ._calls import Batch, Call, Function
from ._errors import MillraceError
from ._payloads import Store
from ._stored_map import StoredMap

_MAP_JOBS = 16
# Single calls have a job for each slot that calls have used so far. These further jobs find the other slots.
_SPARE_JOBS = 4
_MOST_JOBS = 256
# The server keeps the stored files of all running jobs in memory.
_GROUP_FILES = 60_000
# The calls that a run has left undone are divided among this many runs.
_SPLIT = 8


@dataclasses.dataclass(eq=False)
class Group:
    """The calls of one map, or else the submitted calls of one function. A map with `keep` outlives its calls."""

    function: Function
    queue: _packing.Queue
    batch: Batch | None = None
    stored: StoredMap | None = None
    keep: bool = False
    jobs: set[CallJob] = dataclasses.field(default_factory=set)
    ended: list[str] = dataclasses.field(default_factory=list)

    def is_sent(self) -> bool:
        return not self.queue.first() and all(job.id for job in self.jobs)


class Scheduler:
    """Thread-safe. A future's callbacks run when it is completed, so that never happens under the lock."""

    def __init__(self, store: Store, settings: Mapping[str, Any], echo_logs: bool = False) -> None:
        self._echo_logs = echo_logs
        self.store = store
        self.settings = settings
        # A run may last three times as long, and must stay within the time limit of one call.
        limit = settings["options"]["limits"].get("timeMillis", float("inf")) / 1000
        self._run_seconds = min(_packing.RUN_SECONDS, max(limit / 4, 0.001))
        self._changed = threading.Condition()
        self._groups: dict[object, Group] = {}
        self._timings = collections.defaultdict[Function, _packing.Timing](_packing.Timing)
        self._threads: dict[threading.Thread, Group] = {}
        self._slots: set[tuple[str, int]] = set()

    def submit(self, function: Function, call: Call) -> None:
        needed = [_calls.runner(), *call.payloads, *filter(None, [function.modules.archive])]
        self.store.hold(needed)

        def release(_: object) -> None:
            self.store.release(needed)
            needed.clear()

        call.future.add_done_callback(release)
        with self._changed:
            self._groups.setdefault(function, Group(function, _packing.Queue(self._timings[function]))).queue.add(
                [call]
            )
            self._dispatch()

    def map(
        self, function: Function, batch: Batch, stored: StoredMap, keep: bool, jobs: Iterable[CallJob] = ()
    ) -> None:
        """`jobs` are those that an earlier process has started."""
        for index, call in enumerate(batch.calls):
            call.mapped, call.order = True, index
        with self._changed:
            # A job stores its files only when all its runs have succeeded.
            queue = _packing.Queue(self._timings[function], shares_jobs="output" not in self.settings)
            group = Group(function, queue, batch, stored, keep)
            self._groups[stored] = group
            group.queue.add(call for call in batch.calls if not call.job)
            for job in jobs:
                self._begin(group, job)
            self._dispatch()

    def unfinished(self) -> list[Call]:
        """Without those of the maps that are kept. The waiting calls are first."""
        with self._changed:
            groups = [group for group in self._groups.values() if not group.keep]
            sent = [call for group in groups for job in group.jobs for call in job.calls()]
            return [call for group in groups for call in group.queue.calls] + sent

    def wait(self) -> None:
        """Returns when all jobs have ended. A map that is kept only has to be with the server."""
        with self._changed:
            self._changed.wait_for(lambda: all(group.keep and group.is_sent() for group in self._threads.values()))

    def _dispatch(self) -> None:
        """The caller has the lock."""
        slots = len(self._slots)
        singles = sum(len(group.jobs) for group in self._groups.values() if not group.stored)
        for key, group in list(self._groups.items()):
            while self._has_room(group, singles):
                if not (runs := group.queue.take(slots, self._run_seconds, time.monotonic(), not group.jobs)):
                    break
                self._begin(group, CallJob(self.store, runs))
                singles += not group.stored
            if not group.jobs and not group.queue.first():
                del self._groups[key]

    def _has_room(self, group: Group, singles: int) -> bool:
        wanted = min(len(self._slots) + _SPARE_JOBS, _MOST_JOBS)
        if sum(len(job.runs[0][0].files.files) for job in group.jobs) >= _GROUP_FILES:
            return False
        if not group.stored:
            return singles < wanted
        return len(group.jobs) < _MAP_JOBS or sum(len(job.runs) for job in group.jobs) < wanted

    def _begin(self, group: Group, job: CallJob) -> None:
        thread = threading.Thread(target=self._follow, args=(group, job), name="millrace-executor", daemon=group.keep)
        thread.start()
        group.jobs.add(job)
        self._threads[thread] = group

    def _follow(self, group: Group, job: CallJob) -> None:
        try:
            batch = group.batch or Batch.of(group.function.modules, list(job.calls()))
            self.store.hold(held := [] if group.stored else list(batch.shipped.values()))
            whole = self._run(group, job, batch)
            self.store.release(held)
            # What can't be removed now expires by itself.
            with contextlib.suppress(MillraceError):
                if job.id and not (group.stored and whole):
                    discard(self.store.http, job.id)
            with self._changed:
                self._requeue(group, job, job.calls())
                group.jobs.remove(job)
                group.ended += [job.id] if group.stored and job.id else []
                self._dispatch()
                last = not group.jobs
            with contextlib.suppress(MillraceError):
                if not group.stored:
                    self.store.sweep()
                elif last and not group.keep:
                    group.stored.remove(group.ended)
        finally:
            with self._changed:
                del self._threads[threading.current_thread()]
                self._changed.notify_all()

    def _run(self, group: Group, job: CallJob, batch: Batch) -> bool:
        """Returns whether all its runs have reported."""
        reported = 0
        try:
            if not job.id:
                with self._changed:
                    words = [str(self._run_seconds), *sorted(group.queue.timing.imports)]
                job.start(batch, self.settings, words, f"{group.stored.id}-" if group.stored else "")
            for run, report in job.reports(batch, self._look, self._echo_logs):
                if not isinstance(report, MillraceError):
                    self._deliver(group, job, run, report)
                    reported += 1
                elif len(run) == 1:
                    run[0].fail(report)
                else:
                    self._divide(run)
                self._end_at_failure(group, run)
        except BaseException as error:  # noqa: BLE001 - the futures get it
            for call in job.calls():
                if call.job is job:
                    call.fail(error)
            self._end_at_failure(group, job.calls())
        return reported == len(job.runs)

    def _look(self, slots: set[tuple[str, int]]) -> None:
        with self._changed:
            self._slots |= slots
            self._dispatch()
            self._changed.notify_all()

    def _deliver(self, group: Group, job: CallJob, run: list[Call], report: Any) -> None:
        if report["version"] != _calls._VERSION:
            where = "environment" if "environmentArchive" in self.settings["program"] else "worker"
            remedy = f"name an environment with python={_calls._VERSION}, like yours"
            raise MillraceError("PRECONDITION_FAILED", f"{where}: it has Python {report['version']}: {remedy}")
        undone, timing = run[len(report["outcomes"]) :], group.queue.timing
        with self._changed:
            timing.calls += len(report["outcomes"]) + report["stopped"]
            timing.seconds += report["seconds"]
            timing.imports |= report["imports"]
            # Smaller runs than the one that just fitted would spend most of their time starting Python.
            self._divide(undone, 1 if report["stopped"] else len(report["outcomes"]))
            if report["stopped"]:
                undone[0].most = 1
            self._requeue(group, job, undone)
        for call, outcome in zip(run, report["outcomes"], strict=False):
            call.complete(outcome, job.sandbox_notes + report["notes"], job.id)

    @staticmethod
    def _divide(calls: list[Call], min_size: int = 1) -> None:
        for call in calls:
            call.most = max(min_size, len(calls) // _SPLIT)

    @staticmethod
    def _requeue(group: Group, job: CallJob, calls: Iterable[Call]) -> None:
        for call in calls:
            if call.job is job and not call.future.done():
                call.job = None
                group.queue.add([call])

    @staticmethod
    def _end_at_failure(group: Group, calls: Iterable[Call]) -> None:
        """The results of a map end with its first exception, so no one could get those of the later calls."""
        for call in calls:
            if group.batch and call.future.done() and not call.future.cancelled() and call.future.exception():
                for later in group.batch.calls[call.order + 1 :]:
                    later.future.cancel()
                return
