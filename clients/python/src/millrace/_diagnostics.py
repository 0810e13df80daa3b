"""Collects what the caller should be told about one call. It runs on the worker, in the call's process."""

import contextlib
import io
import logging
import os
import pathlib
import re
import sys
import traceback
import warnings
from typing import Any, cast

_MAX_WARNINGS = 100
_FILE_EVENTS = {"open", "os.listdir", "os.scandir", "os.mkdir", "glob.glob", "pathlib.Path.glob", "pathlib.Path.rglob"}

STRING_ADVICE = (
    "A call can't open an mr:// string, because it has no network. Create a millrace.StoredPath(name) outside "
    "the function and pass it in: it arrives as a local path. To store files, pass output= to executor(), and "
    "write them to the working directory."
)
_PATH_ADVICE = (
    "the result of a call contains a path in the worker's sandbox, which no longer exists, so a lazy array that "
    "reads from it will fail or be empty: return loaded data, such as array[:], and path.name instead of a path"
)


def is_about_a_stored_name(text: str) -> bool:
    """Whether an error message suggests an attempt to open `mr://`, which pathlib shortens to `mr:/`."""
    return bool(re.search(r"\bmr:/|(?i:protocol|scheme|url type)\b.*\bmr\b|No module named 'millrace'", text))


def sandbox_advice(failure: str) -> "list[str]":
    """What to tell the caller about the traceback of a call that failed on a worker without namespaces."""
    causes = {
        r'socket\.py".*PermissionError|gaierror|multiprocessing/managers\.py".*EOFError': "blocks all sockets",
        r"Invalid cross-device link": "can't rename files across folders before Linux 5.19 (use shutil.move)",
    }
    return [
        f"a call may have failed because the restricted sandbox {cause}: see 'millrace doctor' on the worker"
        for pattern, cause in causes.items()
        if re.search(pattern, failure, re.DOTALL)
    ]


class Diagnostics(logging.Handler):
    """`notes` are Millrace's own warnings. `warnings` are those of the call, as the fields of `RemoteWarning`."""

    def __init__(self, given: bytes, scratch: str) -> None:
        """`given` is the pickled function and its arguments, without the large parts."""
        super().__init__(logging.WARNING)
        self.notes: dict[str, None] = {}
        self.warnings: dict[tuple[object, ...], None] = {}
        self._given = given
        self._scratch = os.fsencode(scratch)
        self._present = set(os.listdir(self._scratch))
        self._show = warnings.showwarning

    def install(self) -> None:
        warnings.showwarning = self._record
        logging.lastResort = cast(Any, self)
        if b"mr:" in self._given:
            sys.addaudithook(self._audit)

    def _audit(self, event: str, arguments: "tuple[Any, ...]") -> None:
        """`glob` and `os.walk` find nothing under an mr:// string, and raise no error."""
        if event in _FILE_EVENTS and str(arguments[0]).startswith("mr:/"):
            self.notes[STRING_ADVICE] = None

    def emit(self, record: logging.LogRecord) -> None:
        """Libraries such as tifffile report missing data through `logging`, which prints it in a local run."""
        try:
            print(self.format(record), file=sys.stderr)
            self._add(UserWarning(record.getMessage()), record.pathname, record.lineno, record.name)
        except Exception:  # noqa: BLE001 - logging never raises
            self.handleError(record)

    def _record(
        self, message: Any, category: Any, filename: str, lineno: int, file: Any = None, line: Any = None
    ) -> None:
        self._show(message, category, filename, lineno, file, line)
        frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()) if frame.f_code.co_filename == filename)
        module = next((frame.f_globals.get("__name__") for frame in frames), None)
        self._add(message if isinstance(message, Warning) else UserWarning(message), filename, lineno, str(module))

    def _add(self, warning: Warning, filename: str, lineno: int, module: str) -> None:
        import cloudpickle

        if len(self.warnings) >= _MAX_WARNINGS:
            self.notes[f"a call gave more than {_MAX_WARNINGS} warnings: 'millrace logs' has the others"] = None
            return
        pickled = b""
        with contextlib.suppress(Exception):
            pickled = cloudpickle.dumps(warning)
        base = next(
            kind for kind in type(warning).__mro__ if kind.__module__ == "builtins" and issubclass(kind, Warning)
        )
        self.warnings[pickled, base, str(warning), filename, lineno, module] = None

    def pickle_result(self, result: object, stored: "list[str]", keeps_files: bool) -> bytes:
        """Adds a note if the result has a path that starts with one of `stored`, or that of a temporary file.

        With `keeps_files`, a relative path stays meaningful: it is the name of a file in the output folder.
        """
        import cloudpickle

        paths: list[bytes] = []

        class Pickler(cloudpickle.Pickler):  # type: ignore[misc]
            def reducer_override(self, value: Any) -> Any:
                # A path is pickled as its components, so a search of the pickle would miss it.
                if isinstance(value, pathlib.PurePath):
                    lost = os.path.lexists(value) and not keeps_files
                    paths.append(os.fsencode(os.path.abspath(value) if lost else value))
                return super().reducer_override(value)

        file = io.BytesIO()
        Pickler(file).dump(result)
        pickled = file.getvalue()
        # `tempfile` may have removed its files already. A name that the call was given may be one of the caller's.
        created = set(os.listdir(self._scratch)) - self._present
        names = [rb"tmp\w{8}", rb"\.tmp/", b"out/", *(re.escape(name) for name in created)]
        temporary = re.compile(re.escape(self._scratch) + b"/(" + b"|".join(names) + b")")
        for text in pickled, b"\0".join(paths):
            found = (it for it in temporary.finditer(text) if os.path.lexists(it[0]) or it[1] not in self._given)
            if any(found) or any(os.fsencode(prefix) in text for prefix in stored):
                self.notes[_PATH_ADVICE] = None
        return pickled
