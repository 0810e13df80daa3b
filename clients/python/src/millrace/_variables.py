"""Digests of a module's variables, which show whether the caller has changed one since importing the module.

The caller and the worker both run this code. A pickle can't serve as a digest: equal values have different
pickles, and many variables, such as locks, have none.
"""

import contextlib
import enum
import hashlib
import itertools
import os
import sys
import types
from typing import Any

# Of a larger variable, only the length and the beginning are compared.
_MAX_ITEMS = 10_000
_MAX_ARRAY_ITEMS = 1_000_000
_MAX_DEPTH = 8

_SCALARS = (type(None), bool, int, float, complex, str)
_MODULES_WITH_STABLE_REPR = {"datetime", "decimal", "fractions", "re", "uuid", "zoneinfo"}


def import_root(module: Any) -> str:
    """The folder from which the module's top-level package was imported."""
    path = vars(module).get("__file__") or ""
    for _ in range(module.__name__.count(".") + 1 + ("__path__" in vars(module))):
        path = os.path.dirname(path)
    return path


def digests(module: Any, root: str, own: "tuple[str, ...]") -> "dict[str, str]":
    """`root` is the caller's import root, and `own` lists the packages that are the user's own code.

    An installed library keeps caches and paths in its variables, so only its plain public settings are compared.
    """
    found, here = {}, import_root(module)
    moved = {here: root, os.path.realpath(here): root} if len(here) > 1 else {}
    for name, value in list(vars(module).items()):
        if module.__name__.partition(".")[0] in own:
            wanted = not name.startswith("__") and not issubclass(type(value), types.ModuleType)
        else:
            is_path = type(value) is str and os.sep in value
            wanted = not name.startswith("_") and type(value) in _SCALARS and not is_path
        if wanted:
            with contextlib.suppress(Exception):  # Inspecting an arbitrary object must not fail the call.
                found[name] = _digest(ascii(_Summary(own, moved).of(value, 0)).encode())
    return found


def _digest(content: "bytes | bytearray") -> str:
    return hashlib.sha256(content).hexdigest()[:16]


class _Summary:
    """Reduces one value to nested lists that are the same in every process. An unknown object is just its type."""

    def __init__(self, own: "tuple[str, ...]", moved: "dict[str, str]") -> None:
        self._own = own
        self._moved = moved
        self._left = _MAX_ITEMS

    def of(self, value: Any, depth: int) -> object:
        kind = type(value)
        package = kind.__module__.partition(".")[0]
        if isinstance(value, enum.Enum | range | slice) or package in _MODULES_WITH_STABLE_REPR:
            return repr(value)
        if isinstance(value, str | os.PathLike):
            text = os.fsdecode(value)  # It may be derived from __file__.
            return next((new + text[len(old) :] for old, new in self._moved.items() if text.startswith(old)), text)
        if kind in _SCALARS:
            return value
        if isinstance(value, bytes | bytearray):
            return _digest(value)
        if package == "numpy" and hasattr(value, "flat") and not value.dtype.hasobject:
            return value.shape, _digest(value.flat[:_MAX_ARRAY_ITEMS].tobytes())
        members = self._members(value, package) if depth < _MAX_DEPTH else ()
        taken = list(itertools.islice(members, self._left))
        self._left -= len(taken)
        parts = [self.of(member, depth + 1) for member in taken]
        return kind.__name__, len(members), parts

    def _members(self, value: Any, package: str) -> Any:
        if isinstance(value, list | tuple):
            return value
        # The order of a set differs between processes, and so does that of a dict that was built from one.
        if isinstance(value, set | frozenset):
            return sorted(value, key=repr) if len(value) <= _MAX_ITEMS else [len(value)]
        if isinstance(value, dict):
            return sorted(value.items(), key=lambda item: repr(item[0])) if len(value) <= _MAX_ITEMS else value.items()
        if isinstance(value, type | types.FunctionType):
            if str(value.__module__).partition(".")[0] not in self._own:
                return [value.__name__, value.__module__ == "__main__"]
            return [value.__qualname__, getattr(value, "__defaults__", None), _attributes(value)]
        if package == "pandas" and hasattr(value, "iloc"):
            return [value.shape, sys.modules["pandas"].util.hash_pandas_object(value.head(_MAX_ITEMS)).to_numpy()]
        if package == "functools" and hasattr(value, "keywords"):
            return [value.func, value.args, value.keywords]
        if package in (*self._own, "types", "argparse"):
            slots = getattr(type(value), "__slots__", ())
            return [_attributes(value), *(getattr(value, name, None) for name in slots)]
        return ()


def _attributes(value: object) -> "dict[str, object]":
    """Leaves out names such as `__slotnames__` and `_value2member_map_`, in which Python keeps caches."""
    fields = getattr(value, "__dict__", {})
    return {name: field for name, field in fields.items() if not (name.startswith("_") and name.endswith("_"))}


class Changes:
    """Compares each module with the caller's as soon as it is imported, before the call can change it."""

    def __init__(self, expected: "dict[str, Any]", own: "tuple[str, ...]") -> None:
        self._expected = expected
        self._own = own
        self.notes: dict[str, str] = {}

    def check(self) -> None:
        """Adds an entry to `notes` for each new module. It is empty if the variables are the same."""
        for name in [name for name in self._expected if name not in self.notes and sys.modules.get(name)]:
            if getattr(getattr(sys.modules[name], "__spec__", None), "_initializing", False):
                continue
            self.notes[name] = ""
            root, theirs = self._expected[name]
            ours, is_own = digests(sys.modules[name], root, self._own), name.partition(".")[0] in self._own
            changed = [f"{name}.{one}" for one, digest in theirs if ours.get(one, "" if is_own else digest) != digest]
            if changed:
                self.notes[name] = (
                    f"{', '.join(changed)}: the call did not use the value that you have, because workers import "
                    "the module afresh: pass the value as an argument, or reload the module if you edited its file"
                )
