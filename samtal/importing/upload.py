"""Uploads a file of members to the membership service, and runs each step of the import."""

import time
from base64 import b64encode
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

import click

from infra.core.ids import new_id
from infra.programme.current import PROGRAMME
from infra.tables.errors import TableError
from infra.tables.tables import Layout
from samtal.client import Client, Json, Refused, Unreachable
from samtal.importing.summary import Summary
from samtal.terminal import progress

POLL_SECONDS = 0.2
PURPOSE = {"X-Purpose": "Import of a register"}
LANGUAGE = "en" if "en" in PROGRAMME.languages else PROGRAMME.language


class Upload:
    """One import of a member file. Each method waits until the membership service has finished."""

    def __init__(self, client: Client, *, is_fees_only: bool = False) -> None:
        self._client = client
        self._id = new_id()
        self._is_fees_only = is_fees_only

    def read(self, file: Path, unit: str, layout: Layout) -> Json:
        """Upload the file, and return its table, with a proposed field for each column."""
        content = file.read_bytes()
        if not content:
            raise click.ClickException(f"{file.name} is empty. Choose another file.")
        body = {"id": self._id, "unit": unit, "name": file.name, "size": len(content)}
        body["is_fees_only"] = self._is_fees_only
        part_bytes = self._client.post("membership", "/imports", body)["part_bytes"]
        for offset in range(0, len(content), part_bytes):
            encoded = b64encode(content[offset : offset + part_bytes]).decode()
            part = {"offset": offset, "content": encoded}
            self._client.post("membership", f"/imports/{self._id}/parts", part)
        if layout != Layout():
            self._client.post("membership", f"/imports/{self._id}/read", layout)
        self._wait_while("reading")
        return self._client.get("membership", f"/imports/{self._id}/table")

    def preview(self, fields: list[str | None], answers: Mapping[str, str]) -> Json:
        choices = {"fields": fields, "answers": answers}
        self._client.post("membership", f"/imports/{self._id}/preview", choices)
        return self._wait_while("previewing")

    def findings(self) -> list[Json]:
        path = f"/imports/{self._id}/findings"
        return list(self._client.get("membership", path, language=LANGUAGE)["findings"])

    def apply(self, ended: int, *, is_complete: bool) -> Json:
        """Apply the import and return its result. Skips the check for a file of the wrong year."""
        body = {"ended": ended, "is_complete": is_complete, "is_year_checked": True}
        self._client.post("membership", f"/imports/{self._id}/apply", body)
        return self._wait_while("applying")

    def cancel(self) -> None:
        """Stop the import and delete its file, if that is still possible."""
        with suppress(Refused, Unreachable):
            self._client.post("membership", f"/imports/{self._id}/cancel", {})

    def summarise(self, state: Json) -> Summary:
        summary = Summary(counts=state["counts"])
        rows = self._client.pages(
            "membership", f"/imports/{self._id}/rows", headers=PURPOSE, status="rejected"
        )
        for row in rows:
            summary.rejected[row["problem"]].append(row["number"])
        return summary

    def download_rejected(self) -> bytes:
        path = f"/imports/{self._id}/rejected.csv?language={LANGUAGE}"
        return self._client.download("membership", path, PURPOSE)

    def _wait_while(self, status: str) -> Json:
        with progress() as bars:
            task = bars.add_task(status.capitalize(), total=None)
            while True:
                state = self._client.get("membership", f"/imports/{self._id}")
                bars.update(task, completed=state["rows_done"], total=state["rows"] or None)
                if state["status"] != status:
                    break
                time.sleep(POLL_SECONDS)
        if problem := state["problem"]:
            raise TableError(problem["kind"], problem["detail"])
        if state["status"] == "cancelled":
            raise click.ClickException("The import was cancelled. Import the file again.")
        return state
