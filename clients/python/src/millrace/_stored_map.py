"""A map as the server keeps it, so that another process can continue it."""

import json
import re
import uuid
from collections.abc import Mapping
from typing import Any

from . import _calls, _files
from ._call_job import CallJob, discard, stored_report, tagged
from ._calls import Batch
from ._errors import MillraceError, tolerating
from ._http import patiently
from ._names import Name
from ._payloads import GONE, Payload, Store

# The suffixes of a map's Python version. A package that doesn't know one refuses the map, instead of misreading it.
_FORMAT = " with millrace 0.6"
_CHUNKED_FORMAT = " with millrace 0.9"


class StoredMap:
    """A description names the map's payloads. Its jobs have its id as their tag, and keep their outputs."""

    def __init__(self, store: Store, entry: _files.Entry, description: Any) -> None:
        self.store = store
        self.entry = entry
        self.description = description
        self.id = Name.parse(entry.name).last

    @classmethod
    def create(
        cls, store: Store, function: str, batch: Batch, chunksize: int, settings: Mapping[str, Any]
    ) -> "StoredMap":
        payloads = {*batch.shipped.values(), *(one for call in batch.calls for one in call.payloads)}
        errors = (call.future.exception() for call in batch.calls if call.future.done())
        description = {
            "function": function,
            "calls": len(batch.calls),
            "refused": next((str(error) for error in errors), None),
            "chunksize": chunksize,
            "python": _calls._VERSION + (_CHUNKED_FORMAT if chunksize > 1 else _FORMAT),
            "settings": settings,
            "shipped": {name: one.digest for name, one in batch.shipped.items()},
            "payloads": [one.digest for one in payloads],
        }
        name = f"maps/{uuid.uuid4().hex[:12]}"

        def attempt() -> _files.Entry:
            for one in payloads:
                store.reference(one)
            return store.write(name, json.dumps(description).encode())

        store.hold(payloads)
        try:
            return cls(store, patiently(attempt), description)
        finally:
            store.release(payloads)

    def load(self) -> tuple[Batch, list[CallJob]]:
        """Its calls, and the jobs that have results or still run, oldest first."""
        version = self.description["python"]
        if version.removesuffix(_FORMAT).removesuffix(_CHUNKED_FORMAT) != _calls._VERSION:
            raise MillraceError("PRECONDITION_FAILED", f"map {self.id}: Python {version} started it: use that version")
        shipped = {name: Payload(digest) for name, digest in self.description["shipped"].items()}
        if "output" in self.description["settings"]:  # The runner of version 0.6 could store incomplete files.
            shipped["runner"] = _calls.runner()
        batch = Batch.read(self.store.read(shipped["calls"].digest), shipped)
        if self.description["refused"]:
            batch.calls[-1].fail(MillraceError("JOB_FAILED", self.description["refused"]))
        indexes = {position: index for index, position in enumerate(batch.positions.values())}
        jobs, http = [], self.store.http
        for job in reversed(list(tagged(http, self.id, self.entry))):
            if job["state"] not in ("FAILED", "CANCELLED"):
                with tolerating(*GONE):  # then its calls run again
                    stored_report(http, job)
                    inputs = http.call("GET", f"/jobs/{job['id']}/provenance", {"inputs": len(indexes)})["inputs"]
                    ranges = (map(int, re.findall(r"\d+", one["label"])[:2]) for one in inputs)
                    runs = [batch.calls[indexes[start] : indexes[start] + count] for start, count in ranges]
                    jobs.append(CallJob(self.store, runs, job["id"]))
        return batch, jobs

    def remove(self, jobs: list[str] | None = None) -> None:
        """Stops its jobs, which it looks up unless they are given, and removes all that it has stored."""
        http = self.store.http
        for job in [job["id"] for job in tagged(http, self.id, self.entry)] if jobs is None else jobs:
            discard(http, job)
        with tolerating(*GONE):
            _files.destroy(http, self.entry)
        self.store.sweep(self.description["payloads"])
