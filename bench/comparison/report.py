"""Judges the results of two builds by the list of corrections, and prints what differs."""

import collections
import re
from collections.abc import Collection, Mapping

from measure import Failed

from comparison.differences import BROKEN, DONE, FAILED, Difference, Kind, Result, differences

# A rewording that so many inputs share is printed once, and one line explains it.
LEAST_REWORDED = 5
NAMES_SHOWN = 3


def read_corrections(text: str, rows: Collection[str]) -> dict[str, str]:
    """The reason for each line of corrections.txt."""
    reasons: dict[str, str] = {}
    reason, continues = "", False
    for number, line in enumerate(text.split("\n"), 1):
        if line.lstrip().startswith("#"):
            continue
        if not line.strip():
            reason = ""
        elif not line[0].isspace():
            reason, continues = f"{reason if continues else ''} {line}".strip(), True
        elif not reason:
            raise Failed(f"corrections, line {number}: it has no reason: write one directly above it, not indented")
        elif line.split()[0] not in rows:
            raise Failed(f"corrections, line {number}: it begins with no row: copy the line as it was printed")
        else:
            reasons[line.strip()], continues = reason, False
    return reasons


def names(inputs: Collection[str], every: bool) -> str:
    listed = sorted(inputs)[: None if every else NAMES_SHOWN]
    return ", ".join(listed) + (f" and {len(inputs) - len(listed)} more" if len(listed) < len(inputs) else "")


def print_differences(found: list[Difference], every: bool) -> None:
    """Prints by kind and field, the rarest change first. Each indented line can go into the corrections."""
    alike = collections.defaultdict(list)
    for one in found:
        alike[one.general_line].append(one)
    sections: dict[Kind, dict[str, list[str]]] = {kind: collections.defaultdict(list) for kind in Kind}
    for line, group in alike.items():
        first, inputs = group[0], {one.input for one in group}
        if first.kind is Kind.FIELD or len(inputs) >= LEAST_REWORDED:
            examples = [f"  # {one.input}: {one.old} → {one.new}" for one in (group if every else [first])]
            count = [f"  # in all: {len(inputs)} inputs"] if len(inputs) > 1 else []
            sections[Kind.FIELD if first.kind is Kind.FIELD else Kind.WORDING][first.shape] += [line, *examples, *count]
        else:
            sections[first.kind][first.shape] += [one.line for one in group]
    for kind, fields in sections.items():
        if fields:
            print(f"\n### {kind.value}\n")
        for lines in sorted(fields.values(), key=len):
            print("\n".join("    " + line for line in lines))


def print_failures(title: str, failures: Mapping[str, str], every: bool) -> None:
    by_message = collections.defaultdict(list)
    for name, message in failures.items():
        cause = message.rpartition(name.rpartition("/")[2] + ": ")[2]
        by_message[re.sub(r"\b\d+\b", "N", cause)[:160] if not every else cause].append(name)
    if failures:
        print(f"\n### {title}\n")
    for cause, inputs in by_message.items():
        print(f"- {names(inputs, every)}: {cause}")


def judge(
    row: str,
    theirs: Mapping[str, Result],
    ours: Mapping[str, Result],
    corrections: Mapping[str, str],
    every: bool = False,
    from_release: bool = False,
) -> tuple[bool, str]:
    """Prints the report of a row. Returns whether it has passed, and its counts in words.

    With `from_release`, a stale correction of an input fails, because the release's wrong result may be back.
    """
    inputs = {*theirs, *ours}
    broken = {
        name: f"{build}: {result['failure']}"
        for build, results in (("the other build", theirs), ("this build", ours))
        for name, result in results.items()
        if result["outcome"] == BROKEN
    }
    outcomes = {name: {side.get(name, {}).get("outcome") for side in (theirs, ours)} for name in inputs}
    refused = {name: ours[name]["failure"] for name in sorted(inputs) if outcomes[name] == {FAILED}}
    found = [one for one in differences(row, theirs, ours) if one.input not in broken]
    used = {one: line for one in found for line in (one.general_line, one.line) if line in corrections}
    unexplained = [one for one in found if one not in used]

    print(f"\n## {row}")
    print_differences(unexplained, every)
    print_failures("Refused by both builds, so that only the messages were compared", refused, every)
    print_failures("Not compared", broken, every)
    if used:
        print("\n### Corrected results\n")
    for reason in dict.fromkeys(corrections[line] for line in used.values()):
        print(f"- {reason} ({names({one.input for one, line in used.items() if corrections[line] == reason}, every)})")
    unused = {line for line in corrections if line.startswith(row + " ")} - set(used.values())
    compared = tuple(f"{row} {name} " for name in {"*", *inputs} - set(broken))
    stale = sorted(line for line in unused if line.startswith(compared))
    if stale:
        print("\n### Stale corrections, which explain nothing in these inputs\n")
        print("\n".join("- " + line for line in stale))

    differing = {one.input for one in found}
    counts = {
        "same": len(inputs - differing - {*refused, *broken}),
        "different": len(differing),
        "refused alike by both": len(set(refused) - differing),
        "not compared": len(broken),
    }
    summary = f"{row}: {len(inputs)} inputs: " + ", ".join(f"{count} {what}" for what, count in counts.items())
    summary += f"; differences: {len(unexplained)} unexplained, {len(used)} explained"
    if unused:
        summary += f"; corrections: {len(stale)} stale, {len(unused) - len(stale)} for inputs that were not compared"
    has_result = any(DONE in both for both in outcomes.values())
    undone = from_release and any(not line.startswith(f"{row} * ") for line in stale)
    if undone:
        summary += "; a corrected result is gone: mend it, or delete its stale line"
    passed = has_result and not (unexplained or broken or undone)
    return passed, summary + ("" if has_result else "; no input gave a result")
