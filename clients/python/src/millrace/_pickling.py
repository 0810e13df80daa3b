"""Pickles a function or its arguments, and notes the files, modules and random generators in them."""

import hashlib
import os
import pathlib
import pickle
import random
import sys
import types
from typing import Any

from ._files import Entry
from ._modules import imports
from ._names import StoredPath
from ._payloads import Payload
from ._runner import ROOT_VARIABLE

try:
    import cloudpickle
except ImportError as error:
    raise ImportError("an executor needs cloudpickle: pip install cloudpickle") from error

_LARGE_BYTES = 256 << 10
_MOST_PARTS = 32


class Pickled(cloudpickle.Pickler):  # type: ignore[misc]
    """One pickled value. `parts` has its bytes, with the digests of `payloads` in place of the large pieces."""

    def __init__(self, value: object) -> None:
        self.files: set[str] = set()
        self.modules: set[str] = set()
        self.generators: set[bytes] = set()
        pieces = _Pieces()
        super().__init__(pieces)
        self.dump(value)
        self.clear_memo()
        self.parts: list[bytes | str] = []
        self.payloads: list[Payload] = []
        for piece in pieces.take():
            if len(piece) >= _LARGE_BYTES:
                self.payloads.append(Payload.of(piece))
            self.parts.append(self.payloads[-1].digest if len(piece) >= _LARGE_BYTES else piece)

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, StoredPath | Entry):
            name = value.name if isinstance(value, Entry) else str(value)
            self.files.add(name)
            return pathlib.Path, (_Root(), name.removeprefix("mr://"))
        if type(value).__module__ == f"{__package__}._filesystem":
            raise TypeError(
                "a call has no network, so it can't use a file or a lazy dataset that was opened from mr://: "
                "pass a millrace.StoredPath(name), and open it in the function"
            )
        if shared := _shared_generator(value):
            return getattr, shared
        self.generators |= generator_state(value)
        reduced = super().reducer_override(value)
        if isinstance(value, types.ModuleType):
            self.modules.add(value.__name__)
        elif isinstance(value, types.CodeType):
            self.modules |= imports(value, "")
        elif reduced is NotImplemented and callable(value) and hasattr(value, "__qualname__"):
            self.modules.add(str(getattr(value, "__module__", "")))
        return reduced


class _Root:
    """Unpickles as the folder of the stored files, whose path only the worker knows."""

    def __reduce__(self) -> tuple[Any, ...]:
        return os.getenv, (ROOT_VARIABLE,)


class _Pieces:
    """pickle writes a large array or text by itself. So it is the same piece in each pickle that has it."""

    def __init__(self) -> None:
        self._pieces: list[list[bytes]] = [[]]

    def write(self, data: bytes | pickle.PickleBuffer) -> None:
        block = bytes(data.raw() if isinstance(data, pickle.PickleBuffer) else data)
        if len(block) >= _LARGE_BYTES and len(self._pieces) < _MOST_PARTS:
            self._pieces += [[block], []]
        else:
            self._pieces[-1].append(block)

    def take(self) -> list[bytes]:
        pieces, self._pieces = self._pieces, []
        return [b"".join(blocks) for blocks in pieces]


def _shared_generator(value: object) -> tuple[object, str] | None:
    """A function such as `random.gauss` is a method of its module's generator, which must not travel with it."""
    for module, name in (random, "_inst"), (sys.modules.get("numpy.random.mtrand"), "_rand"):
        if module and value is getattr(module, name):
            return module, name
    return None


def generator_state(value: object) -> set[bytes]:
    """The digest of a random generator's state, or nothing for any other value."""
    numpy = sys.modules.get("numpy.random")
    kinds = (random.Random, numpy.Generator, numpy.RandomState, numpy.BitGenerator) if numpy else (random.Random,)
    if not isinstance(value, kinds) or isinstance(value, random.SystemRandom) or _shared_generator(value):
        return set()
    return {hashlib.sha256(cloudpickle.dumps(value)).digest()}
