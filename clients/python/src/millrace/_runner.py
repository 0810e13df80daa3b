"""The program of an executor's job: `python3 ARCHIVE VERSION BATCH SECONDS MODULE...`.

It makes the calls of one run, each in a process of its own, and writes one frame with their outcomes. A run
leaves calls undone rather than let them wait for each other for more than SECONDS. It runs only in a sandbox,
and must start under any Python 3, to say that the versions differ.
"""

import builtins
import contextlib
import gc
import hashlib
import importlib
import io
import os
import pickle
import random
import select
import signal
import struct
import sys
import time
import traceback
import warnings
from collections.abc import Iterator
from typing import Any, BinaryIO, NoReturn

from ._diagnostics import STRING_ADVICE, Diagnostics, is_about_a_stored_name, sandbox_advice
from ._exit import CallExit
from ._outputs import Outputs
from ._variables import Changes

# A mark, the position of the run's first call in its batch, and the length of what follows.
FRAME = struct.Struct("!4sQQ")
MARK = b"\x89run"
ROOT_VARIABLE = "MILLRACE_CALL_FILES"

_PROGRAM = os.environ.get("MILLRACE_PROGRAM", "") + "/"
_SCRATCH = os.environ.get("TMPDIR", "")
# Without namespaces, /dev/shm and /proc are those of the whole machine, and a run must leave them alone.
_HAS_NAMESPACES = _PROGRAM == "/program/"
_WRITABLE = (_SCRATCH, "/dev/shm") if _HAS_NAMESPACES else (_SCRATCH,)
_RESULT_BYTES = 32 << 20
# A run imports these once for all its calls. Another module may draw a random seed or start threads when it is
# imported, so each call imports it again.
_SHARED = {"numpy", "pandas", "pyarrow", "scipy", "sklearn", "skimage", "statsmodels", "matplotlib", "xarray", "PIL"}


def source_digest(file: object) -> str:
    """Empty for a module without a source file."""
    if not (isinstance(file, str) and file.endswith(".py") and os.path.isfile(file)):
        return ""
    with open(file, "rb") as source:
        return hashlib.sha256(source.read().replace(b"\r\n", b"\n")).hexdigest()


def _differences(expected: "dict[str, tuple[str, str]]") -> "dict[str, str]":
    """One sentence for each package that is not the caller's."""
    found: dict[str, str] = {}
    for name in sorted(expected.keys() & sys.modules.keys()):
        version, digest = expected[name]
        fields, package = vars(sys.modules[name]), name.partition(".")[0]
        if version and str(fields.get("__version__")) != version:
            why = f"you have version {version}, and the workers have {fields.get('__version__')}"
            found.setdefault(package, f"module {name}: {why}: add the environment again with your version")
        elif digest and source_digest(fields.get("__file__")) not in ("", digest):
            remedy = "add the environment again, or put the module into the working folder"
            found.setdefault(package, f"module {name}: the workers ran a copy that differs from yours: {remedy}")
    return found


