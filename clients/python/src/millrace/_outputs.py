"""Collects the files that calls write to their working directory. It runs on the worker. See decision 232."""

import contextlib
import gc
import glob
import io
import os
import shutil
import stat

# The server stores this file as .results/JOB, and not in the output folder.
REPORT = ".millrace-report"

# Staged files use up scratch space, so a run starts no more calls beyond these limits.
_STAGED_BYTES = 32 << 20
_STAGED_FILES = 500
_LISTED_NAMES = 5


class Outputs:
    """Every call starts in an empty folder, so the files of earlier calls wait in a staging folder."""

    def __init__(self) -> None:
        # The worker sets this variable only for a job that stores files.
        self.are_stored = "MILLRACE_PIECE" in os.environ
        self.folder = os.path.realpath(os.environ["MILLRACE_OUT"])
        self.staging = os.path.join(os.path.dirname(self.folder), ".mr-outputs")
        self._names: list[str] = []
        self._bytes = 0
        os.mkdir(self.staging)

    def is_full(self) -> bool:
        return self._bytes > _STAGED_BYTES or len(self._names) > _STAGED_FILES

    def flush(self, has_children: bool) -> "list[str]":
        """Runs in the call's process, which exits without closing files. Returns warnings about incomplete ones."""
        if not self.are_stored:
            return []
        notes = []
        if has_children:
            notes.append("a call left processes running, so their files may be incomplete: wait for them to exit")
        if self._open_files():
            for value in gc.get_objects():
                with contextlib.suppress(Exception):
                    if isinstance(value, io.IOBase):
                        value.flush()
            names = _listed(self._open_files())
            notes.append(f"a call left files open, which may be incomplete ({names}): close them before it returns")
        return notes

    def _open_files(self) -> "list[str]":
        paths = []
        for link in glob.glob("/proc/self/fd/*"):
            with contextlib.suppress(OSError):
                if os.lstat(link).st_mode & stat.S_IWUSR and os.path.isfile(os.readlink(link)):
                    paths.append(os.readlink(link))
        return [os.path.relpath(path, self.folder) for path in paths if path.startswith(self.folder + "/")]

    def collect(self) -> "list[str] | None":
        """Stages the files of a successful call, and returns its warnings.

        Returns None if an earlier call has used one of the names. The call is then repeated in another job, where
        the server reports the conflict.
        """
        names = self._written()
        if not self.are_stored:
            remedy = 'pass output="BUCKET/FOLDER/" to executor() to store them, or use tempfile for temporary files'
            # Without the names, Python shows this warning once for a map, and not once for each call.
            return [f"files that a call wrote to its working directory were discarded: {remedy}"] if names else []
        if not all(map(self._is_free, names)):
            return None
        self._bytes += sum(os.lstat(os.path.join(self.folder, name)).st_size for name in names)
        self._names += names
        _move(names, self.folder, self.staging)
        return []

    def _is_free(self, name: str) -> bool:
        try:
            os.lstat(os.path.join(self.staging, name))
        except OSError as error:
            return isinstance(error, FileNotFoundError)
        return False

    def _written(self) -> "list[str]":
        """Also makes the folders writable, because a copy of a stored folder is read-only."""
        names, pending = [], [self.folder] if os.path.isdir(self.folder) else []
        while pending:
            os.chmod(pending[-1], 0o700)
            for entry in list(os.scandir(pending.pop())):
                if entry.is_dir(follow_symlinks=False):
                    pending.append(entry.path)
                else:
                    names.append(os.path.relpath(entry.path, self.folder))
        return names

    def finish(self, report: bytes) -> None:
        """Leaves exactly the staged files and the report in the folder, for the worker to store."""
        self._written()
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(self.folder)
        os.mkdir(self.folder)
        _move(self._names, self.staging, self.folder)
        with open(os.path.join(self.folder, REPORT), "xb") as file:
            file.write(report)


def _move(names: "list[str]", source: str, target: str) -> None:
    for name in names:
        os.makedirs(os.path.dirname(os.path.join(target, name)), exist_ok=True)
        shutil.move(os.path.join(source, name), os.path.join(target, name))


def _listed(names: "list[str]") -> str:
    more = len(names) - _LISTED_NAMES
    return ", ".join(map(repr, sorted(names)[:_LISTED_NAMES])) + (f" and {more} more" if more > 0 else "")
