"""Keeps a forked process from using the sockets, locks and threads of its parent."""

import os
from collections.abc import Callable
from typing import Generic, TypeVar

T = TypeVar("T")

_ancestors: list[None] = []
_abandoned: list[object] = []

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _ancestors.append(None))


def process() -> tuple[int, int]:
    """Identifies this process. The process ID alone is not enough, because it can be that of a dead ancestor."""
    return os.getpid(), len(_ancestors)


def abandon(inherited: object) -> None:
    """Keeps an object from being finalized, which could wait forever for a lock that was held during the fork."""
    _abandoned.append(inherited)


class PerProcess(Generic[T]):
    """A value that is created at once, and again on first use in each forked process. Thread-safe."""

    def __init__(self, create: Callable[[], T]) -> None:
        self._create = create
        self._values = {process(): create()}

    def get(self) -> T:
        key = process()
        return self._values[key] if key in self._values else self._values.setdefault(key, self._create())
