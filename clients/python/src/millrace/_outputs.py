"""Collects the files that calls write to their working directory. It runs on the worker."""

import contextlib
import os
import shutil

# The server stores this file as .results/JOB, and not in the output folder.
REPORT = ".millrace-report"

# Staged files use up scratch space, so a run starts no more calls beyond these limits.
_STAGED_BYTES = 32 << 20
_STAGED_FILES = 500
_PR_SET_CHILD_SUBREAPER = 36


class Outputs:
    """Every call starts in an empty folder, so the files of earlier calls wait in a staging folder.

    A call that leaves processes or stray files behind is the last of its run. The worker then treats them like those
    of any command: it waits for the processes, and reports the files.
    """

    def __init__(self) -> None:
        # The worker sets this variable only for a job that stores files.
        self.are_stored = "MILLRACE_PIECE" in os.environ
        self.folder = os.path.realpath(os.environ["MILLRACE_OUT"])
        self._scratch = os.path.dirname(self.folder)
        self.staging = os.path.join(self._scratch, ".mr-outputs")
        self._names: list[str] = []
        self._bytes = 0
        self._is_handed_over = False
        self.sees_orphans = self.are_stored and _adopt_orphans()
        os.mkdir(self.staging)
        if self.are_stored:  # Temporary files are not stray files, so they go to a hidden folder.
            os.environ["TMPDIR"] = os.path.join(os.environ["TMPDIR"], ".tmp")
            os.mkdir(os.environ["TMPDIR"])
        self._visible = self._visible_names()

    def is_full(self) -> bool:
        return self._bytes > _STAGED_BYTES or len(self._names) > _STAGED_FILES

    def has_stray_files(self) -> bool:
        return self.are_stored and not self._visible_names() <= self._visible

    def _visible_names(self) -> "set[str]":
        return {name for name in os.listdir(self._scratch) if not name.startswith(".")}

    def hand_over(self) -> "list[str] | None":
        """Leaves the folder as it is, because processes of a successful call may still be writing to it.

        Returns None if files of earlier calls are waiting, which those processes could overwrite. The call is then
        repeated in another job.
        """
        self._is_handed_over = not self._names
        return [] if self._is_handed_over else None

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
        if not self._is_handed_over:
            self._written()
            with contextlib.suppress(FileNotFoundError):
                shutil.rmtree(self.folder)
        os.makedirs(self.folder, exist_ok=True)
        os.chmod(self.folder, 0o700)
        _move(self._names, self.staging, self.folder)
        with open(os.path.join(self.folder, REPORT), "xb") as file:
            file.write(report)


def _move(names: "list[str]", source: str, target: str) -> None:
    for name in names:
        os.makedirs(os.path.dirname(os.path.join(target, name)), exist_ok=True)
        shutil.move(os.path.join(source, name), os.path.join(target, name))


def _adopt_orphans() -> bool:
    """Makes this process the parent of every process that outlives a call, such as the gzip of `tee >(gzip)`."""
    with contextlib.suppress(ImportError, OSError, AttributeError):
        import ctypes

        return bool(ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0))) == 0)
    return False
