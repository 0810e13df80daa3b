"""The names of stored files."""

import re
from typing import NamedTuple

from ._errors import MillraceError


class Name(NamedTuple):
    """`mr://BUCKET/KEY`. An empty key, or one that ends with a slash, is a folder."""

    bucket: str
    key: str

    @classmethod
    def parse(cls, text: str) -> "Name":
        bucket, _, key = text.removeprefix("mr://").partition("/")
        if not re.fullmatch(r"\.?[A-Za-z0-9][A-Za-z0-9._-]*", bucket):
            raise MillraceError("INVALID_BUCKET_NAME", f"{text!r}: the bucket is missing: use mr://BUCKET/KEY")
        try:
            key.encode()
        except UnicodeEncodeError:
            raise MillraceError("INVALID_KEY", f"{text!r}: not valid Unicode: choose another name") from None
        return cls(bucket, key)

    @property
    def is_folder(self) -> bool:
        return not self.key or self.key.endswith("/")

    @property
    def last(self) -> str:
        return self.key.rpartition("/")[2]

    def child(self, path: str) -> "Name":
        """The name of `path` in the folder of this name."""
        return Name.parse(f"{self}{'' if self.is_folder else '/'}{path}")

    def __str__(self) -> str:
        return f"mr://{self.bucket}/{self.key}"


class StoredPath(str):
    """The name of a stored file or folder. A call of an executor gets it as a read-only `pathlib.Path`."""

    def __new__(cls, name: str) -> "StoredPath":
        return super().__new__(cls, Name.parse(name))
