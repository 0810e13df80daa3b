"""Prepares the Snakemake process that runs one job in a step.

The step's root is already the rule's image, and its conda environments are already mounted. `job.py` has put small
scripts in place of conda and Apptainer.
"""

from __future__ import annotations

import glob
import hashlib
import json
import logging
import os
import re
import shlex
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from . import STEP_FOLDER, module, once, wrap

# `SnakemakeSteps.java` prints the file `refusal`, and `StepFailure.java` reads that line.
REFUSE = """#!/bin/sh
printf "millrace: a step can't run this job, because it uses %s/%s, which only this PC has\\n" {origin} "${{0##*/}}" \\
  > {folder}/refusal
kill -KILL {pid}
exit 127
"""


def adapt(options: Any) -> None:
    folder = Path(os.environ[STEP_FOLDER])
    options.conda_base_path = str(folder)
    options.scheduler = "greedy"
    add_hooks(folder)
    # The main process has already reported the job, and its progress.
    if not options.verbose:
        logging.getLogger("snakemake.logging").addFilter(is_worth_showing)
        if not hasattr(options, "executor"):
            options.quiet = ["progress", "rules"]


def is_worth_showing(record: logging.LogRecord) -> bool:
    is_from_snakemake = record.pathname.startswith(os.path.dirname(module("workflow").__file__))
    return record.levelno > logging.INFO or not is_from_snakemake


@once
def add_hooks(folder: Path) -> None:
    plan = json.loads((folder / "plan.json").read_text())
    sys.path.extend(entry for entry in plan["modulePath"] if entry not in sys.path)
    # Only in a group does Snakemake start itself again. A rule's own programs must not load the hooks.
    if len(plan["jobs"]) == 1:
        own = [os.environ.pop("PYTHONPATH").partition(":")[2], os.environ["MILLRACE_STEP_PYTHONPATH"]]
        if any(own):
            os.environ["PYTHONPATH"] = ":".join(filter(None, own))

    # After a checkpoint, Snakemake would also create the environments of earlier rules.
    module("deployment.conda").Env.create = lambda environment, *_: environment.address
    module("workflow").Workflow.global_conda = lambda *_: None

    # A script in a container finds Snakemake's packages at their usual paths.
    singularity = module("deployment.singularity")
    if hasattr(singularity, "get_snakemake_searchpath_mountpoints"):
        singularity.get_snakemake_searchpath_mountpoints = singularity.get_snakemake_searchpaths
    else:
        singularity.SNAKEMAKE_MOUNTPOINT = singularity.SNAKEMAKE_SEARCHPATH

    @wrap(module("sourcecache").SourceCache, "__init__")
    def share_runtime_cache(original: Any, cache: Any, *arguments: Any, **options: Any) -> None:
        original(cache, *arguments, **options)
        cache._runtime_cache_path = plan["runtimeCache"]

    # Snakemake looks for optional files, such as a wrapper's pin file. The PC has sent all that exist.
    @wrap(module("sourcecache").SourceCache, "_do_cache")
    def skip_downloads(original: Any, cache: Any, source: Any, *arguments: Any, **options: Any) -> Any:
        location = str(getattr(source, "path_or_uri", ""))
        if type(source).__name__ in ("GithubFile", "GitlabFile") or location.startswith(("http", "ftp")):
            raise module("exceptions").WorkflowError(f"{source.get_filename()} isn't cached, and steps have no network")
        return original(cache, source, *arguments, **options)

    # A pipeline may name a scratch folder of the PC, or of the cluster that it was written for.
    @wrap(module("rules").Rule, "expand_resources")
    def replace_tmpdir(original: Any, *arguments: Any, **options: Any) -> Any:
        resources = original(*arguments, **options)
        try:
            if str(resources.get("tmpdir")).startswith("/"):
                os.makedirs(resources.tmpdir, exist_ok=True)
        except OSError:
            return type(resources)(fromdict={**dict(resources.items()), "tmpdir": os.environ["TMPDIR"]})
        return resources

    @wrap(module("workflow").JobScheduler, "schedule")
    def schedule(original: Any, scheduler: Any) -> Any:
        dag = getattr(scheduler, "dag", None) or scheduler.workflow.dag
        if (folder / "started").exists():
            return original(scheduler)
        reason = difference(dag, plan)
        if reason:
            # `StepFailure.java` reads this line. For any exception, Snakemake would add a traceback.
            print(f"millrace: a step can't run this job, because {reason}", file=sys.stderr, flush=True)
            os._exit(1)
        (folder / "started").touch()
        intercept_local_programs(folder, plan)
        before = set(user_files(plan))
        result = original(scheduler)
        lost = sorted(set(user_files(plan)) - before)
        if lost:
            names = lost[0] + (f" and {len(lost) - 1} more" if lost[1:] else "")
            print(
                f"millrace: warning: the step has discarded {names}, outside the workflow's folder: to keep such "
                f"files, run the job again with --local-rules {plan['rules']} before the engine's command",
                file=sys.stderr,
                flush=True,
            )
        return result


