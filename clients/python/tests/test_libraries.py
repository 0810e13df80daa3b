"""The package with the libraries of libraries.yml. The workers must see this Python in `compute.sandbox-folders`."""

import datetime
import decimal
import gc
import os
import pickle
import shutil
import subprocess
import sys
import warnings
from pathlib import Path
from typing import Any

import deltalake
import fsspec
import numpy
import pandas
import pyarrow
import pyarrow.dataset
import pytest
from fsspec.tests import abstract

import millrace
from support import Account, Relay, fails, put_environment

pytestmark = pytest.mark.usefixtures("mr")


class TestFsspec(
    abstract.AbstractCopyTests,  # type: ignore[misc]
    abstract.AbstractGetTests,  # type: ignore[misc]
    abstract.AbstractPutTests,  # type: ignore[misc]
    abstract.AbstractOpenTests,  # type: ignore[misc]
    abstract.AbstractPipeTests,  # type: ignore[misc]
    abstract.AbstractFixtures,  # type: ignore[misc]
):
    @pytest.fixture
    def fs(self) -> Any:
        return fsspec.filesystem("mr")

    @pytest.fixture
    def fs_path(self, place: str) -> str:
        return place.removeprefix("mr://").removesuffix("/")

    @pytest.fixture
    def supports_empty_directories(self) -> bool:
        return False


def test_libraries_read_and_write_stored_files(place: str) -> None:
    import dask.dataframe
    import polars
    import xarray

    frame = pandas.DataFrame({"ward": ["A", "B"], "hr": [98, 140]})
    frame.to_parquet(f"{place}a.parquet")
    pandas.read_parquet(f"{place}a.parquet").to_csv(f"{place}a.csv", index=False)
    frame.to_csv(f"{place}a.csv", index=False, header=False, mode="a")
    assert list(pandas.read_csv(f"{place}a.csv")["hr"]) == [98, 140, 98, 140]
    frame.to_parquet(f"{place}wards", partition_cols=["ward"])
    assert list(pandas.read_parquet(f"{place}wards")["ward"]) == ["A", "B"]
    dask.dataframe.read_csv(f"{place}*.csv", blocksize=16).to_parquet(f"{place}dask")
    assert dask.dataframe.read_parquet(f"{place}dask")["hr"].sum().compute() == 476
    with fsspec.open(f"{place}p.parquet", "wb") as file:
        polars.read_csv(f"{place}a.csv").write_parquet(file)
    with fsspec.open(f"{place}p.parquet") as file:
        assert polars.read_parquet(file)["hr"].sum() == 476
    assert polars.read_parquet(f"{place}p.parquet", use_pyarrow=True)["hr"].sum() == 476
    wards = pyarrow.dataset.dataset(f"{place}wards".removeprefix("mr://"), filesystem=fsspec.filesystem("mr"))
    assert polars.scan_pyarrow_dataset(wards).collect()["hr"].sum() == 238
    with fsspec.open(f"{place}p.csv", "wb") as file:
        polars.from_pandas(frame).write_csv(file)
    assert pandas.read_csv(f"{place}p.csv").equals(frame)
    with fsspec.open(f"{place}x.nc", "wb") as file:
        xarray.Dataset({"hr": ("time", [1.5, 2])}).to_netcdf(file, engine="scipy")
    with pickle.loads(pickle.dumps(fsspec.open(f"{place}x.nc"))) as file:
        assert xarray.open_dataset(file)["hr"].sum() == 3.5


