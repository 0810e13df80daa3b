"""The one exception of the package."""


class MillraceError(Exception):
    """A failure of Millrace. `code` is a name from docs/reference/errors.md, such as "NO_SUCH_KEY"."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message

    def __str__(self) -> str:
        return f"{self.message} [{self.code}]"
