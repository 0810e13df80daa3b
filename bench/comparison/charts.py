"""Decodes the samples of a chart file, so that charts are compared by content and not by encoding.

The Java package dev.millrace.analysis.chart documents the layout.
"""

import io
import math
import struct
from array import array
from collections.abc import Iterator
from typing import Any

LINK = ">qqi"
FOOTER_BYTES = 12


def take(source: io.BytesIO, layout: str) -> tuple[Any, ...]:
    return struct.unpack(layout, source.read(struct.calcsize(layout)))


def plain(block: bytes, micros: int) -> Iterator[tuple[int, float]]:
    at = step = 0
    while at < len(block):
        zigzag = shift = 0
        while block[at] > 127:
            zigzag |= (block[at] & 127) << shift
            at, shift = at + 1, shift + 7
        zigzag |= block[at] << shift
        step += (zigzag >> 1) ^ -(zigzag & 1)
        micros += step
        yield micros, struct.unpack_from(">f", block, at + 1)[0]
        at += 5


def packed(block: bytes) -> Iterator[tuple[int, float]]:
    source = io.BytesIO(block)
    (count,) = take(source, ">h")
    times: list[int] = []
    while len(times) < count:
        length, first, step = take(source, ">hdd")
        times += [math.floor((first + i * step) * 1e6 + 0.5) for i in range(length)]
    (width,) = take(source, ">b")
    if width == 4:
        return zip(times, take(source, f">{count}f"), strict=True)
    decimals, base = take(source, ">bi")
    codes = (int.from_bytes(source.read(width), "big") for _ in times)
    return zip(times, ((base + code) / 10**decimals if code else math.nan for code in codes), strict=True)


def samples(chart: bytes) -> bytes:
    """Returns all times, followed by all values."""
    (size,) = struct.unpack_from(">i", chart, -FOOTER_BYTES)
    directory = io.BytesIO(chart[-FOOTER_BYTES - size : -FOOTER_BYTES])
    (counted,) = take(directory, ">i")
    levels = []
    while directory.tell() < size:
        levels.append([take(directory, LINK) for _ in range(take(directory, ">qi")[1])])
    is_packed = len(levels) > counted
    times, values = array("q"), array("f")
    for _, page, page_bytes in levels[-1 if is_packed else 0]:
        for first, offset, length in struct.iter_unpack(LINK, chart[page : page + page_bytes]):
            block = chart[offset : offset + length]
            for micros, value in packed(block) if is_packed else plain(block, first):
                times.append(micros)
                values.append(value)
    return times.tobytes() + values.tobytes()