class _Imports:
    """Notes the imports that later runs can share, so that their time does not count as the call's."""

    def __init__(self, changes: Changes) -> None:
        self._changes = changes
        self._depth = 0
        self.names: list[str] = []
        self.seconds = 0.0
        self._plain = builtins.__import__

    @contextlib.contextmanager
    def loading(self) -> "Iterator[None]":
        """Compares module variables after the outermost import, because modules may set each other's."""
        self._depth += 1
        try:
            yield
            if self._depth == 1:
                self._changes.check()
        finally:
            self._depth -= 1

    def __call__(self, name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
        # An import statement inside a function runs often, and usually has nothing to load.
        module = None if level else sys.modules.get(name)
        if module and all(one in getattr(module, "__dict__", ()) for one in fromlist or ()):
            return self._plain(name, globals, locals, fromlist, level)
        with self.loading():
            return self._import(name, globals, locals, fromlist, level)

    def _import(self, name: str, globals: Any, locals: Any, fromlist: Any, level: int) -> Any:
        package = name.partition(".")[0]
        if level or not (package in _SHARED or package in sys.stdlib_module_names):
            return self._plain(name, globals, locals, fromlist, level)
        start, count = time.monotonic(), len(sys.modules)
        builtins.__import__ = self._plain
        try:
            return self._plain(name, globals, locals, fromlist, level)
        finally:
            builtins.__import__ = self
            if len(sys.modules) > count:
                self.seconds += time.monotonic() - start
                self.names += sys.modules.keys() & {name, *(f"{name}.{one}" for one in fromlist or ())}


def _load(parts: "list[bytes | str]") -> Any:
    joined = io.BytesIO()
    for part in parts:
        if isinstance(part, str):
            with open(_PROGRAM + part, "rb") as file:
                part = file.read()
        joined.write(part)
    joined.seek(0)
    return pickle.load(joined)


def _seed() -> None:
    random.seed()
    if "numpy.random" in sys.modules:
        sys.modules["numpy.random"].seed()


def _attempt(
    function: Any, arguments: Any, imports: _Imports, stored: "list[str]", ending: "CallExit | None"
) -> "tuple[Any, ...]":
    """How the call ended, its pickled value or exception, a text, and then its warnings.

    `ending` is given if the call's files are stored.
    """
    import cloudpickle

    diagnostics = Diagnostics(b"".join(part for part in function + arguments if isinstance(part, bytes)), _SCRATCH)
    diagnostics.install()
    try:
        _seed()
        with imports.loading():
            function, (positional, keywords) = _load(function), _load(arguments)
        _seed()  # a module may have set a seed when it was imported
        outcome = "returned", diagnostics.pickle_result(function(*positional, **keywords), stored, bool(ending)), ""
        if ending:
            ending.run()
            diagnostics.notes |= dict.fromkeys(ending.notes)
    except SystemExit as error:
        outcome = "ended", b"", f"exit({error.code!r})"
    except BaseException as error:  # noqa: BLE001 - the caller gets it
        outcome = "raised", b"", traceback.format_exc()
        with contextlib.suppress(Exception):  # otherwise the traceback stands for it
            outcome = "raised", cloudpickle.dumps(error), outcome[2]
        if is_about_a_stored_name(outcome[2]):  # the exception gets the advice
            diagnostics.notes.pop(STRING_ADVICE, None)
        if not _HAS_NAMESPACES:
            diagnostics.notes |= dict.fromkeys(sandbox_advice(outcome[2]))
    return (*outcome, *diagnostics.notes, *diagnostics.warnings)


def _child(pipe: int, header: Any, call: Any, stored: "list[str]", outputs: Outputs) -> NoReturn:
    ending = CallExit(outputs.folder, header["local"]) if outputs.are_stored else None
    try:
        if _HAS_NAMESPACES:
            os.setsid()
        elif ending:  # The worker finds the processes of a run by their session, so only the group may change.
            os.setpgid(0, 0)
        os.chdir(outputs.folder)
        os.environ["PWD"] = outputs.folder
        own, changes = os.getpid(), Changes(header["variables"], header["own"])
        builtins.__import__ = imports = _Imports(changes)
        outcome = _attempt(header["functions"][call[0]], call[1], imports, stored, ending)
        changes.check()
        for stream in sys.stdout, sys.stderr:
            with contextlib.suppress(Exception):
                stream.flush()
        if os.getpid() == own:
            differences = _differences(header["expected"])
            # Another version of a package has other variables too.
            notes = [note for name, note in changes.notes.items() if note and name.split(".")[0] not in differences]
            checked = {*changes.notes, *(header["expected"].keys() & sys.modules.keys())}
            sent = outcome, imports.names, imports.seconds, [*differences.values(), *notes], checked, _has_children()
            with os.fdopen(pipe, "wb") as file:
                pickle.dump(sent, file)
    finally:
        if not (ending and ending.needs_shutdown):
            os._exit(0)
    sys.exit()


def _has_children() -> bool:
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
        return True
    return False


def _send_signal(kill: Any, process: int, number: int) -> bool:
    """A sandbox without namespaces may refuse all signals."""
    with contextlib.suppress(OSError):
        kill(process, number)
        return True
    return False


def _await(child: int, pipe: BinaryIO, deadline: float, stores_files: bool) -> Any:
    """What `_child` has sent, or else its exit code. None at the deadline.

    The processes of its group are killed, unless the call has succeeded and its files are stored.
    """
    status = None
    try:
        # A process that the call has started can keep the pipe open.
        while not select.select([pipe], [], [], 0.05)[0]:
            if os.waitid(os.P_PID, child, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                break
            if time.monotonic() > deadline:
                return None
        with contextlib.suppress(EOFError, pickle.UnpicklingError):
            if select.select([pipe], [], [], 0)[0]:
                sent = pickle.load(pipe)
                if stores_files and sent[0][0] == "returned":
                    status = os.waitpid(child, 0)[1]  # A crash during its shutdown may leave a file incomplete.
                if not status:
                    return sent
    finally:
        if status is None:
            _send_signal(os.kill, child, signal.SIGKILL)
        if status != 0:
            _send_signal(os.killpg, child, signal.SIGKILL)
        status = os.waitpid(child, 0)[1] if status is None else status
    return os.waitstatus_to_exitcode(status)


def _files(staging: str) -> "set[str]":
    walked = (step for top in _WRITABLE for step in os.walk(top) if not step[0].startswith(staging))
    return {os.path.join(folder, name) for folder, folders, files in walked for name in folders + files}


def _processes() -> "set[str]":
    return {name for name in os.listdir("/proc") if name.isdigit()} if _HAS_NAMESPACES else set()


def _restore(files: "set[str]", processes: "set[str]", staging: str) -> bool:
    """Removes the files that a call has left, and returns whether the sandbox is as it was."""
    try:
        present = _files(staging)
        for path in sorted(present - files, reverse=True):
            (os.rmdir if os.path.isdir(path) and not os.path.islink(path) else os.unlink)(path)
    except OSError:
        return False
    return files <= present and _processes() <= processes


def _show(links: "list[str] | None") -> "list[str]":
    """Makes the stored files available under one root, and returns the prefixes that their paths can have.

    Without `links`, all of them are in the folder of `--with`. Otherwise the first is the run's input.
    """
    own, shared = os.environ.get("MILLRACE_FILE", ""), os.environ.get("MILLRACE_WITH", "")
    root = os.environ[ROOT_VARIABLE] = shared if links is None else os.path.join(_SCRATCH, ".mr")
    for index, name in enumerate(links or ()):
        os.makedirs(os.path.dirname(os.path.join(root, name)), exist_ok=True)
        os.symlink((index == 0 and own) or os.path.join(shared, name), os.path.join(root, name))
    for folder, _, _ in os.walk(root) if links else ():
        os.chmod(folder, 0o555)
    places = [os.path.join(shared, bucket) for bucket in os.listdir(shared)] if shared else []
    places += [own, root] if links else []
    return list({form for place in places if place for form in (place, os.path.realpath(place))})


def _run(header: Any, calls: "list[Any]", patience: float, answer: int, outputs: Outputs) -> "dict[str, Any]":
    report: dict[str, Any] = {"outcomes": [], "imports": set(), "seconds": 0, "notes": [], "stopped": False}
    stored, can_stop = _show(calls[0][2]), _send_signal(os.kill, os.getpid(), 0)
    alone, clean, size = len(calls) == 1, (_files(outputs.staging), _processes(), outputs.staging), 0
    end = time.monotonic() + 2 * patience
    gc.freeze()
    for index, call in enumerate(calls):
        start = time.monotonic()
        if index and (start > end or size > _RESULT_BYTES or outputs.is_full() or not _restore(*clean)):
            break
        source, sink = os.pipe()
        child = os.fork()
        if child == 0:
            os.dup2(2, answer, inheritable=False)  # It stays open, because a full shutdown closes it.
            _child(sink, header, call, stored, outputs)
        os.close(sink)
        with os.fdopen(source, "rb") as pipe:
            deadline = float("inf") if alone or not can_stop else start + patience
            sent = _await(child, pipe, deadline, outputs.are_stored)
        report["seconds"] += time.monotonic() - start
        if sent in (None, -signal.SIGKILL):
            if alone:  # The worker knows whether the memory was the reason, and then tries with more.
                _send_signal(os.kill, os.getpid(), signal.SIGKILL)
                os._exit(128 + signal.SIGKILL)
            report["stopped"] = True
            break
        if isinstance(sent, int):
            sent = ("ended", b"", f"exit code {sent}" if sent >= 0 else f"signal {-sent}"), [], 0, [], [], True
        outcome, imported, import_seconds, notes, checked, has_children = sent
        left_processes = outputs.are_stored and (not outputs.sees_orphans or _has_children())
        keep_files = outputs.hand_over if left_processes else outputs.collect
        file_notes = keep_files() if outcome[0] == "returned" else []
        if file_notes is None:
            _send_signal(os.killpg, child, signal.SIGKILL)
            report["stopped"] = left_processes
            break
        for name in checked:
            header["expected"].pop(name, None)
            header["variables"].pop(name, None)
        report["outcomes"].append((*outcome, *file_notes))
        report["imports"].update(imported)
        report["seconds"] -= import_seconds
        report["notes"] += notes
        size += len(outcome[1])
        if left_processes or outputs.has_stray_files() or (has_children and not _HAS_NAMESPACES):
            break
    # Without stored files, a process that is still there can't add to any result.
    for process in () if outputs.are_stored else _processes() - clean[1]:
        _send_signal(os.kill, int(process), signal.SIGKILL)
    return report


def main() -> None:
    version, batch, patience, *shared = sys.argv[1:]
    start, count = map(int, os.environ["MILLRACE_INPUT"].partition("/")[0].partition("=")[2].split("+"))
    report = {"version": ".".join(map(str, sys.version_info[:2]))}
    outputs = Outputs()
    with os.fdopen(os.dup(1), "wb") as answer, open(_PROGRAM + batch, "rb") as file:
        os.dup2(2, 1)  # What the calls print goes to the log.
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)
        if report["version"] == version:
            header = pickle.load(file)
            file.seek(start, os.SEEK_CUR)
            calls = [pickle.load(file) for _ in range(count)]
            warnings.filterwarnings("default", category=DeprecationWarning)  # The caller's filters decide.
            importlib.import_module("cloudpickle")
            sys.path.insert(1, _PROGRAM + "modules")
            for name in shared if count > 1 else ():
                if name.partition(".")[0] not in header["local"]:
                    with contextlib.suppress(Exception):  # the call that needs it reports that
                        importlib.import_module(name)
            report.update(_run(header, calls, float(patience), answer.fileno(), outputs))
        body = pickle.dumps(report, protocol=4)
        if outputs.are_stored:
            outputs.finish(body)
        else:
            answer.write(FRAME.pack(MARK, start, len(body)))
            answer.write(body)
