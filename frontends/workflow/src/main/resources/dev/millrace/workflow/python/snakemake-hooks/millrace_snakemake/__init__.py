"""Adapts Snakemake 7 and later to `millrace workflow`.

`sitecustomize.py` calls `install` when a program imports Snakemake. The hooks are added once Snakemake has parsed its
options, so they see the settings of profiles too, and work however it was started:

- `sources` records the files that the pipeline is made of.
- `submit` makes the main process, on the PC, hand each job to Millrace.
- `step` prepares the process that runs one such job on a worker.

This package runs in the engine's own Python, which may be as old as 3.7. `library-internals.md` lists what it assumes.
"""

from __future__ import annotations

import argparse
import functools
import importlib
import os
import sys
from collections.abc import Callable
from typing import Any

MIN_VERSION = 7

# Set if `millrace workflow` has enabled containers, and the user has not. Jobs inherit it.
IMPLIED_CONTAINERS = "MILLRACE_SNAKEMAKE_IMPLIED_CONTAINERS"

# Set for a job that the user wants on the PC, where no container can run.
NO_CONTAINERS = "MILLRACE_SNAKEMAKE_NO_CONTAINERS"

# Set in a step, to the folder that holds its job.
STEP_FOLDER = "MILLRACE_SNAKEMAKE_STEP"

# Like `functools.cache`, which needs Python 3.9.
once = functools.lru_cache(maxsize=None)


def module(name: str) -> Any:
    return importlib.import_module("snakemake." + name)


def wrap(owner: Any, name: str) -> Callable[[Callable[..., Any]], None]:
    """A decorator that replaces a method. The new function gets the original one as its first argument."""
    original = getattr(owner, name)

    def replace(wrapper: Callable[..., Any]) -> None:
        @functools.wraps(original)
        def method(*arguments: Any, **options: Any) -> Any:
            return wrapper(original, *arguments, **options)

        setattr(owner, name, method)

    return replace


def install() -> None:
    @wrap(argparse.ArgumentParser, "parse_known_args")
    def parse(original: Any, *arguments: Any, **keywords: Any) -> Any:
        options, rest = original(*arguments, **keywords)
        if hasattr(options, "wrapper_prefix") and hasattr(options, "use_conda"):
            adapt(options)
        return options, rest


def adapt(options: Any) -> None:
    """Changes Snakemake's options. With a profile, they are parsed twice."""
    if major_version() < MIN_VERSION:
        return


    methods = {str(method).lower() for method in getattr(options, "software_deployment_method", None) or ()}
    Deployment.conda = options.use_conda or any("conda" in method for method in methods)
    # `millrace workflow` puts its own option first.
    is_added = sys.argv[1:2] == ["--use-singularity"] and "".join(sys.argv[2:3]).startswith("--max-threads=")
    is_typed = {"--use-singularity", "--use-apptainer"} & set(sys.argv[2:]) or any("apptainer" in m for m in methods)
    if is_added and not is_typed:
        os.environ[IMPLIED_CONTAINERS] = "1"
    Deployment.implied_containers = IMPLIED_CONTAINERS in os.environ
    choose_containers()
    if STEP_FOLDER in os.environ:
        from . import step

        step.adapt(options)
    else:
        from . import sources, submit

        sources.record()
        submit.adapt(options)


def major_version() -> int:
    first = str(importlib.import_module("snakemake").__version__).split(".")[0].split("+")[0]
    # A checkout without tags calls itself 0.
    return int(first) if first.isdigit() and first != "0" else MIN_VERSION


class Deployment:
    """How the command asks for its software."""

    conda = False
    implied_containers = False


@once
def choose_containers() -> None:
    """Removes the images that a pipeline which uses conda only names as a base for its environments.

    Snakemake would build those environments inside the images, which a step can't do without a network.
    """

    @wrap(module("workflow").Workflow, "check")
    def check(original: Any, workflow: Any) -> Any:
        with_conda = [rule for rule in workflow.rules if rule.conda_env] if Deployment.conda else []
        # Without a request for containers, only an image that a rule has for itself is used.
        bases = [rule.container_img for rule in with_conda] if Deployment.implied_containers else []
        for rule in workflow.rules:
            has_environments = rule.is_containerized and not Deployment.implied_containers
            is_base = (rule in with_conda or rule.container_img in bases) and not has_environments
            if is_base or NO_CONTAINERS in os.environ:
                rule.container_img = None
                rule.is_containerized = False
        return original(workflow)
