"""The exception and the warning of the package."""

import contextlib
import errno
import re
import sys
import types
import warnings
from collections.abc import Iterator

_ARGUMENTS = {"time": "seconds=", "with": "with_files=", "exec": "shell=True", "companion": "companions="}
_SWITCHES = (
    "each|fresh|prune|replace|unpack|files|by-key|as-file|keep-header|keep-braces|unsandboxed|volunteers|no-clobber"
)
_VALUES = (
    "time|with|exec|companion|memory|scratch|max-output|processes|cores|reduce|ship|environment|env|rows|ok-status"
    "|split|header-prefix|header|record-start|record-end|record-lines|include|exclude|priority|verify|key-separator"
    "|output-extension"
)
# Quoted text is the user's, or a command to type.
_OPTION = re.compile(
    r"(?<!\w)'.*?'(?!\w)|\"[^\"]*\"|"
    rf"(?<![^\s(])--(?:({_SWITCHES})|({_VALUES})(?: (whole|csv|lines|N|\d+(?:,\d+)*))?)(?![\w-])"
)
_ANSWER = re.compile(r"(?:--answer )?(?:(?<!\S)'([^']+)=([^'=]+)'|([^\s'(]+)=([^\s,;)]+))")

# fsspec takes an OSError for a missing file, so a server that is away must not become one.
_NUMBERS = {
    "NO_SUCH_KEY": errno.ENOENT,
    "NO_SUCH_BUCKET": errno.ENOENT,
    "ACCESS_DENIED": errno.EACCES,
    "PRECONDITION_FAILED": errno.EEXIST,
}


class MillraceError(Exception):
    """A failure of Millrace. `code` is a name from docs/reference/errors.md, such as "NO_SUCH_KEY".

    `details` has the named facts of docs/api.md, such as {"reason": "command-not-found"}.
    """

    def __init__(self, code: str, message: str, details: "dict[str, str] | None" = None) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.details = dict(details or {})

    def __str__(self) -> str:
        return f"{self.message} [{self.code}]"


class MillraceWarning(UserWarning):
    """Something that you should know before you trust a result."""


def _calling_frame() -> types.FrameType:
    """The innermost frame outside this package."""
    frame = sys._getframe()
    while frame.f_back and frame.f_globals.get("__package__") == __package__:
        frame = frame.f_back
    return frame


def warn(message: str | Warning, origin: tuple[str, int, str] | None = None) -> None:
    """Warns at the user's line, or at the file, line and module of `origin`.

    Python shows a warning once per place, so one that is attributed to this package would not appear again.
    """
    frame = _calling_frame()
    file, line, module = origin or (frame.f_code.co_filename, frame.f_lineno, frame.f_globals.get("__name__", ""))
    registry = frame.f_globals.setdefault("__warningregistry__", {})
    warnings.warn_explicit(message, MillraceWarning, file, line, module, registry)


@contextlib.contextmanager
def tolerating(*codes: str) -> Iterator[None]:
    try:
        yield
    except MillraceError as error:
        if error.code not in codes:
            raise


@contextlib.contextmanager
def os_errors() -> Iterator[None]:
    try:
        yield
    except MillraceError as error:
        if error.code not in _NUMBERS:
            raise
        raise OSError(_NUMBERS[error.code], error.message) from error


def in_python_terms(message: str) -> str:
    """A message about a job, with the arguments of this package in place of the options of the command line."""
    head, option, advice = message.partition("--answer ")
    advice = _ANSWER.sub(lambda it: f"answers={ {it[1] or it[3]: it[2] or it[4]} }", option + advice)
    return _OPTION.sub(_argument, head) + advice


def _argument(found: re.Match[str]) -> str:
    switch, name, value = found.groups("")
    if not name:
        return f"{switch.replace('-', '_')}=True" if switch else found[0]
    shown = repr(value) if value.islower() else f"[{value}]" if value and name == "ok-status" else value
    return _ARGUMENTS.get(name, f"{name.replace('-', '_')}=") + shown
