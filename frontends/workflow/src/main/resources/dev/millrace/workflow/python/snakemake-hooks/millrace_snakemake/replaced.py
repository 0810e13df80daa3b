"""Makes Snakemake notice an input or a script that was replaced by an older file.

Snakemake repeats a job if an input is newer than its output, but `millrace put`, `mv` and `restore` keep a file's own
time. Each run therefore records the time and size of its sources. A source that differs from its record counts as
modified at the moment when a run first saw that.
"""

from __future__ import annotations

import contextlib
import json
import os
import stat
import time
from pathlib import Path
from typing import Any

from . import job, module, once, wrap

RECORDS = Path(".snakemake/millrace-sources.json")

# For each source, its time in whole seconds, its size, and when a change was last noticed, or 0.
records: dict[str, list[float]] = {}

examined: set[str] = set()

# Maps the time of a replaced script, which Snakemake compares with the outputs, to when the change was noticed.
script_times: dict[float, float] = {}


@once
def watch() -> None:
    @wrap(module("dag").DAG, "update_needrun")
    def update(original: Any, dag: Any, *arguments: Any, **options: Any) -> Any:
        examine(list(dag.jobs))
        return original(dag, *arguments, **options)

    @wrap(module("io")._IOFile, "is_newer")
    def is_newer(original: Any, file: Any, than: float) -> Any:
        noticed = records.get(str(file), [0])[-1]
        than = float("-inf") if noticed > than else script_times.get(than, than)
        return original(file, than)


def examine(jobs: list[Any]) -> None:
    if not examined:
        with contextlib.suppress(OSError, ValueError):
            records.update(json.loads(RECORDS.read_text()))
    before = dict(records)
    outputs = {str(file) for one in jobs for file in one.output}
    for output in outputs:
        records.pop(output, None)
    for source in {str(file) for one in jobs for file in one.input} - outputs - examined:
        compare(source)
    for rule in {one.rule for one in jobs if one.rule.script or one.rule.notebook}:
        script = os.path.relpath(os.path.join(str(rule.basedir), str(rule.script or rule.notebook)))
        if script not in examined and compare(script):
            script_times[os.lstat(script).st_mtime] = records[script][-1]
    if records != before:
        # A dry run also works in a folder that the user can't change.
        with contextlib.suppress(OSError):
            RECORDS.write_text(json.dumps(records))


def compare(source: str) -> bool:
    """Updates a source's record, and returns whether it has been replaced by a file with an earlier time."""
    examined.add(source)
    try:
        facts = os.stat(source)
    except (OSError, ValueError):
        return False
    if not stat.S_ISREG(facts.st_mode):
        return False
    state = [int(facts.st_mtime), facts.st_size]
    if records.get(source, [])[:2] != state and job.is_in_mount(source):
        records[source] = [*state, time.time() if source in records else 0]
    return source in records and records[source][-1] > facts.st_mtime
