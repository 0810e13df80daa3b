"""Calls of Python functions, and the file in which they reach the workers."""

import contextlib
import dataclasses
import enum
import functools
import importlib.util
import io
import itertools
import marshal
import numbers
import os
import pickle
import reprlib
import sys
import threading
import time
import warnings
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import Future, InvalidStateError, ThreadPoolExecutor
from datetime import date
from importlib import resources
from typing import Any, NamedTuple

from . import _files, _fork, _modules
from ._diagnostics import STRING_ADVICE, is_about_a_stored_name
from ._errors import MillraceError, MillraceWarning, warn
from ._http import Http
from ._logs import CallLogs, LogLine
from ._payloads import Payload
from ._stored_files import FileSet, look_up

_VERSION = f"{sys.version_info.major}.{sys.version_info.minor}"
_LOOKUPS_AT_ONCE = 8
_QUEUED_PAUSE_SECONDS = 0.1
_ORDER = itertools.count()
_RUNNER_FILES = ("_runner.py", "_diagnostics.py", "_exit.py", "_outputs.py", "_variables.py")


class RemoteError(Exception):
    """The traceback of a call on its worker. It is the cause of the call's exception, or stands for it."""


class RemoteWarning(NamedTuple):
    """A warning of a call. The built-in class `base` stands in for a class that the caller can't unpickle."""

    pickled: bytes
    base: type[Warning]
    text: str
    file: str
    line: int
    module: str

    def issue(self) -> None:
        warning = self.base(self.text)
        with contextlib.suppress(Exception):
            original = pickle.loads(self.pickled)
            warning = original if str(original) == self.text else warning
        warn(warning, (self.file, self.line, self.module))


class Function(NamedTuple):
    """`name` and `line` are the same for all closures of one definition, whose calls probably take alike."""

    name: str
    line: int
    modules: _modules.Modules


class CallFuture(Future[Any]):
    """A future that can be cancelled while its call runs. It gives the call's warnings to whoever takes the result."""

    def __init__(self) -> None:
        self._owner = _fork.process()
        super().__init__()
        self._sent = False
        self._log: tuple[CallLogs, str] | None = None
        self._notes: list[str | RemoteWarning] = []
        self.add_done_callback(lambda own: own.cancelled() and own.set_running_or_notify_cancel())

    @property
    def _condition(self) -> threading.Condition:
        """The lock that every method of `Future` takes first, as do `wait` and `as_completed`.

        A forked process gets a new lock. It has no thread that would complete the future, so its copy fails.
        """
        if self._owner != _fork.process():
            self._owner, self._lock = _fork.process(), threading.Condition()
            self._waiters, self._done_callbacks = list[object](), list[object]()
            why = "it was unfinished when this process was forked: take its result in the parent, or submit it again"
            with contextlib.suppress(InvalidStateError):
                self.set_exception(MillraceError("CANCELLED", f"call: {why}"))
        return self._lock

    @_condition.setter
    def _condition(self, lock: threading.Condition) -> None:
        self._lock = lock

    def running(self) -> bool:
        return self._sent and not self.done()

    def logs(self, follow: bool = False) -> Iterator[LogLine]:
        """The lines that the call has printed. `follow` waits for more until it ends.

        Short calls are packed into one task, and share its log.
        """
        shown = None
        while True:
            last = self.done() or not follow
            # A call moves to another job if its task had no time left for it.
            if self._log and self._log is not shown:
                shown = self._log
                yield from self._lines(shown, follow)
            if last:
                return
            time.sleep(_QUEUED_PAUSE_SECONDS)

    def _lines(self, log: tuple[CallLogs, str], follow: bool) -> Iterator[LogLine]:
        return log[0].lines(follow, lambda: self._log is log and not self.done(), log[1])

    def result(self, timeout: float | None = None) -> Any:
        self.exception(timeout)
        while self._notes:
            if isinstance(note := self._notes.pop(0), str):
                warn(note)
            else:
                note.issue()
        return super().result()


