"""Sizes and durations, given as numbers or written as on the command line."""

import decimal
import re

from ._errors import MillraceError

_MILLIS = {"ms": 1, "": 1000, "s": 1000, "m": 60_000, "min": 60_000, "h": 3_600_000, "d": 86_400_000}


def size_bytes(name: str, size: float | str | None) -> int | None:
    """All prefixes are binary: "2G", "2GB" and "2GiB" are the same."""
    if size is None:
        return None
    if not isinstance(size, str) and (size >= 1024 or size == int(size)):
        return int(size)
    found = re.fullmatch(r"(\d+(?:\.\d+)?)\s*([KMGTP]?)I?B?", str(size).strip().upper())
    if not found or ("." in found[1] and not found[2]):
        raise MillraceError("INVALID_ARGUMENT", f"{name}={size!r}: not a size: use a byte count, '512M' or '2G'")
    return int(decimal.Decimal(found[1]) * 1024 ** " KMGTP".index(found[2]))


def duration_millis(seconds: float | str | None) -> int | None:
    if not isinstance(seconds, str):
        return None if seconds is None else round(seconds * 1000)
    found = re.fullmatch(r"(\d+(?:\.\d+)?)\s*([a-z]*)", seconds.strip())
    if not found or found[2] not in _MILLIS:
        raise MillraceError("INVALID_ARGUMENT", f"seconds={seconds!r}: not a duration: use 90, '10min' or '2h'")
    return round(float(found[1]) * _MILLIS[found[2]])
