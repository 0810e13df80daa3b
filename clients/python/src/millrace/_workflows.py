"""Runs of Nextflow, Snakemake and other workflow engines."""

import time
from typing import Any
from urllib.parse import quote

from ._http import Http

_POLL_SECONDS = 2.0


class WorkflowRun:
    """One execution of `millrace workflow`. Records have the fields of the HTTP API."""

    def __init__(self, http: Http, record: dict[str, Any]) -> None:
        self._http = http
        self.id: str = record["id"]
        self.name: str = record["name"]
        self._path = _path(self.id)

    def status(self) -> dict[str, Any]:
        """Returns the run's current record, including its `state` and the engine's `exitStatus`."""
        record: dict[str, Any] = self._http.call("GET", self._path)
        return record

    def wait(self, timeout: float | None = None) -> dict[str, Any]:
        """Waits until the run has ended, whatever its outcome, and returns its record. Raises TimeoutError."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while (record := self.status())["state"] == "running":
            left = _POLL_SECONDS if deadline is None else deadline - time.monotonic()
            if left <= 0:
                raise TimeoutError(f"run {self.id}: it is still running")
            time.sleep(min(left, _POLL_SECONDS))
        return record

    def steps(self) -> list[dict[str, Any]]:
        """Returns the steps, oldest first, with the cores and memory that each requested and used."""
        return _all(self._http, f"{self._path}/steps", "steps", {})

    def results(self, *, earlier: bool = True) -> list[str]:
        """Returns the names of the files that the run produced and that are still current, starting with its reports.

        With `earlier=False`, the files that earlier runs left in the folder are omitted.
        """
        files = _all(self._http, f"{self._path}/results", "files", {})
        bucket = self.status()["folder"]["bucket"]
        files = [file for file in files if not file.get("replaced") and (earlier or not file.get("earlier"))]
        return [f"mr://{bucket}/{file['key']}" for file in files]

    def log(self) -> str:
        """Returns the engine's output so far. Only the run's owner and administrators may read it."""
        parts, position = [], 0
        while (part := self._http.call("GET", f"{self._path}/log", {"from": position}))["next"] > position:
            parts.append(part["text"])
            position = part["next"]
        return "".join(parts)

    def cancel(self) -> None:
        """Cancels the steps, and tells the engine to stop."""
        self._http.call("POST", f"{self._path}/cancel", json={})

    def __repr__(self) -> str:
        return f"<WorkflowRun {self.id} {self.name!r}>"


def _path(run_id: str) -> str:
    return f"/workflow-runs/{quote(run_id, safe='')}"


def _all(http: Http, path: str, field: str, query: dict[str, str]) -> list[dict[str, Any]]:
    entries: list[dict[str, Any]] = []
    while True:
        page = http.call("GET", path, {**query, "from": len(entries)})
        entries += page[field]
        if not page[field] or len(entries) >= page["total"]:
            return entries


def get(http: Http, run_id: str) -> WorkflowRun:
    return WorkflowRun(http, http.call("GET", _path(run_id)))


def find(http: Http, folder: str | None) -> list[WorkflowRun]:
    query = {"unrecorded": "true"} if folder is None else {"folder": folder.removeprefix("mr://")}
    return [WorkflowRun(http, record) for record in _all(http, "/workflow-runs", "runs", query)]
