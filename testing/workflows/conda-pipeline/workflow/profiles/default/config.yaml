# Snakemake 7.29 and later read this file.
set-threads:
  count: 2
