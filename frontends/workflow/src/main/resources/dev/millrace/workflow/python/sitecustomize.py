"""Adapts cwltool, miniwdl and Snakemake to `millrace workflow`. Other Python programs are left alone.

The first two start only as many steps as fit the cores and memory of the machine they run on, and neither has a setting
for all of that, so they are shown the size of the cluster. The steps that cwltool runs on this PC are reported.
"""

import importlib
import os
import sys
from pathlib import Path
from typing import Any

ENGINES = {"cwltool", "cwl-runner", "miniwdl"}


def report_cluster(cores: int, memory_bytes: int) -> None:
    replacements = {
        "multiprocessing.cpu_count": lambda: cores,
        "psutil.cpu_count": lambda *_, **__: cores,
    }
    psutil = importlib.import_module("psutil")
    memory = psutil.virtual_memory()._replace(total=memory_bytes, available=memory_bytes)
    replacements["psutil.virtual_memory"] = lambda: memory
    for name, function in replacements.items():
        module, attribute = name.split(".")
        setattr(importlib.import_module(module), attribute, function)
    psutil.Process.cpu_affinity = lambda *_: list(range(cores))


def report_local_step(event: str, arguments: "tuple[Any, ...]") -> None:
    """An audit hook that recognizes a CWL tool by its home directory, which must be its working directory."""
    if event == "subprocess.Popen":
        _, words, folder, variables = arguments
        if folder and variables and variables.get("HOME") == folder:
            subprocess = importlib.import_module("subprocess")
            subprocess.call(["millrace-local-step", *words], stdin=subprocess.DEVNULL)


class SnakemakeFinder:
    """An import hook that finds nothing, and adds the package `millrace_snakemake` when Snakemake is imported."""

    installed = False

    def find_spec(self, name: str, *_: Any) -> None:
        if name == "snakemake" and not self.installed:
            self.installed = True
            sys.path.append(str(Path(__file__).parent / "snakemake-hooks"))
            importlib.import_module("millrace_snakemake").install()


def load_hidden_module() -> None:
    """Loads the installation's own sitecustomize, which this file hides."""
    sys.path[:] = [entry for entry in sys.path if Path(entry) != Path(__file__).parent]
    this = sys.modules.pop(__name__)
    try:
        importlib.import_module(__name__)
    except ImportError:
        sys.modules[__name__] = this


load_hidden_module()
if sys.version_info[:2] >= (3, 7):  # noqa: UP036 - a rule may use an older Python
    sys.meta_path.insert(0, SnakemakeFinder())
if Path(getattr(sys, "argv", [""])[0]).name in ENGINES:
    report_cluster(int(os.environ["MILLRACE_WORKFLOW_CORES"]), int(os.environ["MILLRACE_WORKFLOW_MEMORY"]))
    sys.addaudithook(report_local_step)
