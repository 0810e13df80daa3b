"""Reverses the lines of a file."""

import subprocess
from typing import Any

job: Any = globals()["snakemake"]
subprocess.run(f"number < {job.input} | tac > {job.output}", shell=True, check=True)
