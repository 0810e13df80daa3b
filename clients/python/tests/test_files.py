"""put, get, open and ls."""

import contextlib
import io
import os
import random
import zipfile
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

import millrace
from millrace import _download, _progress, _upload
from millrace._names import Name
from millrace._writer import Writer
from support import MIB, Relay, fails

LARGE = random.Random(1).randbytes(10 * MIB + 7)


def tree(folder: Path) -> dict[str, bytes]:
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def interrupt_after(monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    def move_to(_: object, done: int) -> None:
        if done >= size:
            raise KeyboardInterrupt

    monkeypatch.setattr(_progress.Bar, "move_to", move_to)


def test_glob_has_character_classes(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    for name in "a0", "a2", "a3", "a-", "a]", "a[", "a/0", "b/2", "b1":
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    mr.put(f"{tmp_path}/", place)
    for head in "a", "[ab]", "[!a]/", "**/", "?":
        for tail in "[0-2]", "[!0-2]", "[]-]", "[[]", "[", "[!x]0", "[^0]", "[!]]*":
            local = (path.relative_to(tmp_path) for path in tmp_path.glob(head + tail) if path.is_file())
            assert mr.glob(place + head + tail) == sorted(f"{place}{path}" for path in local), head + tail
    literal = mr.put(b"", f"{place}b[1]")
    with pytest.warns(millrace.MillraceWarning, match="b1 was left out"):
        assert mr.glob(f"{place}b[1]*") == literal


def test_a_folder_comes_back_as_it_was(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    files = {"a b+c&d=%20#.txt": b"1", "empty": b"", "größe/日本語.csv": b"22"}
    for name, content in files.items():
        (tmp_path / "in" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "in" / name).write_bytes(content)
    (tmp_path / "in/link").symlink_to("empty")
    with pytest.warns(match="link: left out"):
        assert mr.put(tmp_path / "in", place) == [f"{place}in/{name}" for name in files]
    assert [(entry.name.removeprefix(place), entry.size) for entry in mr.ls(f"{place}in")] == [
        ("in/a b+c&d=%20#.txt", 1),
        ("in/empty", 0),
        ("in/größe/", 0),
    ]
    mr.get(f"{place}in", tmp_path / "out")
    assert tree(tmp_path / "out") == files
    assert mr.get(f"{place}in/empty", tmp_path) == [tmp_path / "empty"]
    assert mr.put(f"{tmp_path}/out/größe/", f"{place}x/") == [f"{place}x/日本語.csv"]


def test_a_symbolic_link_is_marked_and_never_read_silently(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    mr.put(b"real.csv", f"{place}path")
    source = Name.parse(f"{place}path")
    link = Name.parse(f"{place}link.csv")
    mr.request("POST", "/copy", json={"source": source._asdict(), **link._asdict(), "file": {"kind": "link"}})
    assert [entry.is_link for entry in mr.ls(place)] == [True, False]
    with pytest.warns(match="symbolic link"), mr.open(f"{place}link.csv") as file:
        assert file.read() == b"real.csv"
    with fails("INVALID_KEY", "symbolic link"):
        mr.get(f"{place}link.csv", tmp_path)
    with fails("BAD_INPUT", "symbolic link"):
        mr.run("count", f"{place}link.csv")


def test_failures_have_codes(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    for name in f"{place}absent", f"{place}absent/":
        with fails("NO_SUCH_KEY"):
            mr.get(name, tmp_path)
    with fails("NO_SUCH_BUCKET"):
        mr.put(b"", "no-such-bucket/a")
    with fails("INVALID_BUCKET_NAME"):
        mr.ls("../users")
    with pytest.raises(FileNotFoundError):
        mr.put(tmp_path / "absent", place)


def test_an_open_file_seeks_and_keeps_its_version(mr: millrace.Client, place: str) -> None:
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as writer:
        writer.writestr("large", LARGE[:MIB])
        writer.writestr("small", "text")
    mr.put(archive.getvalue(), f"{place}a")
    with mr.open(f"{place}a") as file:
        mr.put("é\nb\n".encode(), f"{place}a")
        reader = zipfile.ZipFile(file)
        assert (reader.read("small"), reader.read("large")) == (b"text", LARGE[:MIB])
    with mr.open(f"{place}a", "r") as text:
        assert list(text) == ["é\n", "b\n"]


def test_transfers_go_on_after_a_broken_connection(relay: Relay, place: str, tmp_path: Path) -> None:
    (tmp_path / "large").write_bytes(LARGE)
    relay.limit = 3 * MIB
    relay.mr.put(tmp_path / "large", place)
    cuts = relay.cuts
    relay.mr.get(f"{place}large", tmp_path / "copy")
    assert 3 <= cuts <= relay.cuts - 3
    assert tree(tmp_path) == {"large": LARGE, "copy": LARGE}


def test_a_later_call_continues_an_interrupted_one(relay: Relay, place: str, tmp_path: Path) -> None:
    (tmp_path / "large").write_bytes(LARGE)
    with pytest.MonkeyPatch.context() as patch, pytest.raises(KeyboardInterrupt):
        interrupt_after(patch, 6 * MIB)
        relay.mr.put(tmp_path / "large", place)
    assert relay.mr.ls(place) == []
    assert len(relay.mr.request("GET", "/uploads")["uploads"]) == 1
    relay.mr.put(tmp_path / "large", place)
    assert relay.mr.request("GET", "/uploads")["uploads"] == []

    for damaged in False, True:
        out = tmp_path / str(damaged)
        with pytest.MonkeyPatch.context() as patch, pytest.raises(KeyboardInterrupt):
            interrupt_after(patch, 9 * MIB)
            relay.mr.get(place, out)
        (part,) = out.iterdir()
        assert part.name != "large"
        if damaged:
            part.write_bytes(bytes(MIB))
        before = relay.passed["down"]
        relay.mr.get(place, out)
        assert tree(out) == {"large": LARGE}
        assert damaged or relay.passed["down"] - before < 5 * MIB


def test_a_file_that_changes_is_not_stored(
    mr: millrace.Client, place: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "log").write_bytes(LARGE[: 2 * MIB])
    monkeypatch.setattr(_upload, "SMALL_BYTES", MIB)
    monkeypatch.setattr(_progress.Bar, "move_to", lambda *_: os.utime(tmp_path / "log", (1, 1)))
    with fails("INPUT_CHANGED"):
        mr.put(tmp_path / "log", place)
    assert mr.ls(place) == []


def test_a_download_stays_in_its_folder(
    mr: millrace.Client, place: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_download, "WINDOWS", True)
    refused = ["../x", "a/../../x", "/x", "..\\x", "C:x", "good:stream", "NUL.txt", "good.", "link/x", "good/x"]
    for key in "good", *refused:
        mr.put(b"1", place + key)
    (tmp_path / "out").mkdir()
    (tmp_path / "out/link").symlink_to(tmp_path)
    with fails("INVALID_KEY", f"{len(refused)} of {len(refused) + 1} left out"):
        mr.get(place, tmp_path / "out")
    assert [name for _, _, names in os.walk(tmp_path) for name in names] == ["good"]


def test_a_name_that_is_too_long_stops_no_other_file(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    for key in "a" * 300, "b" * 300 + "/x", "z":
        mr.put(b"1", place + key)
    with fails("INVALID_KEY", "2 of 3 left out"):
        mr.get(place, tmp_path)
    assert tree(tmp_path) == {"z": b"1"}


def test_a_private_file_stays_private_and_a_pipe_stays(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    mr.put(b"1", f"{place}a")
    private, pipe = tmp_path / "private.csv", tmp_path / "pipe.csv"
    private.touch(0o600)
    os.mkfifo(pipe)
    mr.get(f"{place}a", private)
    assert (private.read_bytes(), private.stat().st_mode & 0o777) == (b"1", 0o600)
    mr.sql("select 2 n", output=private)
    assert (private.read_bytes(), private.stat().st_mode & 0o777) == (b"n\n2\n", 0o600)
    with fails("INVALID_KEY", "not an ordinary file"):
        mr.get(f"{place}a", pipe)
    with fails("INVALID_KEY", "not an ordinary file"):
        mr.sql("select 2 n", output=pipe)
    assert pipe.is_fifo()


def test_names_that_differ_by_case_are_never_merged(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    """Its temporary folder may be on either kind of file system."""
    files = {"A/x": b"1", "Scan.txt": b"2", "a/x": b"3", "scan.txt": b"4"}
    for key, content in files.items():
        mr.put(content, place + key)
    for _ in range(2):
        if tmp_path.with_name(tmp_path.name.upper()).exists():
            with fails("INVALID_KEY", "2 of 4 left out"):
                mr.get(place, tmp_path)
            assert tree(tmp_path) == {"A/x": b"1", "Scan.txt": b"2"}
        else:
            mr.get(place, tmp_path)
            assert tree(tmp_path) == files


def test_a_long_transfer_shows_a_bar(
    place: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(_progress, "_QUIET_SECONDS", 0)
    (tmp_path / "a").write_bytes(LARGE[:MIB])
    with millrace.connect(progress=True) as mr:
        mr.put(tmp_path / "a", place)
    assert capsys.readouterr().err.endswith("] 100% 1.0 of 1.0 MiB\n")


@pytest.mark.parametrize("text", [False, True])
def test_closing_a_generator_never_drops_or_replaces_a_file_silently(
    mr: millrace.Client, place: str, text: bool
) -> None:
    def write(content: str, catches: bool = False) -> Generator[None, None, None]:
        raw = Writer(mr._http, Name.parse(f"{place}a"), {})
        raw.autocommit = True
        file: Any = io.TextIOWrapper(raw, "utf-8") if text else raw
        with file, contextlib.suppress(*[GeneratorExit] * catches):
            file.write(content if text else content.encode())
            yield

    def close(generator: Generator[None, None, None]) -> bytes:
        next(generator)
        generator.close()
        return bytes(mr.open(f"{place}a").read())

    with pytest.warns(millrace.MillraceWarning, match="may be incomplete"):
        assert close(write("first")) == b"first"
    with pytest.warns(millrace.MillraceWarning, match="nothing was stored.*catch GeneratorExit"):
        assert close(write("second")) == b"first"
    assert close(write("third", catches=True)) == b"third"


def test_a_folder_download_keeps_a_newer_edit(mr: millrace.Client, place: str, tmp_path: Path) -> None:
    def upload(name: str, content: bytes, seconds: float) -> None:
        (tmp_path / name).write_bytes(content)
        os.utime(tmp_path / name, (seconds, seconds))
        mr.put(tmp_path / name, place + name)

    out = tmp_path / "out"
    for name in "edited", "updated", "touched":
        upload(name, b"old", 1_700_000_000.123456)
    mr.get(place, out)
    (out / "edited").write_bytes(b"new")
    (out / "touched").touch()
    upload("updated", b"two", 1_700_000_001)

    with fails("PRECONDITION_FAILED", "1 of 3 left out"):
        mr.get(place, out)
    assert tree(out) == {"edited": b"new", "updated": b"two", "touched": b"old"}
    mr.get(place, out, overwrite=True)
    assert tree(out)["edited"] == b"old"
