"""Extracts the files of a Millrace backup. See backup-format.md."""

raise SystemExit("read_backup.py: not written yet")
