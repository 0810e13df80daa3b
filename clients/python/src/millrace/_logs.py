"""What the tasks of a job write to standard error."""

import contextlib
import dataclasses
import json
import re
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import _http
from ._errors import MillraceError, warn

_LAST_LINES = 10
_LINE_CHARACTERS = 1000
# Control characters other than tabs, and those that change the direction of writing.
_UNSAFE = re.compile(r"[\x00-\x08\x0a-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]")


def _printable(text: str) -> str:
    return _UNSAFE.sub(lambda found: ascii(found[0])[1:-1], text)


@dataclasses.dataclass(frozen=True)
class LogLine:
    """One line of a task's log. Printing it shows the input and the text, with control characters escaped.

    `skipped_bytes` is how much output before this line was dropped before it could be read.
    """

    task: str
    attempt: int
    input: str
    text: str
    skipped_bytes: int = 0

    def __str__(self) -> str:
        source = (self.input or f"task {self.task}") + (f", attempt {self.attempt}" if self.attempt > 1 else "")
        gap = f"({self.skipped_bytes} bytes of output skipped) " if self.skipped_bytes else ""
        return _printable(f"[{source}] {gap}{self.text}")


def read(
    http: _http.Http, job_id: str, follow: bool, task: str | None = None, wanted: Callable[[], bool] = lambda: True
) -> Iterator[LogLine]:
    """Reconnects after an outage without repeating lines. Once `wanted` is false, it reads what is left and stops."""
    delivered: dict[tuple[str, int], int] = {}
    pauses = iter(_http.PAUSES_SECONDS)
    while True:
        follow, earlier = follow and wanted(), dict(delivered)
        try:
            for line in _stream(http, job_id, follow, task):
                if line is None:
                    pauses = iter(_http.PAUSES_SECONDS)
                    if not wanted():
                        break
                elif line["offset"] > earlier.get(key := (line["task"], line["attempt"]), -1):
                    delivered[key] = line["offset"]
                    yield LogLine(*key, line["input"], line["text"], line["skippedBytes"])
            else:
                return
        except MillraceError as error:
            if error.code != "UNAVAILABLE" or (pause := next(pauses, None)) is None:
                raise
            time.sleep(pause)


def _stream(http: _http.Http, job_id: str, follow: bool, task: str | None) -> Iterator[Any]:
    """Yields None for a keep-alive. It avoids `iter_lines`, which also splits at Unicode line separators."""
    with http.stream("GET", f"/jobs/{job_id}/logs", {"follow": str(follow).lower(), "task": task}) as response:
        rest = b""
        for block in response.iter_bytes():
            *lines, rest = (rest + block).split(b"\n")
            yield from (json.loads(line) if line else None for line in lines)


def excerpt(log: str) -> str:
    """The last lines of a failed task's log, to append to its error message."""
    lines = [f"\n  {_printable(line[:_LINE_CHARACTERS])}" for line in log.rstrip().splitlines()[-_LAST_LINES:]]
    return "\nLast lines of standard error:" + "".join(lines) if lines else ""


@dataclasses.dataclass(frozen=True)
class CallLogs:
    """The log of an executor's job. `labels` describes the calls of each task."""

    http: _http.Http
    job_id: str
    labels: list[str]

    def lines(self, follow: bool, wanted: Callable[[], bool], task: str | None = None) -> Iterator[LogLine]:
        for line in read(self.http, self.job_id, follow, task, wanted):
            yield dataclasses.replace(line, input=self.labels[int(line.task)])

    @contextlib.contextmanager
    def echoed(self) -> Iterator[None]:
        """Copies the log to standard error while the block runs."""
        ended = threading.Event()

        def copy() -> None:
            try:
                for line in self.lines(True, lambda: not ended.is_set()):
                    sys.stderr.write(f"{line}\n")
            except MillraceError as error:
                warn(f"the log of job {self.job_id} is incomplete: {error}")

        thread = threading.Thread(target=copy, name="millrace-log", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
