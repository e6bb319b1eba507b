"""Imports a table of voter conversations or completed courses, and reports the rejected rows."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from http import HTTPStatus
from typing import BinaryIO

import click
import orjson

from infra.core.errors import describe_errors, invalid
from infra.programme.tree import ROOT
from samtal.client import BATCH_SIZE, Client, Refused, Unreachable
from samtal.importing.summary import Summary
from services.membership.importing.files.columns import Columns
from services.membership.importing.files.items import PURPOSE, Item, Items, RowRules
from services.membership.importing.spreadsheets.fields import BodyFields
from services.membership.importing.spreadsheets.rejects import header_line, rejected_line
from services.membership.importing.spreadsheets.tables import Row, Table

MAX_BATCH_BYTES = 4_000_000
"""The batch size limit, kept below the services' request limit of 5 MB."""

Progress = Callable[[int], object]
"""A callback that receives the number of the last processed row."""


class Importer:
    """Imports the rows of one file through one API route, without printing anything."""

    def __init__(
        self, client: Client, service: str, path: str, fields: Mapping[str, str], rules: RowRules
    ) -> None:
        """Set up the import. `fields` maps each field that the route accepts to its type."""
        self._client, self._service, self._path, self._rules = client, service, path, rules
        self.fields = list(fields)
        try:
            self._items = Items(
                BodyFields(fields),
                rules,
                lambda: client.pages("membership", "/units"),
                self._id_of_member,
            )
        except ValueError as error:
            raise click.ClickException(f"--unit: {error}") from error

    def run(self, table: Table, columns: Columns, rejects: BinaryIO, progress: Progress) -> Summary:
        """Import the table's rows in batches, and write the rejected ones to `rejects`."""
        self._check_columns(table, columns)
        summary = Summary(counts={"created": 0, "exists": 0, "rejected": 0})
        rejects.write(header_line(table.columns))
        last_row = table.header_row
        try:
            for batch in _batches(self._items.of(table, columns)):
                for row, status, problem in self._send(batch):
                    summary.counts[status] += 1
                    if status == "rejected":
                        summary.rejected[problem].append(row.number)
                        rejects.write(rejected_line(table.columns, row.texts, problem))
                last_row = batch[-1].row.number
                progress(last_row)
        except Unreachable as error:
            raise click.ClickException(
                f"{error.message}. Rows up to {last_row} are imported. "
                "Import the file again to continue."
            ) from error
        return summary

    def _id_of_member(self, number: str) -> str:
        search = {"member_number": number, "unit": ROOT}
        try:
            response = self._client.post(
                "membership", "/members/search", search, {"X-Purpose": PURPOSE}
            )
        except Refused as error:
            if error.status != HTTPStatus.UNPROCESSABLE_ENTITY:
                raise
            raise invalid("member_number", "Not a member number.") from error
        if not response["items"]:
            raise invalid("member_number", "No member has this number.")
        return str(response["items"][0]["id"])

    def _check_columns(self, table: Table, columns: Columns) -> None:
        if not set(columns.values()) & {*self._rules.keys}:
            raise click.ClickException(
                f"{table.path.name} lacks the column {' or '.join(self._rules.keys)}."
            )

    def _send(self, batch: list[Item]) -> Iterator[tuple[Row, str, str]]:
        """Send the valid rows. Yield every row with its status, and why it is rejected."""
        body = {"items": [item.body for item in batch if not item.error]}
        results = iter(self._client.post(self._service, f"{self._path}/batch", body)["results"])
        for item in batch:
            if item.error:
                yield item.row, "rejected", item.error
            else:
                result = next(results)
                yield item.row, result["status"], describe_errors("", result.get("errors", {}))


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