def test_the_file_system_loses_no_file(place: str) -> None:
    fs = fsspec.filesystem("mr")
    fs.pipe({f"{place}d/a": b"0123", f"{place}d/e/a": b"2"})
    with pytest.raises(ZeroDivisionError), fs.open(f"{place}d/a", "wb") as file:
        file.write(b"%f" % (1 / 0))
    for source, target in ("d/a", "d/"), ("d/*", "d/e/"):
        with pytest.raises(shutil.SameFileError):
            fs.mv(place + source, place + target, recursive=True)
    with pytest.raises(IsADirectoryError):
        fs.rm(f"{place}d")
    fs.mv(f"{place}d", f"{place}d/in", recursive=True)
    assert [f"mr://{name}" for name in fs.find(place)] == [f"{place}d/in/a", f"{place}d/in/e/a"]
    assert fs.cat_file(f"{place}d/in/a", 1, 3) == b"12"


def test_a_range_is_fetched_without_reading_ahead(relay: Relay, place: str) -> None:
    content = os.urandom(1 << 20)
    fs = fsspec.filesystem("mr")
    fs.pipe(f"{place}a", content)
    before = relay.passed["down"]
    for start, end in (5000, 9096), (-10, None), (100, -1048000), (7, 7), (len(content) - 1, len(content) + 5):
        assert fs.cat_file(f"{place}a", start, end) == content[start:end]
    assert 4096 < relay.passed["down"] - before < 20_000


def test_a_pickle_works_in_other_processes_but_has_no_token(mr: millrace.Client, account: Account, place: str) -> None:
    import dask.dataframe

    def python(code: str, given: bytes = b"", **variables: str) -> bytes:
        clean = {name: value for name, value in os.environ.items() if not name.startswith("MILLRACE")}
        clean["PYTHONPATH"] = str(Path(millrace.__file__).parents[1])
        words = [sys.executable, "-c", f"import fsspec, millrace, pickle, sys; {code}"]
        done = subprocess.run(words, input=given, env=clean | variables, capture_output=True)
        return done.stdout + done.stderr

    (name,) = mr.put(b"a\n1\n", f"{place}a.csv")
    file, frame = pickle.dumps(fsspec.filesystem("mr").open(name)), pickle.dumps(dask.dataframe.read_csv(name))
    assert account.token.encode() not in file + frame
    mr.put(b"newer", name)
    read = "sys.stdout.buffer.write(pickle.load(sys.stdin.buffer).read())"
    assert python(read, file) == b"a\n1\n"
    save = f"millrace.connect(); sys.stdout.buffer.write(pickle.dumps(fsspec.filesystem('mr').open('{name}')))"
    for end in "", "; sys.stdout.flush(); import os; os._exit(0)":
        saved = python(save + end, MILLRACE_URL=os.environ["MILLRACE_URL"], MILLRACE_TOKEN=account.token)
        assert b"there is no token" in python(read, saved)
    assert b"there is no token" in python(read, saved, MILLRACE_TOKEN=account.token, MILLRACE_URL="localhost")
    assert python(read, saved, MILLRACE_TOKEN=account.token) == pickle.loads(saved).read() == b"newer"


