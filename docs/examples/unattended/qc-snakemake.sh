#!/bin/sh
# Starts Snakemake for `millrace workflow --watch`. The runner has copied the uploaded folder to input/.
set -eu

# --nolock and --rerun-incomplete let a run continue after it was killed. If your pipeline uses conda, also add
# --conda-prefix "$HOME/conda-environments", so that all runs share their environments.
exec snakemake --snakefile "${0%/*}/Snakefile" --nolock --rerun-incomplete
