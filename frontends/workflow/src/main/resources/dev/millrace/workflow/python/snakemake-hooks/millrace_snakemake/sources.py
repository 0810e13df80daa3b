"""Records the files that Snakemake reads for this pipeline, so that a step gets those and no others.

Snakemake's source cache is shared by all of a user's projects, and its Git clones contain access tokens.
"""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path
from typing import Any

from . import module, once, parsing, track_parsing, wrap

# The cache entries that this run has used. Each maps to its original if that is a local file.
cached: dict[str, str | None] = {}

# The files that the Snakefiles have read. A step parses them again.
parsed: set[str] = set()

# The ways in which a Snakefile or a script reads an environment variable.
VARIABLE = re.compile(r"""(?:\$\{*|(?:environ(?:\.get)?|getenv)[\[(]\s*["'])(\w+)|(\w+)["'] (?:not )?in os\.environ""")

# Variables that may be secret, or that describe this PC. Only `envvars:` and `--env` pass them on.
PRIVATE_VARIABLE = re.compile(
    r"(?i).*(TOKEN|SECRET|PASS|KEY|AUTH|CREDENTIAL|PROXY).*|(LD|CONDA|MILLRACE|SSH|XDG|BASH|PYTHON).*"
    r"|_|(OLD)?PWD|SHLVL|PATH|HOME|TE?MP(DIR)?|DISPLAY"
)

MAX_SOURCE_BYTES = 1 << 20

# The folders that Python searched for modules before any Snakefile could add one.
initial_path = list(sys.path)


@once
def record() -> None:
    track_parsing()

    @wrap(module("sourcecache").SourceCache, "_cache")
    def cache(original: Any, sourcecache: Any, source: Any, *arguments: Any, **options: Any) -> Any:
        entry = original(sourcecache, source, *arguments, **options)
        if str(entry) not in cached:
            is_local = type(source).__name__ == "LocalSourceFile"
            cached[str(entry)] = os.path.abspath(source.path) if is_local else None
            # The emulated Singularity reads this list when Snakemake asks it to bind the cache.
            with open(os.environ["MILLRACE_SNAKEMAKE_SOURCES"], "a", encoding="utf-8") as listing:
                listing.write(f"{entry}\n")
        return entry

    def note_open(event: str, arguments: tuple[Any, ...]) -> None:
        if parsing and event == "open" and isinstance(arguments[0], (str, os.PathLike)):
            path, _, flags = arguments
            if flags & os.O_ACCMODE == os.O_RDONLY:
                parsed.add(os.path.abspath(path))

    if hasattr(sys, "addaudithook"):
        sys.addaudithook(note_open)


def fetch(job: Any) -> None:
    """Caches a job's script, which Snakemake would otherwise download in the step."""
    workflow, rule = job.dag.workflow, job.rule
    if rule.wrapper:
        prefix = getattr(workflow, "workflow_settings", workflow).wrapper_prefix
        module("wrapper").get_script(rule.wrapper, workflow.sourcecache, prefix)
    elif rule.script or rule.notebook:
        path = rule.script or rule.notebook
        module("script").get_source(path, workflow.sourcecache, rule.basedir, job.wildcards, job.params)


def mentioned_variables() -> list[str]:
    """The variables of this process that the pipeline reads. Without them, a step might compute something else."""
    names = set().union(*map(variables_in, list(cached)))
    return sorted(name for name in names if name in os.environ and not PRIVATE_VARIABLE.fullmatch(name))


@once
def variables_in(entry: str) -> set[str]:
    with Path(entry).open(encoding="utf-8", errors="replace") as source:
        return {first or second for first, second in VARIABLE.findall(source.read(MAX_SOURCE_BYTES))}


def without_tokens(text: str) -> str:
    """Snakemake 7 and 8 name cache entries after their URLs. This gives the name that a step uses."""
    for variable, form in (("GITHUB_TOKEN", ":{}@"), ("GITLAB_TOKEN", "&private_token={}")):
        if os.environ.get(variable):
            text = text.replace(form.format(os.environ[variable]), "")
    return text
