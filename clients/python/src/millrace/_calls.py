"""Calls of Python functions, and the file in which they reach the workers."""

import contextlib
import dataclasses
import functools
import io
import itertools
import pickle
import sys
import threading
import warnings
from collections.abc import Iterable, Mapping
from concurrent.futures import Future, InvalidStateError, ThreadPoolExecutor
from importlib import resources
from typing import Any, NamedTuple

from . import _files, _fork, _modules
from ._errors import MillraceError, MillraceWarning
from ._http import Http, patiently
from ._names import Name
from ._payloads import Payload

_VERSION = f"{sys.version_info.major}.{sys.version_info.minor}"
_LOOKUPS_AT_ONCE = 8
_ORDER = itertools.count()

# BUCKET/KEY, its version and its size.
File = tuple[str, str, int]


class RemoteError(Exception):
    """The traceback of a call on its worker. It is the cause of the call's exception, or stands for it."""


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
        self._notes: list[str] = []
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

    def result(self, timeout: float | None = None) -> Any:
        self.exception(timeout)
        while self._notes:
            warnings.warn(self._notes.pop(), MillraceWarning, stacklevel=2)
        return super().result()


@dataclasses.dataclass(eq=False)
class Call:
    """`code` is the pickled list of its function's parts. The largest of its `files` is the first.

    The result of a `mapped` call is in a list, from which the iterator removes it.
    """

    code: Payload
    record: bytes
    payloads: list[Payload]
    files: tuple[File, ...]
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

    def complete(self, outcome: tuple[str, bytes, str], notes: list[str], job: str) -> None:
        how, pickled, text = outcome
        self.future._notes = list(notes)
        if how == "ended":
            why = f"it ended its process with {text}: let it return, and see 'millrace logs {job}'"
            self.fail(MillraceError("JOB_FAILED", f"call: {why}"))
        elif how == "raised":
            self.fail(_exception(pickled, text))
        else:
            try:
                self.future.set_result([pickle.loads(pickled)] if self.mapped else pickle.loads(pickled))
            except Exception as error:  # noqa: BLE001 - such as a package that only the environment has
                self.fail(error)


def _exception(pickled: bytes, text: str) -> BaseException:
    remote = RemoteError(f"\n{text}")
    try:
        error: BaseException = pickle.loads(pickled)
    except Exception:  # noqa: BLE001 - not every exception can be pickled
        return remote
    error.__cause__ = remote
    return error


def prepare(http: Http, fn: Any, arguments: Iterable[object], states: set[bytes]) -> tuple[Function, list[Call]]:
    """Pickles calls. `states` are those of the random generators that earlier calls have got."""
    from ._pickling import Pickled, generator_state

    pickled, each = Pickled(fn), [Pickled(one) for one in arguments]
    modules = _modules.needed(pickled.modules.union(*(one.modules for one in each)))
    for name, module in list(sys.modules.items()) if modules.local else ():
        if name.partition(".")[0] in modules.local:
            pickled.generators.update(*map(generator_state, list(vars(module).values())))
    while isinstance(fn, functools.partial):
        fn = fn.func
    line = getattr(getattr(fn, "__code__", None), "co_firstlineno", 0)
    function = Function(getattr(fn, "__qualname__", type(fn).__qualname__), line, modules)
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
        found = {name: pool.submit(_look_up, http, name) for name in pickled.files.union(*(one.files for one in each))}
    code, calls = Payload.of(pickle.dumps(pickled.parts)), []
    for one in each:
        lookups = [found[name] for name in one.files | pickled.files]
        error = next(filter(None, (lookup.exception() for lookup in lookups)), None)
        distinct = () if error else {file[0]: file for lookup in lookups for file in lookup.result()}.values()
        files = tuple(sorted(distinct, key=lambda file: (-file[2], file[0])))
        calls.append(Call(code, pickle.dumps((code.digest, one.parts, files)), pickled.payloads + one.payloads, files))
        if error:
            calls[-1].fail(error)
    return function, calls


def _look_up(http: Http, text: str) -> list[File]:
    """The present version of a file, or of each file in a folder."""
    found = patiently(lambda: _files.find(http, Name.parse(text)))
    entries = patiently(lambda: list(_files.under(http, Name.parse(found.name), True))) if found.is_folder else [found]
    files = []
    for entry in (entry for entry in entries if not entry.is_folder):
        name = entry.name.removeprefix("mr://")
        if entry.is_link or any(part in ("", ".", "..") or len(part.encode()) > 255 for part in name.split("/")):
            why = "it is a symbolic link" if entry.is_link else "no file can have this name"
            raise MillraceError("INVALID_KEY", f"{entry.name}: {why}: store its content under another name")
        files.append((name, str(entry.version), entry.size))
    if not files:
        raise MillraceError("NO_SUCH_KEY", f"{text}: it has no files: check the name with ls()")
    return files


@functools.cache
def runner() -> Payload:
    """A program for `python3 ARCHIVE`. It brings our cloudpickle, because both sides need the same version."""
    library = (file for file in resources.files("cloudpickle").iterdir() if file.name.endswith(".py"))
    files = {f"cloudpickle/{file.name}": file for file in library}
    files["__main__.py"] = resources.files(__package__).joinpath("_runner.py")
    return Payload.of_files((name, file.read_bytes()) for name, file in files.items())


class Batch:
    """A file with a header and the record of each call. `shipped` has all that a job needs to read it."""

    def __init__(self, calls: list[Call], shipped: Mapping[str, Payload]) -> None:
        self.calls = calls
        self.shipped = shipped
        starts = itertools.accumulate((len(call.record) for call in calls), initial=0)
        self.positions = dict(zip(calls, starts, strict=False))

    @classmethod
    def of(cls, modules: _modules.Modules, calls: list[Call]) -> "Batch":
        functions = {code.digest: pickle.loads(code.content or b"") for code in {call.code for call in calls}}
        header = pickle.dumps({"functions": functions, "local": modules.local, "expected": dict(modules.expected)})
        shipped = {"runner": runner(), "calls": Payload.of(b"".join([header, *(call.record for call in calls)]))}
        return cls(calls, shipped | ({"modules/": modules.archive} if modules.archive else {}))

    @classmethod
    def read(cls, content: bytes, shipped: Mapping[str, Payload]) -> "Batch":
        file, calls = io.BytesIO(content), []
        functions = pickle.load(file)["functions"]
        while (start := file.tell()) < len(content):
            code, parts, files = pickle.load(file)
            payloads = [Payload(part) for part in functions[code] + parts if isinstance(part, str)]
            calls.append(Call(Payload(code), content[start : file.tell()], payloads, files))
        return cls(calls, shipped)
