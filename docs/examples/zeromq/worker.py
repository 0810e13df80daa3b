"""A foreign worker that ends each line with a text. It runs until it is stopped or refused."""

import argparse
import json
import struct
import sys
import tempfile
import time

from connection import CANCELLED, FIRST_RETRYABLE, NO_UUID, WORKER_REQUEST, Connection, Failure

IDLE, RUNNING, FINISHED, FAILED = 1, 2, 3, 4

OFFER = {
    "version": 1,
    "split": "lines",
    "description": "Puts a text before each line feed.",
    "options": [{"name": "text", "description": "The text"}],
}


def run(gateway, request):
    job, _, inputs = struct.unpack("<16sQQ", request.fields)
    order = json.loads(request.body)
    attempt = {"attempt": order["attempt"]}
    options = {option["name"]: option["value"] for option in order.get("options", [])}
    if "text" not in options:
        gateway.report(job, FAILED, {**attempt, "message": "--text is missing"})
        return

    gateway.report(job, RUNNING, attempt)
    with tempfile.TemporaryFile() as output:

        def program(piece):
            output.write(piece.replace(b"\n", options["text"].encode() + b"\n"))

        for index in range(inputs):
            gateway.fetch(job, "input", {**attempt, "index": index}, program)
        gateway.store(job, "output", attempt, output)
        gateway.report(job, FINISHED, {**attempt, "output_length": output.tell()})


def work(gateway):
    while True:
        answer = gateway.report(NO_UUID, IDLE, {"offer": OFFER})
        try:
            if answer.type == WORKER_REQUEST:
                run(gateway, answer)
        except Failure as failure:
            if failure.code != CANCELLED:
                raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("key_file")
    key_file = parser.parse_args().key_file
    while True:
        try:
            with Connection(key_file) as gateway:
                work(gateway)
        except Failure as failure:
            print(f"worker: {failure}", file=sys.stderr)
            if failure.code < FIRST_RETRYABLE:
                sys.exit(1)
            time.sleep(1)


if __name__ == "__main__":
    main()
