#!/bin/sh
# Starts Nextflow for `millrace workflow --watch`. The runner has copied the uploaded folder to input/.
set -eu

# Build the sample sheet here. An uploaded one could name any file on this machine.
{
  echo sample,reads
  find input -name '*.fastq.gz' | sort | while read -r reads; do
    echo "$(basename "$reads" .fastq.gz),$reads"
  done
} > samples.csv
if [ "$(wc -l < samples.csv)" -lt 2 ]; then
  echo "the folder has no .fastq.gz files" >&2
  exit 1
fi

# -resume reuses the finished steps after an interruption, and does no harm the first time.
exec nextflow run "${0%/*}/main.nf" --input samples.csv -resume
