"""Queries, their parameters and their results."""

import contextlib
import dataclasses
import datetime
import decimal
import json
import re
import struct
import uuid
import warnings
from collections.abc import Mapping, Sequence, Set
from typing import TYPE_CHECKING, Any, BinaryIO

import httpx

from ._errors import MillraceError, MillraceWarning, in_python_terms
from ._http import Http, retry
from ._jobs import Job

if TYPE_CHECKING:
    import pandas
    import pyarrow

MEDIA_TYPES = {"parquet": "application/vnd.apache.parquet", "csv": "text/csv", "jsonl": "application/x-ndjson"}

# The note that lists the columns of a table, which every query has. It is known by its first column.
_COLUMNS = re.compile(
    r"mr://(?:(?!: ).)*: (?!columns? .*(?: is | has |: ))(?:(?!, ).)* (?:(?:STRUCT|MAP|DECIMAL)\(.*|"
    r'(?:U?[A-Z]*INT|U?INTEGER|DOUBLE|FLOAT|VARCHAR|BOOLEAN|DATE|TIME[A-Z_ ]*|INTERVAL|BLOB|UUID|JSON|"NULL")'
    r"[\[\]\d]*(?:, .*)?)"
)

# After the first wait the job is known, so that an interrupt can cancel it.
_FIRST_WAIT_MILLIS = 1000
_WAIT_MILLIS = 10_000


@dataclasses.dataclass(frozen=True)
class Result:
    """All rows of a query. `notes` say how its files were read. `content` is empty when it went to a file."""

    job: str
    notes: list[str]
    format: str
    content: bytes = dataclasses.field(repr=False)
    path: str | None = None

    def to_arrow(self) -> "pyarrow.Table":
        self._require("parquet")
        try:
            import pyarrow.parquet
        except ImportError as error:
            raise ImportError("to_arrow and to_pandas need pyarrow: pip install pandas pyarrow") from error
        file = pyarrow.parquet.ParquetFile(self.path or pyarrow.BufferReader(self.content))
        table = file.read()
        # pyarrow gives these two types of Parquet as bytes.
        for leaf in file.schema:
            kind = str(leaf.logical_type).upper()
            if kind in ("INTERVAL", "UUID") and leaf.path in table.column_names:
                index = table.column_names.index(leaf.path)
                cells = table.column(index).to_pylist()
                table = table.set_column(index, leaf.path, _uuids(cells) if kind == "UUID" else _intervals(cells))
        return table

    def to_pandas(self) -> "pandas.DataFrame":
        """Whole numbers stay whole, also beside NULL. Dates and times become datetime64."""
        table = self.to_arrow()
        import pandas
        import pyarrow

        # A sum of whole numbers comes as a decimal, which pandas would hold as objects.
        for index, field in enumerate(table.schema):
            if field.type == pyarrow.decimal128(38, 0):
                table = table.set_column(index, field.name, _whole(table.column(index)))
        frame = table.to_pandas(date_as_object=False, integer_object_nulls=True)
        for field, column in zip(table.schema, table.columns, strict=True):
            if column.null_count and (pyarrow.types.is_integer(field.type) or pyarrow.types.is_boolean(field.type)):
                dtype = {"u": "UInt64", "i": "Int64", "b": "boolean"}[str(field.type)[0]]
                frame[field.name] = pandas.array(frame[field.name], dtype=dtype)
        return frame

    def to_dicts(self) -> list[dict[str, Any]]:
        """The rows. With the format "jsonl" this needs no pyarrow, and times are text."""
        if self.format == "parquet":
            return list(self.to_arrow().to_pylist())
        self._require("jsonl")
        if self.path is None:
            return [json.loads(line) for line in self.content.splitlines()]
        with open(self.path, "rb") as file:
            return [json.loads(line) for line in file]

    def _require(self, needed: str) -> None:
        if self.format != needed:
            raise MillraceError("INVALID_ARGUMENT", f"result: it is {self.format}: query with format={needed!r}")


def _intervals(cells: list[bytes | None]) -> Any:
    """Durations, unless one has months, which have no fixed length."""
    import pyarrow

    parts = [struct.unpack("<iii", cell) if cell else None for cell in cells]
    if any(part and part[0] for part in parts):
        exact = [part and (part[0], part[1], part[2] * 1_000_000) for part in parts]
        return pyarrow.array(exact, pyarrow.month_day_nano_interval())
    return pyarrow.array([part and part[1] * 86_400_000 + part[2] for part in parts], pyarrow.duration("ms"))


def _uuids(cells: list[bytes | uuid.UUID | None]) -> Any:
    import pyarrow

    texts = [cell and str(uuid.UUID(bytes=cell) if isinstance(cell, bytes) else cell) for cell in cells]
    return pyarrow.array(texts, pyarrow.string())


