"""Finds the differences between two results, which are trees of JSON values."""

import collections
import dataclasses
import difflib
import enum
import hashlib
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

# What a build made of one input. `outcome` is DONE, FAILED or BROKEN, and the last two have a `failure`.
Result = dict[str, Any]
DONE = "done"
FAILED = "failed"  # The build has refused the input.
BROKEN = "broken"  # The build has not judged the input: a lost connection, a limit, an internal error.

ABSENT = "(absent)"
# The fields whose keys come from the input, so that a new key is a changed result, and not a new field.
MAPS = {"channels", "signs", "leads", "red", "types", "columns", "members", "cleaned.csv", "grid.csv"}
OUTCOMES = {"outcome", "severity", "needs_look", "state"}
NUMBER = re.compile(r"[-−]?\d+(?:[.,:]\d+)*")
COLUMN = re.compile(r"\.(?P<table>tables\.\w+\.csv)\.?(?P<name>.+)")
LONGEST_TREE = 160


class Kind(enum.Enum):
    """In the order of the report."""

    OUTCOME = "Outcomes"
    TYPE = "Types"
    FIGURE = "Figures"
    NOTE = "Notes"
    TABLE = "Tables of analyses"
    WORDING = "Other words with the same numbers"
    FIELD = "New fields"


@dataclasses.dataclass(frozen=True)
class Difference:
    """`field` is a path such as `persons[Ann].seconds`, and `shape` is the same without its keys.

    `general` is the change without its values. Only a new field and a rewording have one.
    """

    kind: Kind
    row: str
    input: str
    field: str
    shape: str
    old: str
    new: str
    general: str = ""

    @property
    def line(self) -> str:
        return f"{self.row} {self.input} {self.field}: {self.old} → {self.new}".replace("\n", "\\n")

    @property
    def general_line(self) -> str:
        return f"{self.row} * {self.shape}: {self.general}" if self.general else self.line


def digest(content: bytes) -> str:
    return "#" + hashlib.sha256(content).hexdigest()[:12]


def shown(value: object) -> str:
    """A value as JSON. A long tree is cut and gets a digest, so that different values never look alike."""
    if value is ABSENT:
        return ABSENT
    text = json.dumps(value, ensure_ascii=False, sort_keys=True)
    if len(text) <= LONGEST_TREE or is_text(value):
        return text
    return f"{text[:LONGEST_TREE]}… {digest(text.encode())}"


def is_text(value: object) -> bool:
    return isinstance(value, str) or (isinstance(value, list) and all(isinstance(item, str) for item in value))


def children(value: object, shape: str) -> dict[tuple[str, str], Any] | None:
    """The branches of a tree by their steps in `field` and in `shape`, or None for a leaf."""
    if isinstance(value, dict):
        if any(shape.endswith("." + name) for name in MAPS):
            return {(f"[{key}]", "[]"): child for key, child in value.items()}
        return {(f".{key}", f".{key}"): child for key, child in value.items()}
    if isinstance(value, list) and all(isinstance(item, dict) for item in value):
        names = [item.get("name") for item in value]
        named = all(names) and len(set(names)) == len(names)
        return {(f"[{names[index] if named else index}]", "[]"): item for index, item in enumerate(value)}
    return None


def shapes(value: object, shape: str = "") -> Iterator[str]:
    yield shape
    for (_, step), child in (children(value, shape) or {}).items():
        yield from shapes(child, shape + step)


def changes(old: Any, new: Any, field: str = "", shape: str = "") -> Iterator[tuple[str, str, Any, Any]]:
    """Field, shape and both values of each change. A branch that comes or goes is one change."""
    before, after = children(old, shape), children(new, shape)
    if before is not None and after is not None and type(old) is type(new):
        for step in before | after:
            yield from changes(before.get(step, ABSENT), after.get(step, ABSENT), field + step[0], shape + step[1])
        if isinstance(old, list) and list(after) != [step for step in before | after if step in after]:
            yield field, shape, "".join(key for key, _ in before), "".join(key for key, _ in after)  # another order
    elif shown(old) == shown(new):
        return
    elif isinstance(old, list) and isinstance(new, list) and is_text(old + new) and sorted(old) != sorted(new):
        if len(old) == len(new):
            for index, pair in enumerate(zip(old, new, strict=True)):
                yield from changes(pair[0], pair[1], f"{field}[{index}]", shape + "[]")
        else:
            was, now = collections.Counter(old), collections.Counter(new)
            yield field, shape, list((was - now).elements()), list((now - was).elements())
    else:
        yield field, shape, old, new


def rewording(old: object, new: object) -> str:
    """The words that differ between two sentences with the same numbers. Otherwise it is empty."""
    if not (isinstance(old, str) and isinstance(new, str) and " " in old and " " in new):
        return ""
    if NUMBER.findall(old) != NUMBER.findall(new):
        return ""
    before, after = (re.findall(r" ?\w+| ?\W", text) for text in (old, new))
    return ", ".join(
        f"{shown(''.join(before[a:b]))} → {shown(''.join(after[c:d]))}"
        for tag, a, b, c, d in difflib.SequenceMatcher(None, before, after, autojunk=False).get_opcodes()
        if tag != "equal"
    )


def kind_of(shape: str, old: object, new: object) -> Kind:
    last = shape.rpartition(".")[2]
    if shape.startswith(".tables"):
        return Kind.TABLE
    if last in OUTCOMES:
        return Kind.OUTCOME
    if shape.startswith(".types") or last == "unit":
        return Kind.TYPE
    return Kind.NOTE if is_text(old) and is_text(new) and not shape.startswith(".output") else Kind.FIGURE


def differences(row: str, theirs: Mapping[str, Result], ours: Mapping[str, Result]) -> Iterator[Difference]:
    """Compares the results of a row, which are given by input."""
    known = {shape for result in theirs.values() for shape in shapes(result)}
    for name in sorted({*theirs, *ours}):
        tables: dict[str, tuple[Result, Result]] = collections.defaultdict(lambda: ({}, {}))
        for field, shape, old, new in changes(theirs.get(name, {}), ours.get(name, {})):
            kind = kind_of(shape, old, new)
            general = rewording(old, new) if kind is Kind.NOTE else ""
            if shape == ".report.checks":  # A new edition of the checks concerns every input.
                general = f"{old} → {new}"
            # The fields at the top are those of this tool.
            if old is ABSENT and shape not in known and not shape.endswith("[]") and shape.count(".") > 1:
                kind, general = Kind.FIELD, "new"
            if kind is Kind.TABLE and (column := COLUMN.fullmatch(field)):
                before, after = tables[column["table"]]
                before[column["name"]], after[column["name"]] = old, new
            else:
                yield Difference(kind, row, name, field[1:], shape[1:], shown(old), shown(new), general)
        # One row more changes every column, so the changed columns of a table are one difference.
        for table, (before, after) in tables.items():
            yield Difference(Kind.TABLE, row, name, table, table, shown(before), shown(after))
