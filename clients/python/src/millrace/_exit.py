"""Finishes a call whose files are stored in the way that Python finishes a script. It runs on the worker.

A call runs in a forked process, which normally skips the interpreter's shutdown because that takes longer than most
calls. This module performs the steps of the shutdown that complete files.
"""

import atexit
import contextlib
import gc
import io
import os
import stat
import sys
import threading
import types
from typing import Any

_LISTED_NAMES = 5
_DESCRIPTORS = "/proc/self/fd"
# Checking against the abstract class io.IOBase would be several times slower.
_FILE: Any = io.RawIOBase.__mro__[-2]
_CODE = type, types.ModuleType, types.FunctionType, types.FrameType


class CallExit:
    """`notes` are warnings about files that may be incomplete.

    `needs_shutdown` tells whether a library such as HDF5 may still have a file open, which only a full shutdown closes.
    """

    def __init__(self, folder: str, local_packages: "tuple[str, ...]") -> None:
        self._folder = folder
        self._local_packages = {"__main__", *local_packages}
        self._process = os.getpid()
        self.notes: list[str] = []
        self.needs_shutdown = False

    def run(self) -> None:
        """Waits for threads and child processes, runs the exit handlers and finalizers, and closes files."""
        if os.getpid() != self._process:  # The call has forked, and returned twice.
            return
        vars(threading)["_shutdown"]()
        if self._has_daemons():
            self.notes.append(
                "a call returned while its daemon threads, daemon processes or multiprocessing pool were still "
                "working, so their files may be missing: wait for them before it returns"
            )
        atexit._run_exitfuncs()
        if names := self._open_files():
            more = f" and {len(names) - _LISTED_NAMES} more" if names[_LISTED_NAMES:] else ""
            listed = ", ".join(map(repr, names[:_LISTED_NAMES])) + more
            self.notes.append(
                f"a call left files open, which may be incomplete ({listed}): close them before it returns"
            )
        _run_finalizers()
        _close_files()
        self.needs_shutdown = self._open_files() != []

    def _has_daemons(self) -> bool:
        """Python stops these at exit. The daemons that libraries start for themselves don't count."""
        processes, pools = sys.modules.get("multiprocessing"), sys.modules.get("multiprocessing.pool")
        for worker in [*threading.enumerate(), *(processes.active_children() if processes else ())]:
            code = getattr(worker, "_target", None) or type(worker)
            module = str(getattr(getattr(code, "func", code), "__module__", ""))
            # A function that was pickled by value belongs to a module that only the caller has.
            if worker.daemon and (module not in sys.modules or module.partition(".")[0] in self._local_packages):
                return True
        return pools is not None and any(getattr(pool, "_cache", None) for pool in _instances(pools.Pool))

    def _open_files(self) -> "list[str] | None":
        """The output files that are open for writing, or None if the sandbox hides that."""
        try:
            links = [os.path.join(_DESCRIPTORS, name) for name in os.listdir(_DESCRIPTORS)]
        except OSError:
            return None
        paths = set()
        for link in links:
            with contextlib.suppress(OSError):
                if os.lstat(link).st_mode & stat.S_IWUSR and os.path.isfile(os.readlink(link)):
                    paths.add(os.readlink(link))
        return sorted(os.path.relpath(path, self._folder) for path in paths if path.startswith(self._folder + "/"))


def _instances(*classes: type) -> "list[Any]":
    """Only objects that the call has created, because the runner has frozen all earlier ones."""
    return [value for value in gc.get_objects() if issubclass(type(value), classes)]


def _run_finalizers() -> None:
    """Runs `__del__` of the objects that are still alive, such as a shelf, which writes its cache only then.

    As at a real shutdown, an object comes before those that it holds, because it may still write to them.
    """
    objects = gc.get_objects()
    classes = {kind for kind in set(map(type, objects)) if hasattr(kind, "__del__") and not issubclass(kind, _FILE)}
    pending = {id(value): value for value in objects if type(value) in classes}
    if not pending:
        return
    finalize: Any = _call_del
    with contextlib.suppress(ImportError, AttributeError):
        import ctypes

        # This also marks the object, so that Python never finalizes it a second time.
        finalize = ctypes.PYFUNCTYPE(None, ctypes.py_object)(("PyObject_CallFinalizer", ctypes.pythonapi))
    for value in _owners_first(pending):
        finalize(value)


def _call_del(value: Any) -> None:
    with contextlib.suppress(Exception):
        value.__del__()


def _owners_first(objects: "dict[int, Any]") -> "list[Any]":
    """Sorts objects topologically by their references. Paths through code don't count, since they lead everywhere."""
    order, seen = [], set()
    stack = [(value, False) for value in objects.values()]
    while stack:
        value, is_done = stack.pop()
        if is_done:
            order.append(value)
        elif id(value) not in seen and not issubclass(type(value), _CODE):
            seen.add(id(value))
            stack += [(value, True)] if id(value) in objects else []
            stack += [(held, False) for held in gc.get_referents(value) if gc.is_tracked(held)]
    return order[::-1]


def _close_files() -> None:
    """Closes wrappers before the files beneath them, since gzip, for example, writes its trailer when it is closed."""
    zipfile, tarfile = sys.modules.get("zipfile"), sys.modules.get("tarfile")
    archives = (*([zipfile.ZipFile] if zipfile else ()), *([tarfile.TarFile] if tarfile else ()))
    layers: Any = io.TextIOBase, archives, (io.BufferedWriter, io.BufferedRandom), io.RawIOBase

    def depth(file: object) -> float:
        compressor = 0.5 if "zipfile" in type(file).__module__ else 1.5  # A member of a ZIP file comes before it.
        return next((index for index, layer in enumerate(layers) if isinstance(file, layer)), compressor)

    files = sorted((file for file in _instances(_FILE, *archives) if _is_open_for_writing(file)), key=depth)
    for step in "flush", "close":
        for file in files:
            # Other errors, such as a full disk, fail the call.
            with contextlib.suppress(ValueError, AttributeError, BrokenPipeError):
                getattr(file, step)()


def _is_open_for_writing(file: Any) -> bool:
    with contextlib.suppress(Exception):
        return bool(file.writable() and not file.closed) if isinstance(file, _FILE) else bool(file.mode != "r")
    return False
