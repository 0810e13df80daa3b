"""Finds the modules that calls need. Those of the working folder are sent along, and the others are compared."""

import contextlib
import dis
import functools
import importlib.util
import itertools
import os
import sys
import types
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from . import _variables
from ._payloads import Payload
from ._runner import source_digest

# A package brings the files beside its sources, unless they are more than this.
_DATA_BYTES = 16 << 20
_DATA_FILES = 1000


class Modules(NamedTuple):
    """`archive` has the `local` packages. `expected` has the version and the digest of each other module.

    `variables` has the import root and the variables' digests of each imported module. `own` lists the packages
    that are not installed.
    """

    archive: Payload | None
    local: tuple[str, ...]
    expected: tuple[tuple[str, tuple[str, str]], ...]
    own: tuple[str, ...] = ()
    variables: tuple[tuple[str, object], ...] = ()


class _File(NamedTuple):
    """A file in one state, as the key of a cache."""

    name: str
    path: Path
    size: int
    changed: int

    @classmethod
    def at(cls, path: Path, root: Path) -> "_File":
        state = path.stat()
        return cls(path.relative_to(root).as_posix(), path, state.st_size, state.st_mtime_ns)


@functools.lru_cache(maxsize=1024)
def imports(code: types.CodeType, package: str) -> frozenset[str]:
    """The modules that some code imports, also inside its functions."""
    names: set[str] = set()
    steps = [step for step in dis.get_instructions(code) if step.opname != "EXTENDED_ARG"]
    for level, members, step in zip(steps, steps[1:], steps[2:], strict=False):
        if step.opname == "IMPORT_NAME":
            with contextlib.suppress(ImportError):
                name = importlib.util.resolve_name("." * level.argval + step.argval, package)
                names |= {name, *(f"{name}.{member}" for member in members.argval or ())}
    inner = (imports(one, package) for one in code.co_consts if isinstance(one, types.CodeType))
    return frozenset(names.union(*inner))


def needed(names: Iterable[str]) -> Modules:
    """Follows the imports of local modules, so that no other file of the working folder is sent."""
    waiting, seen = set(names), set[str]()
    packages: dict[str, list[_File]] = {}
    expected, editable = {}, set()
    while waiting:
        name = waiting.pop()
        seen.add(name)
        top = name.partition(".")[0]
        if top in ("__main__", "cloudpickle"):
            continue
        if top not in packages:
            places = _places(top)
            packages[top] = [file for place in places if _is_local(place) for file in _files(place)]
            waiting |= {top}.union(*map(_imports_of, packages[top])) - seen
            # Any file of a package that is not installed may have been edited.
            if top not in sys.stdlib_module_names and not all(map(_is_installed, places)):
                editable.add(top)
                waiting |= {one for one in list(sys.modules) if one.startswith(f"{top}.")} - seen
        if not packages[top] and top not in sys.stdlib_module_names:
            expected[name] = _fingerprint(name)
    files = tuple(sorted(itertools.chain(*packages.values())))
    local = tuple(sorted(top for top in packages if packages[top]))
    own, variables = tuple(sorted(editable.union(local))), []
    for name in sorted(seen):
        module = sys.modules.get(name)
        if isinstance(module, types.ModuleType) and (name in expected or name.partition(".")[0] in local):
            root = _variables.import_root(module)
            variables.append((name, (root, tuple(_variables.digests(module, root, own).items()))))
    return Modules(_archive(files) if files else None, local, tuple(sorted(expected.items())), own, tuple(variables))


def _places(top: str) -> list[Path]:
    """The file of a module, or the folders of a package."""
    try:
        spec = importlib.util.find_spec(top)
    except (ImportError, ValueError):
        return []
    places = spec and (spec.submodule_search_locations or (spec.has_location and [spec.origin]))
    return [Path(os.path.abspath(place)) for place in places or () if place and os.path.exists(place)]


def _is_installed(place: Path) -> bool:
    return bool({"site-packages", "dist-packages"} & set(place.parts)) or place.is_relative_to(Path(os.__file__).parent)


def _is_local(place: Path) -> bool:
    script = getattr(sys.modules.get("__main__"), "__file__", None)
    folders = [Path.cwd(), *([Path(script).resolve().parent] if script else [])]
    return not _is_installed(place) and any(map(place.parent.resolve().is_relative_to, folders))


def _files(place: Path) -> list[_File]:
    """Nothing when it has compiled code, which need not run on the workers."""
    paths = [place] if place.is_file() else []
    for folder, folders, names in os.walk(place):
        folders[:] = [name for name in folders if name != "__pycache__" and not name.startswith(".")]
        paths += [Path(folder, name) for name in names if not name.startswith(".")]
    if any(path.suffix in (".so", ".pyd") for path in paths):
        return []
    with_data = len(paths) <= _DATA_FILES and (place / "__init__.py").exists()
    files = [_File.at(path, place.parent) for path in paths if (with_data or path.suffix == ".py") and path.is_file()]
    small = sum(file.size for file in files) <= _DATA_BYTES
    return [file for file in files if small or file.name.endswith(".py")]


@functools.lru_cache(maxsize=4096)
def _imports_of(file: _File) -> frozenset[str]:
    with contextlib.suppress(SyntaxError, ValueError):  # the call that imports it reports that
        if file.name.endswith(".py"):
            code = compile(file.path.read_bytes(), file.name, "exec")
            return imports(code, file.name.rpartition("/")[0].replace("/", "."))
    return frozenset()


@functools.lru_cache(maxsize=4)
def _archive(files: tuple[_File, ...]) -> Payload:
    return Payload.of_files((file.name, file.path.read_bytes()) for file in files)


def _fingerprint(name: str) -> tuple[str, str]:
    fields = getattr(sys.modules.get(name), "__dict__", {})
    file = fields.get("__file__")
    for place in () if file or "." in name else _places(name):
        file = str(place / "__init__.py" if place.is_dir() else place)
    return str(fields.get("__version__", "")), source_digest(file)
