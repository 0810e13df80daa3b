"""Builds the image, and runs the Compose files of deploy/container with Docker Compose on Podman.

    examples.py PACKAGE BASE COMPOSE

PACKAGE and BASE are as for run.py, and COMPOSE is the docker-compose program. The containers run in a private
network namespace, so nothing can be pulled from a registry, and their ports, bridges and firewall rules never touch
this machine's network.
"""

import ctypes
import os
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from image import HERE, RUN_ROOT, STORAGE, WORK, build, podman

CLONE_NEWNS = 0x00020000
CLONE_NEWNET = 0x40000000
PASSWORD = "a-chosen-password"
START_SECONDS = 300
CURL = ["curl", "--fail", "--silent", "--show-error", "--max-time", "60", "--noproxy", "*"]


def run(*command: str) -> str:
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0, f"{shlex.join(command)}:\n{result.stdout}{result.stderr}"
    return result.stdout


def eventually(*command: str) -> str:
    deadline = time.monotonic() + START_SECONDS
    while time.monotonic() < deadline:
        try:
            return run(*command)
        except AssertionError:
            time.sleep(5)
    return run(*command)


def unshare(namespace: int) -> None:
    if ctypes.CDLL(None, use_errno=True).unshare(namespace) != 0:
        raise OSError(ctypes.get_errno(), "unshare")


def make_mounts_private() -> None:
    """Podman keeps the state of its networks outside its storage folder."""
    unshare(CLONE_NEWNS)
    run("mount", "--make-rprivate", "/")
    for folder in ("/etc/cni/net.d", "/var/lib/cni", "/run/netns"):
        os.makedirs(folder, exist_ok=True)
        run("mount", "-t", "tmpfs", "tmpfs", folder)


@contextmanager
def podman_service() -> Iterator[None]:
    """Serves Docker's API on a socket of this test, and points Docker Compose at it."""
    address = f"unix://{RUN_ROOT.name}/api.sock"
    os.environ.pop("DOCKER_CONTEXT", None)
    os.environ.update(DOCKER_HOST=address, DOCKER_CONFIG=str(WORK / "docker"))
    with subprocess.Popen(["podman", *STORAGE, "system", "service", "--time=0", address]) as service:
        try:
            eventually("test", "-S", address.removeprefix("unix://"))
            yield
        finally:
            service.terminate()


@contextmanager
def running(program: str, file: str, project: str) -> Iterator[None]:
    """Starts the containers of a Compose file, and removes them afterwards. Their volumes are kept."""
    compose = [program, "--project-name", project, "--file", str(HERE.parents[2] / "deploy/container" / file)]
    try:
        run(*compose, "up", "--detach")
        yield
    except AssertionError:
        for name in podman("ps", "--all", "--format", "{{.Names}}").stdout.split():
            print(name, podman("logs", "--tail", "30", name, check=False).stdout, flush=True)
        raise
    finally:
        run(*compose, "down")


def s3(path: str, *options: str) -> list[str]:
    signature = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"admin:{PASSWORD}"]
    payload = ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
    return [*CURL, *signature, *payload, *options, f"http://127.0.0.1:9000/{path}"]


def check_console() -> None:
    assert "Millrace" in eventually(*CURL, "--insecure", "--location", "https://127.0.0.1:9001/")


def check_one_node(compose: str) -> None:
    """The root key and the bucket work at the published port, and a file outlives its container."""
    with running(compose, "one-node.yaml", "single"):
        eventually(*s3("uploads/greeting", "--request", "PUT", "--data", "hello"))
        check_console()
    with running(compose, "one-node.yaml", "single"):
        assert eventually(*s3("uploads/greeting")) == "hello"


def on_node(name: str, script: str) -> list[str]:
    return ["podman", *STORAGE, "exec", f"cluster-{name}-1", "sh", "-ec", script]


def check_cluster(compose: str) -> None:
    """The three nodes form one cluster, in which a file that one of them stores is another's job input."""
    with running(compose, "compose.yaml", "cluster"):
        for name in ("alpha", "beta", "gamma"):
            eventually(*on_node(name, "test -e $MILLRACE_HOME/node -a -e $MILLRACE_HOME/gateways"))
        check_console()
        eventually(*on_node("alpha", "millrace health"))
        nodes = run(*on_node("alpha", "millrace nodes"))
        assert all(f"172.28.73.{number}" in nodes for number in (11, 12, 13)), nodes
        run(*on_node("beta", "millrace mb lab; seq 3 | millrace put - lab/numbers"))
        assert run(*on_node("gamma", "millrace run --exec 'wc -l' mr://lab/numbers")) == "3\n"


def main(package: str, base: str, compose: str) -> None:
    os.environ.pop("MILLRACE_IMAGE", None)
    os.environ["MILLRACE_ROOT_PASSWORD"] = PASSWORD
    make_mounts_private()
    build(Path(package), base)
    unshare(CLONE_NEWNET)
    run("ip", "link", "set", "lo", "up")
    with podman_service():
        check_one_node(compose)
        print("passed: one-node.yaml", flush=True)
        check_cluster(compose)
        print("passed: compose.yaml", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