def intercept_local_programs(folder: Path, plan: dict[str, Any]) -> None:
    """Puts a script on `PATH` in place of each program that only the PC has, which stops the job if it is called.

    Otherwise, `$(tool)` would be empty and `python` might be another version, and the job would still succeed. A rule
    with a conda environment has declared its software, so it takes the worker's version of any other program.
    """
    scripts = tempfile.mkdtemp(prefix=".programs-", dir="/dev/shm")
    kept = {"sh", "bash", *os.listdir(folder / "bin")}
    for number, (origin, names) in enumerate(plan["localPrograms"].items()):
        script = folder / f"refuse-{number}.sh"
        script.write_text(REFUSE.format(origin=shlex.quote(origin), folder=folder, pid=os.getpid()))
        script.chmod(0o755)
        # The pipeline's own programs may have been sent along.
        present = set(os.listdir(origin)) if os.path.isdir(origin) else set()
        for name in set(names) - kept:
            os.symlink(os.path.join(origin, name) if name in present else script, os.path.join(scripts, name))
    path = os.environ["PATH"]
    os.environ["PATH"] = f"{path}:{scripts}" if plan["hasEnvironments"] else f"{scripts}:{path}"


def user_files(plan: dict[str, Any]) -> Iterator[str]:
    """The visible files in the temporary folders that stand in for the user's own."""
    skipped = set(plan["engineFolders"])
    for root in set(plan["userFolders"]) - skipped:
        for parent, folders, files in os.walk(root):
            folders[:] = [name for name in folders if name[0] != "." and os.path.join(parent, name) not in skipped]
            yield from (os.path.join(parent, name) for name in files if name[0] != ".")


def identity(job: Any) -> str:
    return repr((job.rule.name, sorted((name, str(value)) for name, value in job.wildcards_dict.items())))


def command(job: Any) -> str:
    """A job's shell command and parameters. Snakemake reports any error in them when the job starts."""
    try:
        return f"{job.shellcmd} {' '.join(map(str, job.params))}"
    except Exception:
        return ""


def digest(text: str) -> str:
    """Ignores what differs between any two processes: the order of sets, and the addresses of objects."""
    words = set(re.findall(r"[\w./-]+", re.sub(r" at 0x\w+", "", text)))
    return hashlib.sha256(ascii(sorted(words)).encode()).hexdigest()


def difference(dag: Any, plan: dict[str, Any]) -> str:
    """Says why the job could give another result than on the PC, whose files the step lacks. Otherwise, it is empty."""
    for path in plan["localPaths"]:
        if not any(glob.iglob(glob.escape(path) + "*")):
            return f"it uses {path}, which is outside the workflow's folder and isn't one of its inputs"
    for job in (job for job in dag.jobs if identity(job) in plan["jobs"]):
        if len(job.input) != plan["jobs"][identity(job)]:
            return "it has different inputs without the files of this PC"
        if plan["digest"] and digest(f"{command(job)} {job.input}") != plan["digest"]:
            return "it has different parameters without the files of this PC"
    return ""