@pytest.mark.filterwarnings("error::millrace.MillraceWarning")
def test_calls_read_data_that_spans_several_files(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    import tifffile
    import zarr

    put_environment(mr, f"{place}env", f"exec {sys.executable}", tmp_path)
    planes = "".join(
        f'<TiffData FirstZ="{z}" PlaneCount="1"><UUID FileName="{z}.ome.tif">{z}</UUID></TiffData>' for z in range(3)
    )
    sizes = 'DimensionOrder="XYZCT" Type="uint8" SizeX="2" SizeY="2" SizeZ="3" SizeC="1" SizeT="1"'
    for z in range(3):
        xml = f'<?xml version="1.0"?><OME UUID="{z}"><Image><Pixels {sizes}>{planes}</Pixels></Image></OME>'
        tifffile.imwrite(tmp_path / "plane", numpy.full((2, 2), 10 * z + 10, "uint8"), description=xml, metadata=None)
        mr.put(tmp_path / "plane", f"{place}series/{z}.ome.tif")
    zarr.save(tmp_path / "array", numpy.arange(4))
    mr.put(tmp_path / "array", place)
    series, array = millrace.StoredPath(f"{place}series"), millrace.StoredPath(f"{place}array")
    with mr.executor(f"{place}env") as executor:
        assert list(executor.submit(lambda it: tifffile.imread(it / "0.ome.tif")[:, 0, 0], series).result()) == [
            10,
            20,
            30,
        ]
        assert executor.submit(lambda it: zarr.open(it, mode="r")[:], array).result().sum() == 6
        with pytest.warns(millrace.MillraceWarning, match="lazy array"):
            executor.submit(zarr.open, array, mode="r").result()
        with pytest.raises(ValueError, match="StoredPath"):
            executor.submit(pandas.read_csv, f"{place}a.csv").result()


class Unprintable:
    def __str__(self) -> str:
        raise ValueError("halfway")


def fail_halfway(name: str, mode: str, **options: Any) -> None:
    with fsspec.open(name, mode, **options) as file:
        file.write(b"half" if "b" in mode else "half")
        raise ValueError("halfway")


@pytest.mark.filterwarnings("ignore:.*nothing was stored")
@pytest.mark.parametrize(
    "write",
    [
        lambda name: pandas.DataFrame({"a": [1, Unprintable()]}).to_csv(name, chunksize=1),
        lambda name: pandas.DataFrame({"a": [1, Unprintable()]}).to_csv(name, compression="gzip"),
        lambda name: pandas.DataFrame({"a": ["ж"]}).to_csv(name, encoding="ascii", mode="a"),
        lambda name: pandas.DataFrame({"a": [1]}).to_parquet(name, compression="unknown"),
        lambda name: pandas.DataFrame({"a": [{}]}).to_parquet(name),
        lambda name: pandas.DataFrame({"a": [pandas.Timestamp(1)]}).to_parquet(name, coerce_timestamps="ms"),
        lambda name: fail_halfway(name, "wb"),
        lambda name: fail_halfway(name, "w", compression="gzip"),
        lambda name: fail_halfway(name, "w", encoding="unknown"),
    ],
)
def test_a_failed_write_stores_nothing(mr: millrace.Client, place: str, write: Any) -> None:
    mr.put(b"good", f"{place}old")
    before = mr.ls(place)
    for name in "old", "new":
        with pytest.raises((ValueError, LookupError, pyarrow.ArrowException)):
            write(place + name)
    gc.collect()
    assert mr.ls(place) == before


def test_a_write_in_an_error_handler_or_without_close_is_stored(place: str) -> None:
    fs = fsspec.filesystem("mr")
    try:
        fs.cat(f"{place}a")
    except FileNotFoundError:
        pandas.DataFrame({"a": [1]}).to_csv(f"{place}a", index=False)
    fs.open(f"{place}b", "w").write("text")
    fs.open(f"{place}c", "wb").write(b"bytes")
    with fs.transaction:
        fs.pipe(f"{place}d", b"")
        with pytest.warns(millrace.MillraceWarning, match="nothing was stored"), pytest.raises(ValueError):
            fail_halfway(f"{place}e", "w")
    assert list(fs.cat(f"{place}*").values()) == [b"a\n1\n", b"text", b"bytes", b""]


def test_a_name_with_brackets_means_its_own_file(place: str) -> None:
    fs = fsspec.filesystem("mr")
    fs.pipe({place + name: name.encode() for name in ("a[1]", "a1", "a2", "d[1]/b", "d1/b")})
    assert fs.cat(f"{place}a[1]") == b"a[1]"
    fs.rm(f"{place}a[1]")
    fs.rm(f"{place}d[1]", recursive=True)
    fs.rm(f"{place}a[2-9]")
    assert [f"mr://{name}" for name in fs.find(place)] == [f"{place}a1", f"{place}d1/b"]


@pytest.mark.parametrize("source", ["f@", "d@", "d@/", "d@/a"])
@pytest.mark.parametrize("target", ["new", "new/", "old"])
def test_brackets_do_not_change_where_a_file_goes(place: str, tmp_path: Path, source: str, target: str) -> None:
    fs = fsspec.filesystem("mr")

    def outcome(folder: str, mark: str) -> list[str]:
        stored, local = f"{place}{folder}/", tmp_path / folder
        fs.pipe({stored + name.replace("@", mark): b"" for name in ("f@", "f1", "d@/a", "d@/e/b", "old/c")})
        (local / "old").mkdir(parents=True)
        fs.get(stored + source.replace("@", mark), f"{local}/{target}", recursive=True)
        fs.mv(stored + source.replace("@", mark), stored + target, recursive=True)
        names = [*fs.find(stored), *(str(file) for file in local.rglob("*") if file.is_file())]
        return sorted(name.replace(f"/{folder}/", "/").replace(mark, "@") for name in names)

    assert outcome("marked", "[1]") == outcome("plain", "@")


def test_the_log_and_the_schema_of_a_delta_table_decide(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    noon = datetime.datetime(2027, 1, 13, 12, tzinfo=datetime.timezone.utc)
    rows = [
        {"id": index, "dose": dose, "code": code, "at": noon, "cost": decimal.Decimal("1.10"), "ok": True}
        for index, (dose, code) in enumerate(
            [(2.5, "1"), (2.5, "1"), (9.5, "NULL"), (10, "a/b %"), (10, None), (11, "2")]
        )
    ]
    deltalake.write_deltalake(tmp_path, pyarrow.Table.from_pylist(rows), partition_by=list(rows[0])[1:])
    table = deltalake.DeltaTable(tmp_path)
    table.delete("id in (0, 5)")
    table.alter.add_columns(deltalake.Field("late", "long"))
    table.create_checkpoint()
    (tmp_path / "_delta_log" / f"{0:020}.json").unlink()
    mr.put(tmp_path, f"{place}t")
    with pytest.warns(millrace.MillraceWarning, match="Delta table"):
        assert mr.sql(f"from '{place}t/' order by id").to_dicts() == [row | {"late": None} for row in rows[1:5]]
        for name, ids in ("t/dose=2.5/code=1/", [1]), ("**/*.parquet", [1, 2, 3, 4]), ("t/dose=11*/", []):
            assert list(mr.sql(f"select id from '{place}{name}' order by id").to_pandas()["id"]) == ids
    assert mr.run(["sql", "--query=select id from '{}'"], f"{place}t/dose=2.5/").read() == b"id\n1\n"
    query = ["sql", "--query=select id from '{}'"]
    mr.run(query, f"{place}t/dose=10*/", output=f"{place}each/", each=True).wait()
    with fails("INVALID_ARGUMENT", "outdated rows"):
        mr.run(query, f"{place}t/", output=f"{place}all/", each=True)


def local_ids(folder: Path, name: str) -> list[int]:
    """Queries local files with the command line."""
    command = [os.environ["MILLRACE"], "sql", "--csv", f"select id from '{name}' order by id"]
    output = subprocess.run(command, cwd=folder, check=True, stdout=subprocess.PIPE, text=True).stdout
    return [int(line) for line in output.split()[1:]]


@pytest.mark.filterwarnings("ignore::millrace.MillraceWarning")
@pytest.mark.parametrize("layout", ["partitions", "subfolders"])
def test_every_name_of_a_delta_table_gives_the_rows_of_deltalake(
    mr: millrace.Client, place: str, tmp_path: Path, layout: str
) -> None:
    root = tmp_path / "t"
    rows = pyarrow.table({"id": range(12), "ward": ["A", "B"] * 6})
    deltalake.write_deltalake(root, rows, partition_by=["ward"] if layout == "partitions" else None)
    deltalake.DeltaTable(root).delete("id < 5")
    part = "ward=A" if layout == "partitions" else "data/2027"
    if layout == "subfolders":
        (root / part).mkdir(parents=True)
        for file in root.glob("*.parquet"):
            file.rename(root / part / file.name)
        for commit in root.glob("_delta_log/*.json"):
            commit.write_text(commit.read_text().replace('"path":"', f'"path":"{part}/'))
    (tmp_path / "link").symlink_to(root / part)
    live = deltalake.DeltaTable(root).to_pyarrow_table().to_pylist()
    whole = sorted(row["id"] for row in live)
    in_part = sorted(row["id"] for row in live if layout == "subfolders" or row["ward"] == "A")
    assert len(whole) == 7

    mr.put(root, f"{place}t")
    for name, ids in ("t/", whole), ("t/**/*.parquet", whole), (f"t/{part}/", in_part), (f"t/{part}/*", in_part):
        assert list(mr.sql(f"select id from '{place}{name}' order by id").to_pandas()["id"]) == ids
    assert local_ids(tmp_path, "t/**/*.parquet") == whole
    assert local_ids(tmp_path, "link/") == local_ids(root / part, "*.parquet") == in_part
    assert local_ids(root / part, "./") == in_part

    deltalake.DeltaTable(root).delete()
    deltalake.DeltaTable(root).vacuum(retention_hours=0, dry_run=False, enforce_retention_duration=False)
    assert local_ids(tmp_path, "t/") == []


def test_durations_and_long_integers_survive(mr: millrace.Client, place: str) -> None:
    from pyarrow import parquet

    wait = datetime.timedelta(seconds=90)
    for unit in "s", "ms", "us", "ns":
        kind = pyarrow.duration(unit)
        columns = {"Wait": pyarrow.array([wait], kind), "laps": pyarrow.array([[wait]], pyarrow.list_(kind))}
        with fsspec.open(f"{place}{unit}.parquet", "wb") as file:
            parquet.write_table(pyarrow.table(columns), file)
    with pytest.warns(millrace.MillraceWarning, match="durations"):
        query = f"select distinct Wait, epoch(laps[1]) lap from '{place}'"
        assert mr.sql(query).to_dicts() == [{"Wait": wait, "lap": 90}]
    pandas.DataFrame({"Wait": [pandas.Timedelta(1)]}).to_parquet(f"{place}tiny.parquet")
    with fails("ANSWER_NEEDED", "answers={'durations': 'seconds'}"):
        mr.sql(query)
    assert mr.sql(f"select min(Wait) n from '{place}'", answers={"durations": "seconds"}).to_dicts() == [{"n": 1e-9}]
    huge, long = 2**70 + 1, 2**53 + 1
    row = mr.sql(f"select [{huge}] a, {{n: [{huge}]}} b, [{long}, null] c").to_pandas().iloc[0]
    assert [int(row["a"][0]), int(row["b"]["n"][0]), int(row["c"][0])] == [huge, huge, long]


def test_calls_get_frames_and_fresh_random_numbers(mr: millrace.Client, account: Account, tmp_path: Path) -> None:
    put_environment(mr, f"{account.name}/environments/data", f"exec {sys.executable}", tmp_path)
    normal = numpy.random.normal
    rng: Any = numpy.random.default_rng(1)
    with mr.executor("data") as executor:
        with warnings.catch_warnings():
            warnings.simplefilter("error", millrace.MillraceWarning)
            assert executor.submit(lambda it: it["a"].max(), pandas.DataFrame({"a": ["x", "y"]})).result() == "y"
            drawn = executor.map(lambda own: (normal(), numpy.random.rand(), own.random()), rng.spawn(100))
            assert len({number for numbers in drawn for number in numbers}) == 300
        with pytest.warns(millrace.MillraceWarning, match="rng.spawn"):
            executor.map(lambda _: rng.random(), range(2))
    rows = pandas.DataFrame({"seed": [1, 2], "dose": [0.5, None]})
    assert mr.run('echo "$seed:$dose"', rows=rows, shell=True).read() == b"1:0.5\n2:\n"
