"""The options of the comparison, and the order of its parts."""

import argparse
import fnmatch
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from measure import Failed

from comparison import inputs, report, results, work, workloads
from comparison.nodes import BUILT, FAILURES, ROOT

PARTS = {"results": list(results.ROWS), "work": work.ROWS, "small": list(workloads.SMALL)}
ROWS = [*results.ROWS, *work.ROWS]
NAMES = [*PARTS, *ROWS]
SHARED = ROOT.parent / "shared"
Verdict = tuple[bool, str]


def folder(typed: str) -> Path:
    if not Path(typed).is_dir():
        raise argparse.ArgumentTypeError(f"{typed}: not a folder")
    return Path(typed)


def define(parser: argparse.ArgumentParser) -> None:
    parser.epilog = "parts and their rows:\n" + "\n".join(f"  {part}: {' '.join(PARTS[part])}" for part in PARTS)
    add = parser.add_argument
    add("--data", type=folder, default=SHARED / "data", help="has vitals/ and corpus/ (default: ../shared/data)")
    add("--cases", type=folder, default=SHARED / "cases", help="recordings and tables (default: ../shared/cases)")
    add("--further", type=folder, help="a folder of further recordings and tables")
    add("--only", action="append", metavar="PATTERN", help="only these inputs, such as 'cases/*' or '*| sort*'")
    add("--all", action="store_true", help="name every input of a group")
    add("--corrections", type=Path, default=ROOT / "bench/corrections.txt", help="default: bench/corrections.txt")
    add("--scale", type=float, default=1, help="multiplies the amounts of work (default: 1)")


def take_other(words: list[str], rows: Collection[str]) -> str | None:
    """Removes and returns the first word, if it names the other build."""
    names_build = words and (words[0] not in rows or (Path(words[0]) / "millrace").is_file())
    return words.pop(0) if names_build else None


def checkout_of(other: str | None) -> Path:
    """The folder of a checkout, of a commit, or by default of the last release."""
    if other and (Path(other) / "millrace").is_file():
        return Path(other).resolve()
    if (
        other
        and subprocess.run(["git", "cat-file", "-e", other + "^{commit}"], cwd=ROOT, capture_output=True).returncode
    ):
        sys.exit(f"against: {other}: not a checkout, a commit, a part or a row: see --help")
    built = subprocess.run([ROOT / "testing/release", *filter(None, [other])], stdout=subprocess.PIPE, text=True)
    if built.returncode != 0:
        sys.exit(f"against: {other or 'the last release'}: it could not be built: name a checkout of it")
    return Path(built.stdout.splitlines()[-1])


def left_out(what: str) -> Verdict:
    print(f"against: left out: {what}", file=sys.stderr)
    return True, f"left out: {what}"


def compare_results(rows: Sequence[str], other: Path, options: argparse.Namespace) -> Iterator[Verdict]:
    corrections = report.read_corrections(options.corrections.read_text(), results.ROWS)
    samples = inputs.samples(other)
    corpus, tables = dict(samples), dict(samples)
    for name, place, option, files in (
        ("vitals", options.data / "vitals", "--data", tables),
        ("cases", options.cases, "--cases", tables),
        ("further", options.further, "--further", tables),
        ("corpus", options.data / "corpus", "--data", corpus),
    ):
        if any((row == "instructions") == (files is corpus) for row in rows):
            found = inputs.files_of(place, name) if place else {}
            files |= inputs.unpacked(found) if files is corpus else found
            if not found:
                yield left_out(f"{name}/, which has no files: name a folder with {option}")
    patterns, matched = options.only or ["*"], set()
    if options.only:
        yield left_out(f"all inputs but {', '.join(patterns)}")

    def wanted(name: str) -> bool:
        matching = {pattern for pattern in patterns if fnmatch.fnmatchcase(name, pattern)}
        matched.update(matching)
        return bool(matching)

    for row in rows:
        files = corpus if row == "instructions" else tables
        if cases := list(results.ROWS[row](files, wanted)):
            begun = time.monotonic()
            theirs, ours = (results.results_of(checkout, cases, files) for checkout in (other, ROOT))
            passed, summary = report.judge(row, theirs, ours, corrections, options.all, options.from_release)
            yield passed, f"{summary}; {time.monotonic() - begun:.0f} s"
        else:
            yield left_out(f"{row}, which has none of these inputs")
    for pattern in set(patterns) - matched:
        yield (
            False,
            f"--only {pattern}: no input matches: names begin with samples/, vitals/, cases/, further/, corpus/",
        )


def compare_work(rows: Sequence[str], other: Path, options: argparse.Namespace) -> Iterator[Verdict]:
    records = options.data / "vitals/mitdb"
    if "ecg" in rows and not (records / "100.dat").exists():
        rows = [row for row in rows if row != "ecg"]
        yield bool(rows), left_out("ecg, which needs vitals/mitdb/100.dat: name a folder with --data")[1]
    with tempfile.TemporaryDirectory(prefix="against-") as place:
        files = workloads.Inputs(Path(place), records, options.scale)
        yield work.judge(
            rows, lambda chosen, factor: work.measure([ROOT, other], chosen, files, factor * options.pairs)
        )


def prepare(checkout: Path, measured: bool) -> None:
    """Lets the launcher build what is missing."""
    env = {"MILLRACE_TRAINING": "wait", **os.environ}
    subprocess.run([checkout / "millrace", "--version"], env=env, stdout=subprocess.DEVNULL, check=True)
    caches = checkout / BUILT / "aot"
    if measured and any(not file.stat().st_size for file in caches.glob("*.aot") if "cluster" not in file.name):
        raise Failed(f"{caches}: a JVM cache is empty, which would count as more work: delete this folder")


def compare(parser: argparse.ArgumentParser, options: argparse.Namespace, named: str | None) -> int:
    """Runs the chosen rows, and returns the exit status."""
    for name in set(options.rows) - set(NAMES):
        parser.error(f"{name}: not a part or a row: choose from {', '.join(NAMES)}")
    if options.pairs < 1 or not options.scale > 0:
        parser.error("--pairs and --scale must be above 0")
    chosen = {row for name in options.rows or PARTS for row in PARTS.get(name, [name])}
    other = checkout_of(named)
    options.from_release = named is None
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    begun = time.monotonic()
    verdicts = []
    try:
        for checkout in (ROOT, other):
            prepare(checkout, not chosen.isdisjoint(work.ROWS))
        print(f"# From {other} to this build")
        for part, run in (("results", compare_results), ("work", compare_work)):
            rows = [row for row in PARTS[part] if row in chosen]
            if rows != PARTS[part]:
                verdicts.append(left_out(" ".join(row for row in PARTS[part] if row not in rows) if rows else part))
            for verdict in run(rows, other, options) if rows else ():
                verdicts.append(verdict)
                sys.stdout.flush()
    except (*FAILURES, KeyboardInterrupt) as error:
        verdicts.append((False, f"stopped early: {str(error) or 'interrupted'}"))
    passed = all(good for good, _ in verdicts)
    print("\n## Summary\n\n" + "\n".join(f"- {'' if good else 'FAILED: '}{text}" for good, text in verdicts))
    print(f"\nagainst: {'passed' if passed else 'FAILED'} in {time.monotonic() - begun:.0f} s")
    return 0 if passed else 1
