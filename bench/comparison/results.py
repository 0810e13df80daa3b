"""Gets the results of one build: analyses, queries and instructions."""

import concurrent.futures
import contextlib
import csv
import dataclasses
import io
import itertools
import json
import math
import os
import re
import shlex
import sys
import uuid
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from comparison.charts import samples
from comparison.differences import BROKEN, DONE, FAILED, Result, digest
from comparison.inputs import Files, members
from comparison.nodes import BUCKET, BUILT, FAILURES, ROOT, STORED, Node, Refused, instruction, running

CACHE = ROOT / "target" / "against"
THREADS = 3
# These nodes end too soon for the usual inlining to pay.
JAVA_OPTIONS = "-XX:MaxInlineLevel=3 -XX:C1MaxInlineLevel=3 -XX:FreqInlineSize=50 -XX:InlineSmallCode=500"
MOST_QUESTIONS = 3
# Each query starts an engine, which costs much more than reading a small file.
TABLES_PER_QUERY = 8
MOST_NOTES = 24  # of one job, as in the class RunNotes
# A folder with up to so many files is also read as one table.
SMALL_FOLDER = 4
# A larger table of an analysis is compared as a whole, and not column by column.
PARSED_BYTES = 1 << 20
SHOWN_CHARS = 100
# The samples whose analysis also goes through the command line, which writes cohort.csv.
COHORT = "samples/recordings/"
CALLS = (
    "archive",
    "checksum",
    "compress",
    "compress --format gzip --level 1",
    "count",
    "cut -d ' ' -f 2,4-",
    "grep -c the",
    "grep -in 'err[a-z]*r'",
    "head -n 1000",
    "sample -p 5 --seed 1",
    "sort",
    "sort -t , -k 2,2nr -u",
    "split -l 50000",
    "uniq -c -w 8",
)


@dataclasses.dataclass(frozen=True)
class Case:
    """Inputs whose results `compute` gives together, from the stored `files`."""

    compute: Callable[[Node, "Case"], dict[str, Result]]
    inputs: Sequence[str]
    files: Sequence[str]


def fingerprint(content: bytes) -> str:
    if len(content) <= SHOWN_CHARS and content.isascii():
        return content.decode()
    return f"{len(content)} bytes, {digest(content)}"


def column(values: Sequence[str | None]) -> str:
    """A few values as they are, and of more a summary with a digest."""
    text = ", ".join("NULL" if value is None else repr(value) for value in values)
    if len(text) <= SHOWN_CHARS:
        return text
    filled = [value for value in values if value]
    summary = f"{len(filled)} values in {len(values)} rows"
    with contextlib.suppress(ValueError, OverflowError):  # Only numbers have these figures.
        numbers = list(map(float, filled))
        summary += f", {min(numbers):g} to {max(numbers):g}, sum {math.fsum(numbers):.10g}"
    return f"{summary}, {digest(text.encode())}"


def table(name: str, content: bytes) -> object:
    if not name.endswith(".csv") or len(content) > PARSED_BYTES:
        return fingerprint(content)
    csv.field_size_limit(PARSED_BYTES)
    columns = list(itertools.zip_longest(*csv.reader(io.StringIO(content.decode(errors="replace"), newline=""))))
    by_name = {str(cells[0]): column(cells[1:]) for cells in columns}
    return by_name if len(by_name) == len(columns) else fingerprint(content)


def failure(error: Exception) -> Result:
    return {"outcome": FAILED if isinstance(error, Refused) else BROKEN, "failure": str(error) or repr(error)}


def analyse(node: Node, case: Case) -> dict[str, Result]:
    """Analyses one recording. Each question gets the first answer that it offers."""
    name, template = case.inputs[0], "standard"
    questions: list[dict[str, Any]] = []
    for _ in range(MOST_QUESTIONS + 1):
        place = {"bucket": BUCKET, "path": f"out/{uuid.uuid4()}"}
        inputs = [{"bucket": BUCKET, "key": key} for key in case.files]
        node.await_job(node.post("/analyses", inputs=inputs, template=template, **place)["job"])
        files = dict(node.folder(place["path"] + "/"))
        report = json.loads(files.pop("report.json"))
        if not report.get("failure") or not report["doubts"]:
            break
        questions += report["doubts"]
        answers = {one["id"]: one["choices"][0]["value"] for one in questions}
        try:
            found = node.post("/recordings", bucket=BUCKET, path=name, template="standard", answers=answers)
        except Refused as refusal:
            return {name: failure(refusal) | {"questions": questions}}
        template = found["templates"][0]
    if report.get("failure"):
        return {name: {"outcome": FAILED, "questions": questions, "failure": report["failure"]}}
    (summary,) = node.post("/analysis-summaries", results=[place])["byResult"].values()
    charts = b"".join(samples(files.pop(file)) for file in sorted(files) if file.startswith("charts/"))
    tables = {file: table(file, content) for file, content in files.items()} | {"charts": fingerprint(charts)}
    return {name: {"outcome": DONE, "questions": questions, "report": report, "summary": summary, "tables": tables}}


