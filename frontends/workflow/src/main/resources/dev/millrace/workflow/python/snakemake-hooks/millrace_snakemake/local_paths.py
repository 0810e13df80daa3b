"""Finds the files of this PC that a job depends on without declaring them as inputs.

A step doesn't have those files. A command that lists a missing folder, or writes into the step's temporary space,
would still succeed, so `step.py` refuses such a job, and it runs on the PC instead.
"""

from __future__ import annotations

import contextlib
import glob
import os
import re
import sys
from pathlib import Path
from typing import Any

from . import once, software, wrap

# An absolute path in a command, up to its first wildcard or variable. Group 1 is the home folder.
PATH = re.compile(r"(?<![\w./:})*~])(~|\$HOME|\$\{HOME\})?(/[\w.+@%/-]+)")

# Whether a Snakefile has listed a folder of this PC, or has found a file on it.
probed: list[bool] = []


def is_local(path: str) -> bool:
    return not software.is_system(path) and not software.is_inside(path, os.environ["MILLRACE_SNAKEMAKE_MOUNT"])


@once
def record_probes() -> None:
    def note(path: Any) -> None:
        if not probed and isinstance(path, (str, os.PathLike)) and is_called_by_snakefile():
            with contextlib.suppress(TypeError):
                if is_local(os.path.realpath(path)):
                    probed.append(True)

    def test(original: Any, path: Any, **options: Any) -> Any:
        found = original(path, **options)
        if found:
            note(path)
        return found

    def note_listing(event: str, arguments: tuple[Any, ...]) -> None:
        if event in ("os.listdir", "os.scandir"):
            note(arguments[0])

    for name in ("exists", "isfile", "isdir"):
        wrap(os.path, name)(test)
    for name in ("exists", "is_file", "is_dir"):
        wrap(Path, name)(test)
    if hasattr(sys, "addaudithook"):
        sys.addaudithook(note_listing)


def is_called_by_snakefile() -> bool:
    """Whether a Snakefile's own code is running, perhaps in a library. Imports and Snakemake's work don't count."""
    frame: Any = sys._getframe()
    while frame:
        code = frame.f_code
        if code.co_filename.startswith("<frozen importlib"):
            return False
        if code.co_filename.startswith(sys.modules["snakemake"].__path__[0] + "/"):
            if code.co_name != "glob_wildcards":
                return False
        elif "workflow" in frame.f_globals and "checkpoints" in frame.f_globals:
            return True
        frame = frame.f_back
    return False


def mentioned(text: str) -> list[str]:
    """The paths of this PC in a job's command or parameters. A path may be the prefix of several files' names."""
    home = os.path.expanduser("~")
    paths = {os.path.normpath(home + path if in_home else path) for in_home, path in PATH.findall(text)}
    # A single name between slashes is more likely a pattern for sed or awk.
    return sorted(path for path in paths if path.count("/") > 1 and is_local(path) and is_in_use(path, home))


def is_in_use(path: str, home: str) -> bool:
    """Whether a command can read something at a path, or can create something there that the user would look for."""
    if re.match("(/var)?/tmp(/|$)", path) and not software.is_inside(path, home):
        return os.path.isfile(path) or any(glob.iglob(glob.escape(path) + "/*"))
    parent = next(str(folder) for folder in Path(path).parents if os.path.lexists(folder))
    is_writable = parent != "/" and "/." not in path and os.access(parent, os.W_OK)
    return is_writable or any(glob.iglob(glob.escape(path) + "*"))