@dataclasses.dataclass(eq=False)
class Call:
    """`code` is the pickled list of its function's parts. `label` shows it with its arguments.

    The result of a `mapped` call is in a list, from which the iterator removes it.
    """

    code: Payload
    record: bytes
    payloads: list[Payload]
    files: FileSet
    label: str
    mapped: bool = False
    future: CallFuture = dataclasses.field(default_factory=CallFuture)
    order: int = dataclasses.field(default_factory=_ORDER.__next__)
    # The most calls in its next run, and the last job that got it.
    most: int = sys.maxsize
    job: object = None

    def __lt__(self, other: "Call") -> bool:
        return self.order < other.order

    def assign(self, job: object) -> None:
        self.job, self.future._sent = job, True

    def fail(self, error: BaseException) -> None:
        with contextlib.suppress(InvalidStateError):
            self.future.set_exception(error)

    def complete(self, outcome: tuple[Any, ...], notes: list[str], job: str) -> None:
        how, pickled, text, *own = outcome
        self.future._notes = [one if isinstance(one, str) else RemoteWarning(*one) for one in notes + own]
        if how == "ended":
            why = f"it ended its process with {text}: let it return, and see 'millrace logs {job}'"
            self.fail(MillraceError("JOB_FAILED", f"call: {why}"))
        elif how == "raised":
            raised = _exception(pickled, text)
            # Without fsspec, pandas fails with an ImportError that doesn't mention the name.
            if is_about_a_stored_name(text) or ("fsspec" in text and isinstance(raised, ImportError)):
                add_note(raised, STRING_ADVICE)
            self.fail(raised)
        else:
            try:
                self.future.set_result([pickle.loads(pickled)] if self.mapped else pickle.loads(pickled))
            except Exception as error:  # noqa: BLE001 - such as a package that only the environment has
                self.fail(error)


def add_note(error: BaseException, note: str) -> None:
    """Adds a line to the traceback, and leaves the exception's type and arguments as they are."""
    vars(error).setdefault("__notes__", []).append(note)
    if not hasattr(error, "add_note"):  # Python 3.10 doesn't print notes.
        error.__cause__ = RemoteError(f"{error.__cause__ or ''}\n{note}")


def _exception(pickled: bytes, text: str) -> BaseException:
    remote = RemoteError(f"\n{text}")
    try:
        error: BaseException = pickle.loads(pickled)
    except Exception:  # noqa: BLE001 - not every exception can be pickled
        return remote
    error.__cause__ = remote
    return error


def prepare(http: Http, fn: Any, arguments: Iterable[Any], states: set[bytes]) -> tuple[Function, list[Call]]:
    """Pickles calls. `states` are those of the random generators that earlier calls have got."""
    from ._pickling import Pickled, generator_state

    pickled, each, shown, short = Pickled(fn), list[Pickled](), [], _ShortRepr()
    for positional, keywords in arguments:
        each.append(Pickled((positional, keywords)))
        shown.append(", ".join(map(short.repr, positional)))
    modules = _modules.needed(pickled.modules.union(*(one.modules for one in each)))
    for name, module in list(sys.modules.items()) if modules.local else ():
        if name.partition(".")[0] in modules.local:
            pickled.generators.update(*map(generator_state, list(vars(module).values())))
    while isinstance(fn, functools.partial):
        fn = fn.func
    line = getattr(getattr(fn, "__code__", None), "co_firstlineno", 0)
    function = Function(getattr(fn, "__qualname__", type(fn).__qualname__), line, modules)
    labels = [f"{function.name.rpartition('.')[2]}({one})" for one in shown]
    given = [state for one in each for state in one.generators | pickled.generators]
    if len(set(given) - states) < len(given):
        warnings.warn(
            f"{function.name}: each call gets its own copy of a random generator, so calls can draw the same numbers: "
            "make the generator inside the function, from a seed that is an argument, or pass each call one of "
            "rng.spawn(n)",
            MillraceWarning,
            stacklevel=3,
        )
    states.update(given)
    with ThreadPoolExecutor(_LOOKUPS_AT_ONCE) as pool:
        found = {name: pool.submit(look_up, http, name) for name in pickled.files.union(*(one.files for one in each))}

    @functools.cache
    def files_of(names: frozenset[str]) -> FileSet | MillraceError:
        try:
            return FileSet.union([found[name].result() for name in names | pickled.files])
        except MillraceError as error:
            return error

    code, calls = Payload.of(pickle.dumps(pickled.parts)), []
    for one, label in zip(each, labels, strict=True):
        outcome = files_of(frozenset(one.files))
        files = outcome if isinstance(outcome, FileSet) else FileSet.of()
        links = None if files.is_tree else [name for name, _, _ in files.files]
        record = pickle.dumps((code.digest, one.parts, links, files.digest, label))
        calls.append(Call(code, record, pickled.payloads + one.payloads, files, label))
        if isinstance(outcome, MillraceError):
            calls[-1].fail(outcome)
    return function, calls