def analyse_cohort(node: Node, case: Case) -> dict[str, Result]:
    folder = node.home.with_name("cohort")
    printed = node.command("analyse", STORED + COHORT, "--no-cleaned", "-o", folder).splitlines()
    with (folder / "cohort.csv").open(newline="", encoding="utf-8-sig") as file:
        cohort = list(csv.DictReader(file))
    totals = json.loads((folder / "report.json").read_bytes())
    return {COHORT: {"outcome": DONE, "printed": printed, "cohort": cohort, "totals": totals}}


def analyses(files: Files, wanted: Callable[[str], bool]) -> Iterator[Case]:
    """A case for each file, except that a WFDB header takes the files that it names."""

    def recording(name: str) -> list[str]:
        lines = files[name].decode(errors="replace").splitlines() if name.endswith(".hea") else []
        found = [name]
        for named in (f"{name.rpartition('/')[0]}/{line.split()[0]}" for line in lines if line.strip()):
            found += [part for part in (named, named + ".hea", named + ".dat") if part in files and part not in found]
        return found

    parts = {part for name in files for part in recording(name)[1:]}
    for name in files:
        if name not in parts and any(map(wanted, recording(name))):
            yield Case(analyse, [name], recording(name))
    if wanted(COHORT):
        yield Case(analyse_cohort, [COHORT], [name for name in files if name.startswith(COHORT)])


def read_tables(node: Node, names: Sequence[str], answers: Sequence[str]) -> dict[str, Result]:
    """Reads the types and all rows of several tables in one query."""
    selects = []
    for index, name in enumerate(names):
        quoted = "'" + (STORED + name).replace("'", "''") + "'"
        described = f"(describe from {quoted})"
        selects += [
            f"select {index} i, true is_type, to_json(list([column_name, column_type])) j from {described}",
            f"select {index}, false, to_json(whole_row) from (select columns(*)::varchar from {quoted}) whole_row",
        ]
    words = ["--query=" + " union all ".join(selects), "--format=jsonl", *(f"--answer={one}" for one in answers)]
    progress = node.run(instruction("sql", *words), names)
    notes = progress.get("notes", [])
    attributed = all(any(is_about(note, name) for name in names) for note in notes)
    if len(names) > 1 and (len(notes) >= MOST_NOTES or not attributed):
        raise Refused("the notes of these tables can't be told apart")
    lines = [json.loads(line) for line in sorted(node.output(progress).splitlines())]
    results = {}
    for index, name in enumerate(names):
        types = next(dict(line["j"]) for line in lines if line["i"] == index and line["is_type"])
        rows = [list(line["j"].values()) for line in lines if line["i"] == index and not line["is_type"]]
        # Rows have no fixed order. Each column is sorted alone, so that a change shows in no other one.
        columns = {key: column(sorted((row[at] for row in rows), key=repr)) for at, key in enumerate(types)}
        results[name] = {
            "outcome": DONE,
            "types": types,
            "notes": [
                note.removeprefix(f"{STORED}{name}: ") for note in notes if len(names) == 1 or is_about(note, name)
            ],
            "output": {"rows": len(rows), "columns": columns, "digest": digest(json.dumps(rows).encode())},
        }
    return results


def is_about(message: str, name: str) -> bool:
    return message.startswith(f"{STORED}{name}: ")


def offered_answer(message: str, name: str) -> str:
    """The first answer in a message, for this table alone. A placeholder such as `header=LINE` is none."""
    for quoted, plain in re.findall(r"--answer (?:'([^']+)'|(\S+=[^\s,]+))", message):
        setting, _, value = (quoted or plain).rpartition("=")
        if not value.isupper():
            return f"{setting}={value}" if name.endswith("/") or ":" in setting else f"{name}:{setting}={value}"
    return ""


def query(node: Node, case: Case) -> dict[str, Result]:
    """Reads tables. Each question gets the first answer that it offers, and a refused table stops no other."""
    results: dict[str, Result] = {}
    asked: dict[str, dict[str, str]] = {name: {} for name in case.inputs}
    batch_size = len(case.inputs)
    while names := [name for name in case.inputs if name not in results][:batch_size]:
        try:
            results |= read_tables(node, names, [answer for name in names for answer in asked[name]])
        except Refused as refusal:
            name = next((name for name in names if len(names) == 1 or is_about(str(refusal), name)), "")
            if not name:
                batch_size = len(names) // 2
                continue
            answer = offered_answer(str(refusal), name)
            if answer and answer not in asked[name] and len(asked[name]) < MOST_QUESTIONS:
                asked[name][answer] = str(refusal)
            else:
                results[name] = failure(refusal)
    return {name: result | {"questions": list(asked[name].values())} for name, result in results.items()}


