"""Writes resources/fixtures.zip: tables from the real pyarrow and deltalake packages.

types/NAME.parquet has the columns id and v, where v has that type. Its first row holds an everyday
value, its second an extreme one, and its third a null.
"""

import shutil
import tempfile
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
from deltalake import DeltaTable, write_deltalake

UNITS = {"s": 1, "ms": 10**3, "us": 10**6, "ns": 10**9}
YEAR_2027 = 1_799_827_201
YEAR_9999 = 253_402_214_400


def columns() -> dict[str, pa.Array]:
    cases: dict[str, tuple[pa.DataType, object, object]] = {
        "null": (pa.null(), None, None),
        "bool": (pa.bool_(), True, False),
        "float16": (pa.float16(), 36.5, 65504.0),
        "float32": (pa.float32(), 36.6, 3.4e38),
        "float64": (pa.float64(), 36.6, 1.2345678901234567e300),
        "decimal32": (pa.decimal32(4, 1), Decimal("36.6"), Decimal("-999.9")),
        "decimal64": (pa.decimal64(18, 4), Decimal("36.6"), Decimal("99999999999999.9999")),
        "decimal128_whole": (pa.decimal128(38, 0), Decimal(36), Decimal("9" * 38)),
        "decimal128": (pa.decimal128(38, 30), Decimal("36.6"), Decimal("1." + "1" * 30)),
        "decimal256": (pa.decimal256(50, 2), Decimal("36.5"), Decimal("1" * 48)),
        "date32": (pa.date32(), YEAR_2027 // 86400, YEAR_9999 // 86400),
        "date64": (pa.date64(), 0, YEAR_9999 * 1000),
        "string": (pa.string(), "abc", "007"),
        "string_numbers": (pa.string(), "98", "36.6"),
        "large_string": (pa.large_string(), "abc", "é"),
        "string_view": (pa.string_view(), "abc", "é"),
        "dictionary": (pa.dictionary(pa.int8(), pa.string()), "a", "b"),
        "binary": (pa.binary(), b"abc", b"\xff\x00"),
        "large_binary": (pa.large_binary(), b"abc", b"\xff\x00"),
        "fixed_binary": (pa.binary(2), b"ab", b"\xff\x00"),
        "uuid": (pa.uuid(), b"a" * 16, b"\xff" * 16),
        "json": (pa.json_(), '{"a":1}', "[2]"),
        "list": (pa.list_(pa.int64()), [36], [2**63 - 1]),
        "large_list": (pa.large_list(pa.bool_()), [True], []),
        "fixed_list": (pa.list_(pa.float32(), 1), [36.6], [0.1]),
        "struct": (pa.struct({"a": pa.int64()}), {"a": 36}, {"a": 2**63 - 1}),
        "struct_float": (pa.struct({"a": pa.float32()}), {"a": 36.6}, {"a": 0.1}),
        "map": (pa.map_(pa.string(), pa.int64()), [("a", 36)], [("b", 2**63 - 1)]),
    }
    for bits in (8, 16, 32, 64):
        cases[f"int{bits}"] = (pa.type_for_alias(f"int{bits}"), 36, 1 - 2 ** (bits - 1))
        cases[f"uint{bits}"] = (pa.type_for_alias(f"uint{bits}"), 36, 2**bits - 1)
    for unit, scale in UNITS.items():
        extreme = (YEAR_2027 if unit == "ns" else YEAR_9999) * scale + 1
        cases[f"timestamp_{unit}"] = (pa.timestamp(unit), YEAR_2027 * scale, extreme)
        cases[f"zoned_{unit}"] = (pa.timestamp(unit, "Europe/Berlin"), YEAR_2027 * scale, extreme)
        cases[f"time_{unit}"] = ((pa.time32 if scale <= 1000 else pa.time64)(unit), 60 * scale, 86400 * scale - 1)
        cases[f"duration_{unit}"] = (pa.duration(unit), 60 * scale, 86400 * scale - 1)
    return {name: pa.array([usual, extreme, None], kind) for name, (kind, usual, extreme) in cases.items()}


def write_delta(folder: Path) -> None:
    """Leaves the rows 2, 3 and 8, and a log that starts with the checkpoint of version 2."""
    for rows in ({"ward": ["a b", "c"], "n": [1, 2]}, {"ward": ["a b", "d"], "n": [3, 4]}):
        write_deltalake(folder, pa.table(rows), partition_by=["ward"], mode="append")
    DeltaTable(folder).delete("n = 1")
    DeltaTable(folder).create_checkpoint()
    DeltaTable(folder).delete("n = 4")
    write_deltalake(folder, pa.table({"ward": ["c"], "n": [8]}), mode="append")
    for version in (0, 1):
        (folder / "_delta_log" / f"{version:020}.json").unlink()


def main() -> None:
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        (folder / "types").mkdir()
        for name, values in columns().items():
            pq.write_table(pa.table({"id": [0, 1, 2], "v": values}), folder / "types" / f"{name}.parquet")
        pq.write_table(pa.table({"t": [1], "T": [37], "n": [5]}), folder / "case.parquet")
        pq.write_table(pa.table({"T": [39], "t": [3], "n": [5]}), folder / "case-swapped.parquet")
        pq.write_table(pa.table({"s": [{"t": 1, "T": 37}]}), folder / "case-nested.parquet")
        write_delta(folder / "delta")
        shutil.make_archive(str(Path(__file__).parent / "resources" / "fixtures"), "zip", folder)


if __name__ == "__main__":
    main()