class _ShortRepr(reprlib.Repr):
    """Every call is described in advance, so this avoids a `repr` that may be slow, such as a DataFrame's."""

    def __init__(self) -> None:
        super().__init__()
        self.maxlevel, self.maxstring, self.maxother = 2, 200, 200

    def repr1(self, value: Any, level: int) -> str:
        with contextlib.suppress(Exception):
            if isinstance(value, _files.Entry):
                return repr(value.name)
            if isinstance(value, tuple):
                return self.repr_tuple(value, level)
            if dataclasses.is_dataclass(value):
                return type(value).__name__ + self.repr1(vars(value), level)
            if isinstance(value, str | list) or (isinstance(value, dict | set) and len(value) <= self.maxother):
                return super().repr1(value, level)
            if value is None or isinstance(value, numbers.Number | os.PathLike | date | enum.Enum | slice | range):
                return repr(value)[: self.maxother]
        return f"<{type(value).__name__}>"


@functools.cache
def runner() -> Payload:
    """A program for `python3 ARCHIVE`. It brings our cloudpickle, because both sides need the same version."""
    library = (file for file in resources.files("cloudpickle").iterdir() if file.name.endswith(".py"))
    files = {f"cloudpickle/{file.name}": file for file in library}
    files |= {f"_millrace/{name}": resources.files(__package__).joinpath(name) for name in _RUNNER_FILES}
    sources = {"_millrace/__init__.py": b"", "__main__.py": b"from _millrace._runner import main\nmain()\n"}
    sources |= {name: file.read_bytes() for name, file in files.items()}
    compiled = {f"{name}c": _bytecode(name, source) for name, source in sources.items()}
    return Payload.of_files((sources | compiled).items())


def _bytecode(name: str, source: bytes) -> bytes:
    """An unchecked .pyc file (PEP 552), which saves each run from compiling. Other versions of Python ignore it."""
    flags, unused_hash = (1).to_bytes(4, "little"), bytes(8)
    code = compile(source, name, "exec", dont_inherit=True, optimize=0)
    return importlib.util.MAGIC_NUMBER + flags + unused_hash + marshal.dumps(code)


class Batch:
    """A file with a header, the record of each call, and their file sets. `shipped` has all that a job needs."""

    def __init__(self, calls: list[Call], shipped: Mapping[str, Payload]) -> None:
        self.calls = calls
        self.shipped = shipped
        starts = itertools.accumulate((len(call.record) for call in calls), initial=0)
        self.positions = dict(zip(calls, starts, strict=False))

    @classmethod
    def of(cls, modules: _modules.Modules, calls: list[Call]) -> "Batch":
        functions = {code.digest: pickle.loads(code.content or b"") for code in {call.code for call in calls}}
        header = {
            "functions": functions,
            "calls": len(calls),
            "local": modules.local,
            "expected": dict(modules.expected),
            "own": modules.own,
            "variables": dict(modules.variables),
        }
        sets = {call.files.digest: (call.files.files, call.files.folders) for call in calls}
        content = b"".join([pickle.dumps(header), *(call.record for call in calls), pickle.dumps(sets)])
        shipped = {"runner": runner(), "calls": Payload.of(content)}
        return cls(calls, shipped | ({"modules/": modules.archive} if modules.archive else {}))

    @classmethod
    def read(cls, content: bytes, shipped: Mapping[str, Payload]) -> "Batch":
        """Also reads a batch of version 0.5, which has no count and lists the files in each record."""
        file, records, calls = io.BytesIO(content), list[Any](), []
        header = pickle.load(file)
        while (start := file.tell()) < len(content) and len(records) != header.get("calls"):
            records.append((pickle.load(file), content[start : file.tell()]))
        sets = {key: FileSet.of(*fields) for key, fields in pickle.load(file).items()} if "calls" in header else {}
        for (code, parts, *rest), record in records:
            payloads = [Payload(part) for part in header["functions"][code] + parts if isinstance(part, str)]
            files, label = (sets[rest[1]], rest[2]) if sets else (FileSet.of(rest[0]), "the function")
            calls.append(Call(Payload(code), record, payloads, files, label))
        return cls(calls, shipped)
