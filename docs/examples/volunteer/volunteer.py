#!/usr/bin/env python3
"""A volunteer for `count`, as docs/design/protocol.md describes it. It uses no code of Millrace.

    volunteer.py URL --token TOKEN [--fingerprint SHA256]

It needs websocket-client (python3-websocket on Debian). It computes one task at a time, and keeps no limits.
"""

import argparse
import base64
import collections
import hashlib
import json
import socket
import ssl
import struct
import sys
import time
import urllib.parse
from typing import Any

import websocket

Packet = dict[str, Any]

WINDOW = 8
DATA_BYTES = 128 * 1024
RESEND_SECONDS = 3
STATUS_SECONDS = 5
SILENCE_SECONDS = 30

# Control characters other than white space, and bytes above 126, neither begin nor end a word.
NEUTRAL = bytes([*range(9), *range(14, 32), *range(127, 256)])
BEGINS_VISIBLE, ENDS_IN_WORD, DECIDES = 1, 2, 4
OPTIONS = {"-l": "lines", "--lines": "lines", "-w": "words", "--words": "words", "-c": "bytes", "--bytes": "bytes"}


class Cancelled(Exception):
    """The gateway does not want the task any more."""


class Channel:
    """Sends each packet until it is acknowledged, and receives each one once."""

    def __init__(self, url: str, token: str, fingerprint: str | None) -> None:
        self.socket = websocket.create_connection(
            "ws" + url.removeprefix("http").rstrip("/") + "/api/v1/volunteer",
            header=["Authorization: Bearer " + token],
            socket=pinned(url, fingerprint) if fingerprint else None,
            suppress_origin=True,
            skip_utf8_validation=True,
            timeout=10,
        )
        self.socket.settimeout(1)
        self.unacknowledged: collections.deque[Packet] = collections.deque()
        self.arrived: collections.deque[Packet] = collections.deque()
        self.sent = self.received = 0
        self.spoke = self.heard = time.monotonic()

    def send(self, kind: str, **fields: object) -> None:
        while len(self.unacknowledged) == WINDOW:
            self.listen()
        self.sent += 1
        self.unacknowledged.append({"type": kind, "id": self.sent, **fields})
        self.write(self.unacknowledged[-1])

    def write(self, packet: Packet) -> None:
        self.socket.send(json.dumps(packet))
        self.spoke = time.monotonic()

    def receive(self) -> Packet:
        while not self.arrived:
            self.listen()
        return self.arrived.popleft()

    def listen(self) -> None:
        try:
            self.take(json.loads(self.socket.recv() or "null"))
        except websocket.WebSocketTimeoutException:
            quiet = time.monotonic() - self.spoke
            if time.monotonic() - self.heard > SILENCE_SECONDS:
                raise ConnectionError("the gateway is silent") from None
            if self.unacknowledged and quiet > RESEND_SECONDS:
                for packet in self.unacknowledged:
                    self.write(packet)
            elif quiet > STATUS_SECONDS:
                self.send("status")

    def take(self, packet: Packet | None) -> None:
        if packet is None:
            raise ConnectionError("the gateway has closed the connection")
        self.heard = time.monotonic()
        if packet["type"] == "ack":
            while self.unacknowledged and self.unacknowledged[0]["id"] <= packet["id"]:
                self.unacknowledged.popleft()
        elif packet["type"] == "error":
            sys.exit(packet["message"])
        elif packet["type"] == "bye":
            if packet["retry"]:
                raise ConnectionError(packet["message"])
            sys.exit(packet["message"])
        elif packet["id"] <= self.received + 1:
            self.write({"type": "ack", "id": packet["id"]})
            if packet["id"] > self.received:
                self.received += 1
                self.arrived.append(packet)


def pinned(url: str, fingerprint: str) -> ssl.SSLSocket:
    """A TLS connection to a gateway whose certificate has this fingerprint."""
    address = urllib.parse.urlsplit(url)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection = context.wrap_socket(socket.create_connection((address.hostname, address.port or 443), 10))
    shown = hashlib.sha256(connection.getpeercert(binary_form=True) or b"").hexdigest()
    if shown != fingerprint.replace(":", "").lower():
        sys.exit(f"gateway {address.netloc}: its certificate has the fingerprint {shown}: ask its administrator")
    return connection


def read(channel: Channel, attempt: int, segment: int, position: int, length: int) -> bytes:
    channel.send("read", attempt=attempt, segment=segment, position=position, length=length)
    while True:
        packet = channel.receive()
        if packet.get("attempt") == attempt:
            if packet["type"] == "cancel":
                raise Cancelled
            return base64.b64decode(packet["data"])


def scan(channel: Channel, attempt: int, segment: int, size: int, with_words: bool) -> tuple[int, int, int]:
    """The line feeds, the words and the edges of a segment."""
    lines = words = begin = 0
    in_word = False
    for position in range(0, size, DATA_BYTES):
        data = read(channel, attempt, segment, position, min(DATA_BYTES, size - position))
        lines += data.count(b"\n")
        text = data.translate(None, NEUTRAL) if with_words else b""
        if text:
            visible = not text[:1].isspace()
            begin = begin or DECIDES | (BEGINS_VISIBLE if visible else 0)
            words += len(text.split()) - (in_word and visible)
            in_word = not text[-1:].isspace()
    return lines, words, begin | (ENDS_IN_WORD if in_word else 0)


def count(channel: Channel, task: Packet) -> None:
    attempt = task["attempt"]
    if not set(task["arguments"]) <= OPTIONS.keys():
        channel.send("failed", attempt=attempt, message="it does not know these arguments")
        return
    wanted = {OPTIONS[word] for word in task["arguments"]} or {"lines", "words"}
    state = b""
    counters: collections.Counter[str] = collections.Counter()
    for index, segment in enumerate(task["segments"]):
        if segment["length"] > 0:
            size = 0 if wanted == {"bytes"} else segment["length"]
            lines, words, edges = scan(channel, attempt, index, size, "words" in wanted)
            state += struct.pack(">iqqB", segment["input"], lines, words, edges)
            counters["lines"] += lines
    channel.send("result", attempt=attempt, state=base64.b64encode(state).decode(), counters=counters)


def work(channel: Channel) -> None:
    limits = {"cores": 1, "memoryBytes": 64 << 20}
    channel.send("hello", version=1, slots=1, places=1, programs={"count": 1}, limits=limits)
    while True:
        packet = channel.receive()
        if packet["type"] == "welcome":
            print(f"connected as '{packet['name']}'", file=sys.stderr)
        elif packet["type"] == "task":
            try:
                count(channel, packet)
            except Cancelled:
                print("a task was cancelled", file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser(description="A volunteer for count.")
    parser.add_argument("url")
    parser.add_argument("--token", required=True)
    parser.add_argument("--fingerprint")
    options = parser.parse_args()
    while True:
        try:
            work(Channel(options.url, options.token, options.fingerprint))
        except (OSError, websocket.WebSocketException) as error:
            if getattr(error, "status_code", 500) < 500:
                sys.exit(f"gateway {options.url}: {error}: check the address and the token")
            print(f"not connected, trying again: {error}", file=sys.stderr)
            time.sleep(2)


if __name__ == "__main__":
    main()
