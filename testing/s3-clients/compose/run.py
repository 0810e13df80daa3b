"""Builds the image, and runs services of services.yaml with it. It prints one line for each.

    run.py PACKAGE BASE MC [SERVICE…]

PACKAGE is the folder with the Debian package, BASE the archive of base.sh, and MC the client of MinIO. Images and
containers lie in the working folder, and the containers have no network.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import]

HERE = Path(__file__).resolve().parent
WORK = Path.cwd()
# Podman refuses a path of over 50 characters here. The folder is deleted at the exit.
RUN_ROOT = tempfile.TemporaryDirectory(prefix="podman-", dir="/run", ignore_cleanup_errors=True)
SERVICES = yaml.safe_load((HERE / "services.yaml").read_text())["services"]
KEYS = {"command", "entrypoint", "environment", "healthcheck", "user", "volumes"}
START_SECONDS = 300

# Podman's default limits can be above those of this process, and crun needs a single version of control groups.
SETTINGS = """
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[engine]
runtime = "runc"
events_logger = "none"
"""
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


def podman(*words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    command = ["podman", "--root", str(WORK / "images"), "--runroot", RUN_ROOT.name, *words]
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if check and result.returncode != 0:
        raise AssertionError(f"podman {words[0]}:\n{result.stdout[-3000:]}")
    return result


def build(package: Path, base: str) -> None:
    context = WORK / "context"
    shutil.copytree(HERE.parents[2] / "deploy/container", context / "deploy/container", dirs_exist_ok=True)
    shutil.copytree(package, context / "target", ignore=shutil.ignore_patterns("*.tar.gz"), dirs_exist_ok=True)
    if podman("image", "exists", "localhost/base", check=False).returncode != 0:
        podman("import", "--change", "ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", base, "localhost/base")
    file = str(context / "deploy/container/Containerfile")
    options = "--network host --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 --build-arg BASE=localhost/base"
    podman("build", *options.split(), "--tag", "localhost/millrace", "--file", file, str(context))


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
    (WORK / "containers.conf").write_text(SETTINGS)
    os.environ["CONTAINERS_CONF"] = str(WORK / "containers.conf")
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
