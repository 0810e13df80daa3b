"""The file that fsspec returns for writing."""

import io
import shutil
import sys
import tempfile
import traceback
import warnings
from pathlib import Path
from typing import Any

from . import _files, _fork, _upload
from ._errors import MillraceWarning, os_errors, tolerating
from ._http import Http
from ._names import Name
from ._progress import Bar

# These libraries close a file after writing it successfully, so a file that they leave open is incomplete.
_CLOSING_LIBRARIES = {"pandas", "pyarrow", "fastparquet", "polars", "xarray"}


class Writer(io.BufferedRandom):
    """A temporary file that is uploaded when it is closed, unless the write failed.

    pandas, `fsspec.open` and text wrappers call `close()` after a failure too, without passing the exception on.
    A write therefore counts as failed if the file is closed while an exception is being handled, unless that
    exception was already being handled when the file was opened.

    A generator is closed both when its work is done and when the loop that consumes it fails, so a file that it was
    writing may or may not be complete. It is stored unless it would replace a file, with a warning either way.
    """

    def __init__(self, http: Http, name: Name, condition: dict[str, str]) -> None:
        self._http = http
        self._target = name
        self._condition = condition
        self._owner = _fork.process()
        self._earlier_errors = _handled_errors()
        self._must_be_closed = _calling_package() in _CLOSING_LIBRARIES
        self._pending = False
        self._path = Path(tempfile.mkdtemp(prefix="millrace-"), "content")
        self.autocommit = False
        super().__init__(io.FileIO(self._path, "w+"))
        self._pending = True

    def begin_with(self, entry: _files.Entry) -> None:
        self._condition = {"If-Match": f'"{entry.etag}"'}
        with _files.Reader(self._http, entry) as reader:
            self.write(reader.readall())

    def write(self, data: Any) -> int:
        self._require_owner()
        return super().write(data)

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        self._require_owner()
        return super().seek(offset, whence)

    def flush(self) -> None:
        if self._owner == _fork.process():
            super().flush()

    def _require_owner(self) -> None:
        if self._owner != _fork.process():
            raise OSError(f"{self._target}: the parent process opened it for writing: write one file per process")

    def close(self) -> None:
        if self.closed:
            return
        error = sys.exc_info()[1]
        if self._owner != _fork.process():
            self.discard()
        elif _is_failure(error) and not any(error is earlier for earlier in self._earlier_errors):
            if isinstance(error, GeneratorExit):
                self._close_with_generator()
            else:
                self._give_up(f"it was closed while handling {type(error).__name__}")
        else:
            self._finish()

    def _finish(self) -> None:
        super().close()
        if self.autocommit:
            self.commit()

    def _close_with_generator(self) -> None:
        why = "the generator that was writing it was closed early"
        remedy = "if the file is complete by then, catch GeneratorExit before closing it"
        if not self._condition:  # Otherwise the file is new, or is appended to.
            with tolerating("NO_SUCH_KEY"):
                _files.stat(self._http, self._target)
                self._give_up(f"{why}, and the file already exists: {remedy}")
                return
        self._finish()
        warnings.warn(f"{self._target}: it may be incomplete, because {why}: {remedy}", MillraceWarning, stacklevel=3)

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        (self.discard if _is_failure(error) and not isinstance(error, GeneratorExit) else self.close)()

    def __del__(self) -> None:
        if not self._pending:
            return
        try:
            if self.autocommit and not self.closed and self._owner == _fork.process():
                if self._must_be_closed or not self.seek(0, io.SEEK_END):
                    self._give_up("it was never closed")
                self.close()
        finally:
            self.discard()

    def _give_up(self, why: str) -> None:
        self.discard()
        warnings.warn(f"{self._target}: nothing was stored, because {why}", MillraceWarning, stacklevel=3)

    @os_errors()
    def commit(self) -> None:
        self._require_owner()
        if not self._pending:
            return
        try:
            super().close()
            if self._condition:
                _upload.put_bytes(self._http, self._path.read_bytes(), self._target, condition=self._condition)
            else:
                _upload.put_file(self._http, self._path, self._target, Bar("put", 0, False))
        finally:
            self.discard()

    def discard(self) -> None:
        self._pending = False
        self.raw.close()  # This drops the buffer, which a forked process must not flush into its parent's file.
        if self._owner == _fork.process():
            shutil.rmtree(self._path.parent, ignore_errors=True)


def _is_failure(error: BaseException | None) -> bool:
    return error is not None and not (isinstance(error, SystemExit) and not error.code)


def _handled_errors() -> list[BaseException]:
    """The exceptions of all the `except` blocks that this thread is in."""
    errors, error = list[BaseException](), sys.exc_info()[1]
    while error is not None and error not in errors:
        errors.append(error)
        error = error.__context__
    return errors


def _calling_package() -> str:
    names = (frame.f_globals.get("__name__", "") for frame, _ in traceback.walk_stack(sys._getframe()))
    packages = (name.partition(".")[0] for name in names)
    return next((name for name in packages if name not in ("millrace", "fsspec", "contextlib")), "")
