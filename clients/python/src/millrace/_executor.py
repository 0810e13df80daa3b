"""A `concurrent.futures.Executor` whose calls run on the workers, and the maps that outlive it."""

import concurrent.futures
import contextlib
import itertools
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from . import _calls, _files
from ._calls import Batch, Call
from ._errors import MillraceError
from ._fork import PerProcess
from ._http import Http
from ._modules import Modules
from ._names import Name
from ._payloads import SESSIONS, Store
from ._scheduler import Scheduler
from ._stored_map import StoredMap


class Executor(concurrent.futures.Executor):
    """Runs Python functions in the sandboxes of the workers. Get one from `Client.executor`. Threads may share it.

    By default, each call has its own process, and sees nothing that others wrote. No result is reused. A call may begin
    more than once: when its worker fails, or when it takes much longer than the calls before it.
    """

    def __init__(self, scheduler: Callable[[], Scheduler]) -> None:
        self._schedulers = PerProcess(scheduler)
        self._generators: set[bytes] = set()
        self._closed = False

    @property
    def _scheduler(self) -> Scheduler:
        return self._schedulers.get()

    def submit(self, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> _calls.CallFuture:
        """Schedules a call. The function and its arguments are pickled at once, and an error in that is raised.

        The future's `cancel()` also stops a running call, and its `logs()` returns what the call has printed.
        """
        self._require_open()
        function, (call,) = _calls.prepare(self._scheduler.store.http, fn, [(args, kwargs)], self._generators)
        self._scheduler.submit(function, call)
        return call.future

    def map(
        self,
        fn: Callable[..., Any],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: int = 1,
        keep: bool = False,
    ) -> Iterator[Any]:
        """The results in the order of the values.

        With `chunksize`, that many calls share a process and its limits, and fail together. An executor with `output`
        ignores it, because one call's files could replace another's.

        With `keep`, no interrupt, timeout or shutdown cancels the map, and a shutdown waits only until the server
        has all its jobs. `Client.maps` has it until all its results were read.
        """
        self._require_open()
        if chunksize < 1:
            raise ValueError("chunksize must be >= 1")
        deadline, store = _deadline(timeout), self._scheduler.store
        chunksize = 1 if "output" in self._scheduler.settings else chunksize
        values: Iterator[tuple[Any, ...]] = zip(*iterables, strict=False)
        if chunksize > 1:
            fn, values = _for_each(fn), _chunks(values, chunksize)
        function, calls = _calls.prepare(store.http, fn, ((args, dict[str, object]()) for args in values), set())
        # A call whose file is missing has failed already, and is the last one.
        del calls[next((index + 1 for index, call in enumerate(calls) if call.future.done()), len(calls)) :]
        if not calls or calls[0].future.done():
            return _results(calls, chunksize, deadline, None)
        batch = Batch.of(function.modules, calls)
        try:
            stored = StoredMap.create(store, function.name, batch, chunksize, self._scheduler.settings)
        except BaseException:
            with contextlib.suppress(MillraceError):
                store.sweep()
            raise
        self._scheduler.map(function, batch, stored, keep)
        return _results(calls, chunksize, deadline, stored if keep else None)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """`cancel_futures` cancels all maps and waiting calls. Without `wait`, it also stops the calls that run."""
        self._closed = True
        for call in self._scheduler.unfinished() if cancel_futures else ():
            if call.mapped or not call.future.running():
                call.future.cancel()
            elif not wait:
                call.fail(MillraceError("CANCELLED", "call: it was stopped with its executor: submit it again"))
        if wait:
            self._scheduler.wait()

    def __exit__(self, kind: object, *_: object) -> None:
        """Waits for all calls. An interrupt cancels them, also those that run."""
        try:
            if kind is not KeyboardInterrupt:
                self.shutdown()
        finally:
            self.shutdown(wait=False, cancel_futures=True)

    def _require_open(self) -> None:
        if self._closed:
            raise RuntimeError("cannot schedule new futures after shutdown")


class Map:
    """A map that still runs, or whose results no one has taken. Get one from `Client.maps`."""

    def __init__(self, stored: StoredMap) -> None:
        self._stored = stored
        self.function: str = stored.description["function"]
        self.calls: int = stored.description["calls"]
        self.started = stored.entry.stored

    def results(self, timeout: float | None = None) -> Iterator[Any]:
        """All its results, in order. It starts the calls that no job has. The map is removed after the last result."""
        deadline, (batch, jobs) = _deadline(timeout), self._stored.load()
        scheduler = Scheduler(self._stored.store, self._stored.description["settings"])
        scheduler.map(_calls.Function(self.function, 0, Modules(None, (), ())), batch, self._stored, True, jobs)
        return _results(batch.calls, self._stored.description.get("chunksize", 1), deadline, self._stored)

    def cancel(self) -> None:
        """Stops it, and removes its results."""
        self._stored.remove()

    def __repr__(self) -> str:
        return f"<millrace.Map of {self.function}, {self.calls} calls, started {self.started:%Y-%m-%d %H:%M} UTC>"


def maps(http: Http, own: Store) -> list[Map]:
    found = []
    for folder in (Name.parse(entry.name) for entry in _files.under(http, SESSIONS, False)):
        store = own if folder.key.endswith(own.folder.key) else Store(http, folder)
        found += [Map(StoredMap(store, entry, description)) for entry, description in store.maps()]
    return sorted(found, key=lambda one: str(one.started))


def _deadline(timeout: float | None) -> float | None:
    return None if timeout is None else time.monotonic() + timeout


def _chunks(values: Iterator[tuple[Any, ...]], size: int) -> Iterator[tuple[Any, ...]]:
    while chunk := tuple(itertools.islice(values, size)):
        yield chunk


def _for_each(fn: Callable[..., Any]) -> Callable[..., list[Any]]:
    """A nested function is pickled by value, so the workers don't need this package."""

    def run(*chunk: tuple[Any, ...]) -> list[Any]:
        return [fn(*args) for args in chunk]

    run.__qualname__ = getattr(fn, "__qualname__", type(fn).__qualname__)
    return run


def _results(calls: list[Call], chunksize: int, deadline: float | None, kept: StoredMap | None) -> Iterator[Any]:
    try:
        for index, call in enumerate(calls):
            error = call.future.exception(None if deadline is None else deadline - time.monotonic())
            if error is not None:
                where = f"at index {index}" if chunksize == 1 else f"in the chunk at index {index * chunksize}"
                _calls.add_note(error, f"Raised by {call.label}, {where} of the map.")
            yield from call.future.result().pop() if chunksize > 1 else [call.future.result().pop()]
    finally:
        for call in () if kept else reversed(calls):
            call.future.cancel()
    if kept:
        with contextlib.suppress(MillraceError):  # it expires by itself
            kept.remove()
