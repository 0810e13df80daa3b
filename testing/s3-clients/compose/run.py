"""Builds the image, and runs services of services.yaml with it. It prints one line for each.

    run.py PACKAGE BASE MC [SERVICE…]

PACKAGE is the folder with the Debian package, BASE the archive of base.sh, and MC the client of MinIO. Images and
containers lie in the working folder, and the containers have no network.
"""

import json
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import]
from image import HERE, WORK, build, podman

SERVICES = yaml.safe_load((HERE / "services.yaml").read_text())["services"]
KEYS = {"command", "entrypoint", "environment", "healthcheck", "user", "volumes"}
START_SECONDS = 300

PRELUDE = """
set -ex
fails() { ! "$@"; }
mc() { /opt/minio-client --insecure --no-color "$@"; }
"""
JOBS = r"""
set -ex
cd /tmp
printf 'n\n20\n22\n' > table.csv
echo 'tail -n 1 "$1"' > last.sh
[[ $(millrace run --exec 'wc -l' table.csv) == 3 ]]
[[ $(millrace run --ship last.sh --as-file --exec 'sh /program/last.sh {}' table.csv) == 22 ]]
[[ $(millrace sql "select sum(n) from 'table.csv'") == *42 ]]
"""
Service = dict[str, Any]


def make_certificate() -> None:
    (WORK / "certs").mkdir(exist_ok=True)
    request = "req -x509 -newkey rsa:2048 -nodes -keyout private.key -out public.crt -subj /CN=minio"
    subprocess.run(["openssl", *request.split()], cwd=WORK / "certs", capture_output=True, check=True)


def words_of(value: str | list[str]) -> list[str]:
    return shlex.split(value) if isinstance(value, str) else value


def start(name: str, service: Service, mc: str) -> None:
    options = ["--name", name, "--network", "none", "--add-host", "minio:127.0.0.2", f"-v={mc}:/opt/minio-client:ro"]
    variables = service.get("environment", SERVICES["usual"]["environment"])
    pairs = variables if isinstance(variables, list) else [f"{key}={value}" for key, value in variables.items()]
    options += [f"--env={pair}" for pair in pairs]
    options += [f"--volume={WORK / name}/{volume}" for volume in service.get("volumes", ["./data:/data"])]
    if "user" in service:
        options.append("--user=" + service["user"])
    if "entrypoint" in service:
        options.append("--entrypoint=" + json.dumps(words_of(service["entrypoint"])))
    command = words_of(service.get("command", []))
    podman("run", "--detach", "--http-proxy=false", *options, "localhost/millrace", *command)


def await_health(name: str, service: Service) -> None:
    usual = f"curl -fk {service.get('x-url', 'http://minio:9000')}/minio/health/cluster"
    test = service.get("healthcheck", {}).get("test", usual)
    command = ["sh", "-c", test] if isinstance(test, str) else test[1:] if test[0] == "CMD" else ["sh", "-c", test[1]]
    deadline = time.monotonic() + START_SECONDS
    while (result := podman("exec", name, "timeout", str(START_SECONDS), *command, check=False)).returncode != 0:
        running = podman("inspect", "--format", "{{.State.Running}}", name).stdout.strip()
        assert running == "true", "it has ended"
        assert time.monotonic() < deadline, result.stdout
        time.sleep(1)


def run_script(name: str, service: Service, script: str) -> None:
    key = service.get("x-key", "admin:password").replace(":", " ")
    alias = f"mc alias set s3 {service.get('x-url', 'http://minio:9000')} {key}\n"
    podman("exec", "--env=MC_CONFIG_DIR=/tmp/client", name, "bash", "-c", PRELUDE + alias + script)


def remove(name: str) -> None:
    podman("rm", "--force", "--volumes", "--time", "0", name, check=False)


def check(name: str, service: Service, mc: str) -> None:
    assert all(key in KEYS or key.startswith("x-") for key in service), "it has a key that is not obeyed"
    folder = WORK / name
    (folder / "data").mkdir(parents=True)
    shutil.chown(folder / "data", int(service.get("user", "0").split(":")[0]))
    for path, text in service.get("x-files", {}).items():
        (folder / path).parent.mkdir(exist_ok=True)
        (folder / path).write_text(text)
    start(name, service, mc)
    if service.get("x-refused"):
        assert podman("wait", name).stdout.strip() == "1"
        assert not (folder / "data/.millrace").exists()
    else:
        await_health(name, service)
        run_script(name, service, service.get("x-init", "mc mb s3/test; echo a | mc pipe s3/test/a; mc cat s3/test/a"))
        store = service.get("x-store", "data/.millrace")
        assert not store or (folder / store / "catalog").exists(), "the store is not on the volume"
    said = podman("logs", name).stdout
    for text in service.get("x-says", []):
        assert text in said, f"it does not say: {text}"
    if "x-again" in service:
        remove(name)
        start(name, service, mc)
        await_health(name, service)
        run_script(name, service, service["x-again"])


def check_jobs() -> None:
    """A command, a shipped script and a query work in a container with default options."""
    podman("run", "--rm", "--network", "none", "localhost/millrace", "bash", "-c", JOBS)


def main(package: str, base: str, mc: str, *names: str) -> None:
    build(Path(package), base)
    check_jobs()
    make_certificate()
    for name in names or SERVICES:
        try:
            check(name, SERVICES[name], mc)
            print("passed:", name, flush=True)
        except AssertionError as error:
            print("FAILED:", name, error, podman("logs", "--tail", "30", name, check=False).stdout, flush=True)
        finally:
            remove(name)
    podman("rmi", "--all", "--force")


if __name__ == "__main__":
    main(*sys.argv[1:])