def _whole(column: Any) -> Any:
    try:
        return column.cast("int64")
    except ValueError:  # too large, so it stays exact as it is
        return column


def parameters_json(parameters: Sequence[object] | Mapping[str, object]) -> object:
    if isinstance(parameters, Mapping):
        return {name: _parameter(value) for name, value in parameters.items()}
    if isinstance(parameters, str | bytes):
        raise TypeError("parameters must be a list or a dict: write [value]")
    return [_parameter(value) for value in parameters]


def _parameter(value: object) -> object:
    if getattr(value, "ndim", 0) == 1 or isinstance(value, list | tuple | Set | range):
        typed = [_typed(item) for item in value]  # type: ignore[attr-defined]
        types = {kind for kind, text in typed if text is not None} or {"VARCHAR"}
        if len(types) > 1 and not types <= {"BIGINT", "HUGEINT", "DOUBLE"}:
            raise TypeError(f"a list as a parameter mixes {' and '.join(sorted(types))}: give values of one type")
        kind = "DOUBLE" if "DOUBLE" in types else max(types)
        if kind == "DOUBLE" and any(own != kind and text and int(text) != float(text) for own, text in typed):
            raise TypeError("a list as a parameter mixes floats with integers that they can't hold: give one type")
        return {"type": f"{kind}[]", "value": [text for _, text in typed]}
    kind, text = _typed(value)
    return {"type": kind, "value": text}


def _typed(value: Any) -> tuple[str, str | None]:
    """The type in DuckDB, and the text that is cast to it."""
    if value is None or type(value).__name__ in ("NAType", "NaTType"):
        return "VARCHAR", None
    if type(value).__name__ == "datetime64":
        return "TIMESTAMP_NS", None if value != value else str(value.astype("datetime64[ns]"))
    if type(value).__module__ == "numpy" and type(value).__name__ != "timedelta64":
        value = value.item()
    match value:
        case str():
            return "VARCHAR", value
        case bool():
            return "BOOLEAN", str(value)
        case int():
            return "BIGINT" if -(2**63) <= value < 2**63 else "HUGEINT", str(int(value))
        case float():
            return "DOUBLE", repr(float(value))
        case decimal.Decimal() if value.is_finite():
            return f"DECIMAL(38, {len(f'{value:f}'.partition('.')[2])})", f"{value:f}"
        case datetime.datetime():
            return "TIMESTAMP" if value.utcoffset() is None else "TIMESTAMPTZ", value.isoformat()
        case datetime.date():
            return "DATE", value.isoformat()
        case datetime.time() if value.tzinfo is None:
            return "TIME", value.isoformat()
        case datetime.timedelta():
            return "INTERVAL", f"{value // datetime.timedelta(microseconds=1)} microseconds"
        case uuid.UUID():
            return "UUID", str(value)
        case bytes():
            return "BLOB", "".join(f"\\x{byte:02x}" for byte in value)
    raise TypeError(f"{value!r} can't be a parameter: use a string, a number, a date or a time, or a list of them")


class Query:
    """One query on its way. A broken answer is fetched again from the same job."""

    def __init__(self, http: Http, sink: BinaryIO) -> None:
        self._http = http
        self._sink = sink
        self.job = ""
        self.notes: list[str] = []

    def run(self, request: object, media_type: str) -> None:
        try:
            while not retry(lambda: self._ask(request, media_type)):
                pass
        except KeyboardInterrupt:
            if self.job:
                with contextlib.suppress(MillraceError):
                    self._http.call("DELETE", f"/jobs/{self.job}")
            raise
        listed = set()
        for note in self.notes:
            table = note.partition(": ")[0]
            if table not in listed and _COLUMNS.fullmatch(note):
                listed.add(table)
            else:
                warnings.warn(note, MillraceWarning, stacklevel=3)

    def _ask(self, request: object, media_type: str) -> bool:
        """Returns whether the rows have come. A query changes nothing, so it is safe to send it again."""
        if self.job:
            asked = self._http.stream("GET", f"/sql/{self.job}", {"wait": _WAIT_MILLIS})
        else:
            headers = {"Accept": media_type}
            asked = self._http.stream("POST", "/sql", {"wait": _FIRST_WAIT_MILLIS}, json=request, headers=headers)
        with asked as response:
            if response.status_code == 202:
                self.job = json.loads(response.read())["job"]["id"]
                return False
            self._receive(response)
        return True

    def _receive(self, response: httpx.Response) -> None:
        self.job = response.headers["x-millrace-job"]
        self._sink.seek(0)
        self._sink.truncate()
        for block in response.iter_bytes():
            self._sink.write(block)
        if "x-millrace-notes-left-out" in response.headers:
            self.notes = Job(self._http, self.job, progress=False).notes
        else:
            self.notes = [in_python_terms(note) for note in json.loads(response.headers["x-millrace-notes"])]
