"""python_names.py FOLDER: prints the public names of a Python package, in the form of offer.txt.

It reads the sources, so it needs none of the package's dependencies. Constructors are left out, because
callers get their objects from `connect` and from methods.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path


def entries(node: ast.stmt) -> Iterator[str]:
    """A parameter appears as `put(0: source)`, or as `ls(recursive=)` when it has no position."""
    match node:
        case ast.FunctionDef(name=name, decorator_list=[ast.Name(id="property")]):
            yield name
        case ast.FunctionDef(name=name, args=arguments):
            yield f"{name}()"
            positional = [it.arg for it in arguments.posonlyargs + arguments.args if it.arg != "self"]
            yield from (f"{name}({index}: {parameter})" for index, parameter in enumerate(positional))
            yield from (f"{name}({it.arg}=)" for it in arguments.kwonlyargs)
        case ast.AnnAssign(target=ast.Name(id=name)) | ast.Assign(targets=[ast.Name(id=name)]):
            yield name
        case ast.ClassDef(bases=bases, body=body):
            yield from (f"is {ast.unparse(base)}" for base in bases)
            yield from (entry for member in body for entry in entries(member))
            for it in ast.walk(node):
                if isinstance(it, ast.Attribute) and isinstance(it.ctx, ast.Store) and ast.unparse(it.value) == "self":
                    yield it.attr


def statements(module: str | None) -> list[ast.stmt]:
    return ast.parse(Path(sys.argv[1], f"{module}.py").read_text(encoding="utf-8")).body


top = statements("__init__")
(exported,) = (ast.literal_eval(it.value) for it in top if isinstance(it, ast.Assign) and "__all__" in entries(it))
modules = {alias.name: it.module for it in top if isinstance(it, ast.ImportFrom) for alias in it.names}
for public in exported:
    (definition,) = (it for it in statements(modules[public]) if getattr(it, "name", "") == public)
    print(f"python millrace.{public}")
    for entry in ("exists", *entries(definition)):
        if not entry.startswith("_") or entry == "__enter__()":
            print(f"  {entry}")
