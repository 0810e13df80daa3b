"""Counts the lines of a file, with a module that lies next to the script."""

from pathlib import Path
from typing import Any

from wording import quantity

job: Any = globals()["snakemake"]
Path(job.output[0]).write_text(quantity(len(Path(job.input[0]).read_text().splitlines()), job.params.unit))
