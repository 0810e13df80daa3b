"""Decides which waiting calls share a run, and which runs share a job. It does no I/O."""

import dataclasses
import heapq
import math
from collections.abc import Iterable

from ._calls import Call
from ._stored_files import MAX_FILES

# The first calls of a map run alone. The others wait for their duration, but whenever that has not come within
# this time, twice as many follow alone.
TRIAL_CALLS = 4
TRIAL_SECONDS = 5.0
# A worker without FUSE first copies the files, and each further job would start another copy.
_TRIAL_SECONDS_PER_FILE = 0.005
# Calls are packed into runs of about this length, beside which the start of Python costs little.
RUN_SECONDS = 2.0
# Calls are spread over idle slots only in runs that last at least as long as the start of Python.
_MIN_RUN_SECONDS = 0.1

_RUN_BYTES = 4 << 20
# A server lists the first 2,000 attempts of a job, and ships 256 files with it.
_JOB_RUNS = 1000
_JOB_PAYLOADS = 200
# Every task lists the `--with` files of its whole job, and a worker without FUSE copies them all.
_JOB_FILES = 1000
_JOB_TREE_BYTES = 4 << 30
# Each worker fetches all payloads of a job.
_JOB_BYTES = 256 << 20


@dataclasses.dataclass
class Timing:
    """What the calls of one function took, and the imports that a run can make once for all."""

    calls: int = 0
    seconds: float = 0
    imports: set[str] = dataclasses.field(default_factory=set)


class _Load:
    """What a job has to bring to its workers."""

    def __init__(self, first: Call) -> None:
        self._has_inputs = bool(first.files.input)
        self._payloads = {one.digest for one in first.payloads}
        self._further_bytes = 0
        self._sets = {first.files}
        self._versions = {name: version for name, version, _ in first.files.shared}
        self._max_files = _JOB_FILES
        if len(self._versions) > _JOB_FILES:
            self._max_files = min(len(self._versions) + _JOB_FILES, MAX_FILES)
        self._tree_bytes = 0

    def add(self, call: Call) -> bool:
        """Returns whether the call fits."""
        self._further_bytes += sum(len(one.content or b"") for one in call.payloads if one.digest not in self._payloads)
        self._payloads.update(one.digest for one in call.payloads)
        files = () if call.files in self._sets else call.files.shared
        self._sets.add(call.files)
        if call.files.is_tree:
            self._tree_bytes += sum(size for name, _, size in files if name not in self._versions)
        return (
            all(self._versions.setdefault(name, version) == version for name, version, _ in files)
            and bool(call.files.input) == self._has_inputs
            and len(self._payloads) <= _JOB_PAYLOADS
            and len(self._versions) <= self._max_files
            and self._further_bytes <= _JOB_BYTES
            and self._tree_bytes <= _JOB_TREE_BYTES
        )


class Queue:
    """The waiting calls of one map or one function, oldest first. Not thread-safe."""

    def __init__(self, timing: Timing, shares_jobs: bool = False) -> None:
        """Without `shares_jobs`, every run gets its own job, so that it can finish or be cancelled separately."""
        self._shares_jobs = shares_jobs
        self.timing = timing
        self.calls: list[Call] = []
        self._trial_end = 0.0
        self._trial_calls = TRIAL_CALLS

    def add(self, calls: Iterable[Call]) -> None:
        for call in calls:
            heapq.heappush(self.calls, call)

    def first(self) -> Call | None:
        while self.calls and self.calls[0].future.done():
            heapq.heappop(self.calls)
        return self.calls[0] if self.calls else None

    def take(self, slots: int, seconds: float, now: float, idle: bool) -> list[list[Call]]:
        """Removes the runs of one job."""
        if not (first := self.first()):
            return []
        size, room = 1, _JOB_RUNS if self._shares_jobs else 1
        if self.timing.calls:
            total_seconds = len(self.calls) * self.timing.seconds / self.timing.calls
            spread = min(max(slots, TRIAL_CALLS), math.ceil(total_seconds / _MIN_RUN_SECONDS))
            size = math.ceil(len(self.calls) / max(math.ceil(total_seconds / seconds), spread, 1))
        elif self._shares_jobs and any(call.files == first.files for call in self.calls[1:3]):
            if now < self._trial_end and not idle:
                return []
            room = min(room, max(slots, self._trial_calls))
            self._trial_end = now + TRIAL_SECONDS + _TRIAL_SECONDS_PER_FILE * len(first.files.shared)
            self._trial_calls = 2 * room
        runs, load, run_bytes = [[heapq.heappop(self.calls)]], _Load(first), len(first.record)
        while (call := self.first()) and load.add(call):
            run = runs[-1]
            if not (
                len(run) < min(size, run[0].most, call.most) and run_bytes < _RUN_BYTES and _follows(call, run[-1])
            ):
                if len(runs) == room:
                    break
                runs.append([])
                run_bytes = 0
            runs[-1].append(heapq.heappop(self.calls))
            run_bytes += len(call.record)
        return runs


def _follows(call: Call, last: Call) -> bool:
    """A run has one set of files, and is one range of its batch."""
    return call.files == last.files and (not call.mapped or call.order == last.order + 1)
