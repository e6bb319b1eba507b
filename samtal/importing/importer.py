"""Sends the rows of a table to a service in batches, and reports those that it rejects."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

import click
import orjson

from infra.batch_results import DIFFERS
from samtal.client import BATCH_SIZE, Client, Unreachable, describe_errors
from samtal.importing.columns import Columns
from samtal.importing.items import PURPOSE, Item, Items, RowRules
from samtal.importing.openapi_fields import BodyFields
from samtal.importing.summary import Summary
from samtal.importing.tables import Row, Table

MAX_BATCH_BYTES = 4_000_000
"""The services accept five million."""

Reject = Callable[[Row, str], object]
"""Reports a rejected row, and why it was rejected."""


Progress = Callable[[int], object]
"""Gets the number of the last row that is done."""


class Importer:
    """Creates the rows of one file through one route. It prints nothing."""

    def __init__(
        self,
        client: Client,
        service: str,
        path: str,
        rules: RowRules,
        fields_path: str | None = None,
        more_fields: tuple[str, ...] = (),
    ) -> None:
        """The fields of a row are those of the route `fields_path`, by default `path`, and more."""
        self._client, self._service, self._path, self._rules = client, service, path, rules
        self._body_fields = BodyFields(client.get(service, "/openapi.json"), fields_path or path)
        self._body_fields.types |= dict.fromkeys(more_fields, "string")
        self._items = Items(client, self._body_fields, rules)
        self._unchanged: set[int] = set()
        """The rows that need not be sent again."""

    @property
    def fields(self) -> list[str]:
        return list(self._body_fields.types)

    def run(
        self,
        table: Table,
        columns: Columns,
        options: dict[str, bool],
        reject: Reject = lambda row, problem: None,
        progress: Progress = lambda row: None,
    ) -> Summary:
        """Send the table. `options` go with each batch: `compare`, `update` and `dry_run`."""
        self._check_columns(table, columns)
        summary = Summary()
        summary.counts["exists"] = len(self._unchanged)
        last_row = table.header_row
        try:
            for batch in _batches(self._items.of(table, columns, self._unchanged)):
                results = self._send([item.body for item in batch if not item.error], options)
                self._report(batch, iter(results), summary, reject)
                last_row = batch[-1].row.number
                progress(last_row)
        except Unreachable as error:
            done = "No rows" if "dry_run" in options else f"Rows up to {last_row}"
            raise click.ClickException(
                f"{error.message}. {done} are imported. Import the file again to continue."
            ) from error
        return summary

    def _check_columns(self, table: Table, columns: Columns) -> None:
        if not set(columns.values()) & {*self._rules.keys}:
            raise click.ClickException(
                f"{table.path.name} lacks the column {' or '.join(self._rules.keys)}."
            )

    def _report(
        self, batch: list[Item], results: Iterator[dict[str, Any]], summary: Summary, reject: Reject
    ) -> None:
        for item in batch:
            result: dict[str, Any] = {"status": "rejected"} if item.error else next(results)
            summary.counts[result["status"]] += 1
            if result["status"] == "exists":
                self._unchanged.add(item.row.number)
            if result["status"] == "rejected":
                problem = item.error or _describe(result.get("errors") or {})
                summary.rejected[problem].append(item.row.number)
                reject(item.row, problem)

    def _send(self, bodies: list[dict[str, Any]], options: dict[str, bool]) -> list[dict[str, Any]]:
        if not bodies:
            return []
        body = {"items": bodies, **options}
        headers = {"X-Purpose": PURPOSE} if options else {}
        response = self._client.post(self._service, f"{self._path}/batch", body, headers)
        return list(response["results"])


def _describe(errors: dict[str, list[str]]) -> str:
    if errors and all(messages == [DIFFERS] for messages in errors.values()):
        return f"Differs from the register in {', '.join(errors)}. --update applies the row."
    return describe_errors("refused", errors)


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
