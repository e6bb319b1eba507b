"""Sends the rows of a table to a service in batches, and reports those that it rejects."""

import re
import sys
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

import click
import orjson

from infra import csv
from infra.errors import Invalid, invalid
from infra.organisation.tree import ROOT
from samtal.client import BATCH_SIZE, Client, Unreachable, describe_errors
from samtal.importing.columns import Columns, fields_of_row
from samtal.importing.openapi_fields import BodyFields
from samtal.importing.tables import Row, Table
from samtal.terminal import progress

MAX_BATCH_BYTES = 4_000_000
"""The services accept five million."""

MAX_PRINTED_REJECTIONS = 10

PROBLEM_COLUMN = "problem"
"""The last column of a file of rejected rows. It is left out when the file is imported."""

PURPOSE = "Import of a register"
"""In the access log of members whose details change."""

UNIT_CODE = re.compile("[a-z0-9-]+")
"""Names of units begin with a capital letter."""

Reject = Callable[[Row, str], object]
"""Reports a rejected row, and why it was rejected."""


class Item(NamedTuple):
    """A row as a request body, or with the error that keeps it from being sent."""

    row: Row
    body: dict[str, Any]
    error: str = ""


class Importer:
    """Creates the rows of a file through one route. Each row needs a value in one of `keys`."""

    def __init__(
        self,
        client: Client,
        service: str,
        path: str,
        keys: tuple[str, ...],
        defaults: dict[str, str] | None = None,
        fields_path: str | None = None,
        more_fields: tuple[str, ...] = (),
    ) -> None:
        """The fields of a row are those of the route `fields_path`, by default `path`, and more."""
        self._client, self._service, self._path, self._keys = client, service, path, keys
        self._defaults = defaults or {}
        self._body_fields = BodyFields(client.get(service, "/openapi.json"), fields_path or path)
        self._body_fields.types |= dict.fromkeys(more_fields, "string")
        self._counts: Counter[str] = Counter()
        self._columns: Columns = {}
        self._unchanged: set[int] = set()
        """The rows that need not be sent again."""

    @property
    def fields(self) -> list[str]:
        return list(self._body_fields.types)

    def preview_update(self, table: Table, columns: Columns) -> str:
        """How many rows would create or change something. Nothing is stored."""
        self._set_columns(table, columns)
        self._send_all(table, lambda row, problem: None, {"update": True, "dry_run": True})
        counts, self._counts = self._counts, Counter()
        return (
            f"{counts['created']} new, {counts['changed']} changed, {counts['exists']} unchanged, "
            f"{counts['rejected']} rejected"
        )

    def run(
        self, table: Table, columns: Columns, rejects: Path | None, *, update: bool = False
    ) -> None:
        """Import the table, and exit with status 1 if a row was rejected."""
        self._set_columns(table, columns)
        options = {"update": True} if update else {}
        if rejects is None:
            self._send_all(table, self._print_rejected, options)
        elif rejects.exists() and rejects.samefile(table.path):
            raise click.ClickException("--rejects would overwrite the imported file.")
        else:
            with rejects.open("wb") as output:
                output.write(csv.lines([[*table.columns, PROBLEM_COLUMN]]))
                self._send_all(
                    table, lambda row, problem: output.write(_rejected_line(row, problem)), options
                )
        statuses = ("created", *(["changed"] if update else []), "exists", "rejected")
        counts = ", ".join(f"{self._counts[status]} {status}" for status in statuses)
        click.echo(f"{table.path.name}: {counts}")
        if self._counts["rejected"]:
            sys.exit(1)

    def _set_columns(self, table: Table, columns: Columns) -> None:
        self._columns = columns
        if not set(columns.values()) & {*self._keys}:
            raise click.ClickException(
                f"{table.path.name} lacks the column {' or '.join(self._keys)}."
            )

    def _send_all(self, table: Table, reject: Reject, options: dict[str, bool]) -> None:
        with progress() as bars:
            task = bars.add_task(f"Importing {table.path.name}", total=max(table.lines - 1, 1))
            last_row = 1
            self._counts["exists"] += len(self._unchanged)
            rows = (row for row in table.rows() if row.number not in self._unchanged)
            for batch in _batches(map(self._item, rows)):
                try:
                    results = self._send([item.body for item in batch if not item.error], options)
                except Unreachable as error:
                    raise click.ClickException(
                        f"{error.message}. Rows up to {last_row} are imported. Import the file "
                        "again to continue."
                    ) from error
                self._report(batch, iter(results), reject)
                last_row = batch[-1].row.number
                bars.update(task, completed=last_row - 1)

    def _report(self, batch: list[Item], results: Iterator[dict[str, Any]], reject: Reject) -> None:
        for item in batch:
            result: dict[str, Any] = {"status": "rejected"} if item.error else next(results)
            self._counts[result["status"]] += 1
            if result["status"] == "exists":
                self._unchanged.add(item.row.number)
            if result["status"] == "rejected":
                errors = describe_errors("refused", result.get("errors") or {})
                reject(item.row, item.error or errors)

    def _print_rejected(self, row: Row, problem: str) -> None:
        if self._counts["rejected"] <= MAX_PRINTED_REJECTIONS:
            click.echo(f"row {row.number}: {problem}", err=True)

    def _item(self, row: Row) -> Item:
        if row.cells is None:
            return Item(row, {}, "The row has another number of cells than the header.")
        cells = self._defaults | fields_of_row(row, self._columns)
        if "unit" in cells:
            cells["unit"] = self._code_of_unit(cells["unit"])
        try:
            if "member_id" in self.fields and (number := cells.pop("member_number", "")):
                cells["member_id"] = self._id_of_member(number)
            body = self._body_fields.body(cells)
            if all(body.get(key) is None for key in self._keys):
                raise invalid(self._keys[-1], "Missing.")
        except Invalid as error:
            return Item(row, {}, describe_errors(error.detail, error.errors))
        return Item(row, body)

    def _code_of_unit(self, text: str) -> str:
        """The code of the unit with this name. If two units share the name, the branch wins."""
        return text if UNIT_CODE.fullmatch(text) else self._unit_codes.get(text.casefold(), text)

    def _id_of_member(self, number: str) -> str:
        search = {"member_number": number, "unit": ROOT}
        purpose = {"X-Purpose": PURPOSE}
        members = self._client.post("membership", "/members/search", search, purpose)["members"]
        if not members:
            raise invalid("member_number", "No member has this number.")
        return str(members[0]["id"])

    @cached_property
    def _unit_codes(self) -> dict[str, str]:
        units = sorted(
            self._client.pages("membership", "/units"), key=lambda unit: unit["kind"] == "branch"
        )
        return {unit["name"].casefold(): unit["code"] for unit in units}

    def _send(self, bodies: list[dict[str, Any]], options: dict[str, bool]) -> list[dict[str, Any]]:
        if not bodies:
            return []
        body = {"items": bodies, **options}
        headers = {"X-Purpose": PURPOSE} if options else {}
        response = self._client.post(self._service, f"{self._path}/batch", body, headers)
        return list(response["results"])


def _rejected_line(row: Row, problem: str) -> bytes:
    return csv.lines([[*row.texts, problem]])


def _batches(items: Iterable[Item]) -> Iterator[list[Item]]:
    batch: list[Item] = []
    batch_bytes = 0
    for item in items:
        item_bytes = len(orjson.dumps(item.body))
        if batch and (len(batch) == BATCH_SIZE or batch_bytes + item_bytes > MAX_BATCH_BYTES):
            yield batch
            batch, batch_bytes = [], 0
        batch.append(item)
        batch_bytes += item_bytes
    if batch:
        yield batch
