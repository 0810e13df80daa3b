"""Builds Millrace's image with Podman, and keeps all images and containers in the working folder."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
WORK = Path.cwd()
# Podman refuses a path of over 50 characters here. The folder is deleted at the exit.
RUN_ROOT = tempfile.TemporaryDirectory(prefix="podman-", dir="/run", ignore_cleanup_errors=True)
STORAGE = [f"--root={WORK}/images", f"--runroot={RUN_ROOT.name}"]

# Podman's default limits can be above those of this process, and crun needs a single version of control groups.
SETTINGS = """
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[engine]
runtime = "runc"
events_logger = "none"
"""


def podman(*words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    command = ["podman", *STORAGE, *words]
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if check and result.returncode != 0:
        raise AssertionError(f"podman {words[0]}:\n{result.stdout[-3000:]}")
    return result


def build(package: Path, base: str) -> None:
    """Builds localhost/millrace from a folder with the Debian package, and the archive of base.sh."""
    (WORK / "containers.conf").write_text(SETTINGS)
    os.environ["CONTAINERS_CONF"] = str(WORK / "containers.conf")
    context = WORK / "context"
    shutil.copytree(HERE.parents[2] / "deploy/container", context / "deploy/container", dirs_exist_ok=True)
    shutil.copytree(package, context / "target", ignore=shutil.ignore_patterns("*.tar.gz"), dirs_exist_ok=True)
    if podman("image", "exists", "localhost/base", check=False).returncode != 0:
        podman("import", "--change", "ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", base, "localhost/base")
    file = str(context / "deploy/container/Containerfile")
    options = "--network host --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 --build-arg BASE=localhost/base"
    podman("build", *options.split(), "--tag", "localhost/millrace", "--file", file, str(context))
