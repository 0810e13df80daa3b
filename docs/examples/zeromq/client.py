"""Fetches a file to standard output, or stores the file that is standard input."""

import argparse
import json
import sys

from connection import NO_UUID, Connection, Failure


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("key_file")
    parser.add_argument("action", choices=["fetch", "store"])
    parser.add_argument("bucket")
    parser.add_argument("key")
    arguments = parser.parse_args()

    name = {"bucket": arguments.bucket, "key": arguments.key}
    try:
        with Connection(arguments.key_file) as gateway:
            if arguments.action == "fetch":
                gateway.fetch(NO_UUID, "fetch", name, sys.stdout.buffer.write)
            else:
                print(json.dumps(gateway.store(NO_UUID, "store", name, sys.stdin.buffer)))
    except (Failure, OSError) as failure:
        sys.exit(f"client: {failure}")


if __name__ == "__main__":
    main()