def queries(files: Files, wanted: Callable[[str], bool]) -> Iterator[Case]:
    names = sorted(filter(wanted, files), key=lambda name: (name.partition("/")[0], Path(name).suffix, name))
    for start in range(0, len(names), TABLES_PER_QUERY):
        batch = names[start : start + TABLES_PER_QUERY]
        yield Case(query, batch, batch)
    for folder in sorted({f"{parent}/" for name in files for parent in Path(name).parents}):
        below = [name for name in files if name.startswith(folder)]
        if wanted(folder) and 1 < len(below) <= SMALL_FOLDER:
            yield Case(query, [folder], below)


def call(node: Node, case: Case) -> dict[str, Result]:
    """Runs an instruction. Packed bytes depend on the pieces and the time, so their content is compared."""
    name, *arguments = shlex.split(case.inputs[0].rpartition(" | ")[2])
    place = {"split": f"out/{uuid.uuid4()}/", "compress": f"out/{uuid.uuid4()}"}.get(name, "")
    try:
        progress = node.run(instruction(name, *arguments), case.files, place)
    except Refused as refusal:
        # Since release 0.9.0, `compress` needs this option for several files. Earlier releases don't have it.
        if "--join" not in str(refusal):
            raise
        progress = node.run(instruction(name, *arguments, "--join"), case.files, place)
    output: object
    if name in ("split", "archive"):
        files = dict(node.folder(place)) if place else members(".zip", node.output(progress))
        output = {"members": {file: fingerprint(content) for file, content in files.items()}}
    else:
        output = fingerprint(node.output(node.run(instruction("decompress"), [place]) if place else progress))
    return {case.inputs[0]: {"outcome": DONE, "output": output, "notes": progress.get("notes", [])}}


def calls(files: Files, wanted: Callable[[str], bool]) -> Iterator[Case]:
    """The files of one archive, or of one folder at its depth, are the inputs of one job. `split` takes only one."""
    groups: dict[str, list[str]] = {}
    for file in files:
        groups.setdefault("/".join(file.split("/")[:3]), []).append(file)
    for name, words in itertools.product(groups, CALLS):
        if wanted(name) or wanted(f"{name} | {words}"):
            yield Case(call, [f"{name} | {words}"], groups[name][: 1 if words.startswith("split") else None])


ROWS = {"analyse": analyses, "sql": queries, "instructions": calls}


def compute(checkout: Path, cases: Sequence[Case], files: Files) -> Iterator[dict[str, Result]]:
    """The results of each case, from one node."""
    if not cases:
        return
    with running(checkout, JAVA_OPTIONS) as node, concurrent.futures.ThreadPoolExecutor(THREADS) as pool:

        def attempt(case: Case) -> dict[str, Result]:
            try:
                return case.compute(node, case)
            except FAILURES as error:
                return dict.fromkeys(case.inputs, failure(error))

        for name in {name for case in cases for name in case.files}:
            node.store(name, files[name])
        yield from pool.map(attempt, cases)


def results_of(checkout: Path, cases: Sequence[Case], files: Files) -> dict[str, Result]:
    """The results by input. They are kept, and used again while jars, inputs and this code are the same."""
    code = [Path(__file__).with_name(name + ".py") for name in ("charts", "inputs", "nodes", "results")]
    code += [checkout / "deploy/jvm.sh", *sorted((checkout / BUILT / "lib").glob("*.jar"))]
    build = [digest(file.read_bytes()) for file in code]
    folder = CACHE / digest(repr((build, os.environ.get("MILLRACE_JAVA_OPTS"))).encode())[1:]
    folder.mkdir(parents=True, exist_ok=True)
    digests = {name: digest(content) for name, content in files.items()}

    def place(case: Case) -> Path:
        key = (case.compute.__name__, case.inputs, [(name, digests[name]) for name in case.files])
        return folder / digest(repr(key).encode())[1:]

    results: dict[str, Result] = {}
    missing = []
    for case in cases:
        try:
            results |= json.loads(place(case).read_bytes())
        except (FileNotFoundError, json.JSONDecodeError):
            missing.append(case)
    if results:
        print(f"against: {checkout}: {len(results)} results are from an earlier run, in {CACHE}", file=sys.stderr)
    computed = list(compute(checkout, missing, files))
    for found in computed:
        results |= found
    # When all inputs are refused, the machine is the likely cause.
    if any(result["outcome"] == DONE for result in results.values()):
        for case, found in zip(missing, computed, strict=True):
            if all(result["outcome"] != BROKEN for result in found.values()):
                place(case).write_text(json.dumps(found))
    return results
