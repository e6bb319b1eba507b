"""Sends a table's rows to a service in batches and reports the rejected rows."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from http import HTTPStatus
from typing import Any

import click
import orjson

from infra.errors import describe_errors, invalid
from infra.organisation.tree import ROOT
from infra.tables.columns import Columns
from infra.tables.fields import BodyFields
from infra.tables.tables import Row, Table
from infra.validation.batch_results import DIFFERS
from samtal.client import BATCH_SIZE, Client, Refused, Unreachable
from samtal.importing.openapi_fields import OpenApiFields
from samtal.importing.summary import Summary
from services.membership.import_files.items import PURPOSE, Item, Items, RowRules

MAX_BATCH_BYTES = 4_000_000
"""The batch size limit, kept below the services' request limit of 5 MB."""

Result = dict[str, Any]
"""The service's result for one row."""

Reject = Callable[[Row, str], object]
"""A callback that receives a rejected row and the reason."""


Progress = Callable[[int], object]
"""A callback that receives the number of the last processed row."""


class Importer:
    """Imports the rows of one file through one API route, without printing anything."""

    def __init__(
        self,
        client: Client,
        service: str,
        path: str,
        rules: RowRules,
        fields_path: str | None = None,
        more_fields: Mapping[str, str] | None = None,
    ) -> None:
        """Read the importable fields from the service's OpenAPI document.

        By default, the fields come from the request body of the route at `path`. Pass `fields_path`
        to use another route's fields. `more_fields` has the types of additional fields.
        """
        self._client, self._service, self._path, self._rules = client, service, path, rules
        documented = OpenApiFields(client.get(service, "/openapi.json"), fields_path or path)
        self._body_fields = BodyFields({**documented.types, **(more_fields or {})})
        try:
            self._items = Items(
                self._body_fields,
                rules,
                lambda: client.pages("membership", "/units"),
                self._id_of_member,
            )
        except ValueError as error:
            raise click.ClickException(f"--unit: {error}") from error
        self._unchanged: set[int] = set()
        """Row numbers to skip, because the service already has the same data."""
        self._first_rows: dict[str, int] = {}
        """Maps each record id to the number of the first row that matched the record."""
        self._repeated: dict[int, str] = {}
        """Errors, by row number, for rows that match the same record as an earlier row."""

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
        """Import the table's rows in batches and return a summary.

        `options` (`compare`, `update`, `dry_run`) are sent with each batch.
        """
        self._check_columns(table, columns)
        summary = Summary()
        summary.counts["exists"] = len(self._unchanged)
        last_row = table.header_row
        try:
            for batch in _batches(self._items.of(table, columns, self._unchanged)):
                self._report(batch, self._results(batch, options), summary, reject)
                last_row = batch[-1].row.number
                progress(last_row)
        except Unreachable as error:
            imported_rows = "No rows" if "dry_run" in options else f"Rows up to {last_row}"
            raise click.ClickException(
                f"{error.message}. {imported_rows} are imported. Import the file again to continue."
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
        if not response["members"]:
            raise invalid("member_number", "No member has this number.")
        return str(response["members"][0]["id"])

    def _check_columns(self, table: Table, columns: Columns) -> None:
        if not set(columns.values()) & {*self._rules.keys}:
            raise click.ClickException(
                f"{table.path.name} lacks the column {' or '.join(self._rules.keys)}."
            )

    def _report(
        self, batch: list[Item], results: dict[int, Result], summary: Summary, reject: Reject
    ) -> None:
        for item in batch:
            number = item.row.number
            error = item.error or self._repeated.get(number)
            status = "rejected" if error else results[number]["status"]
            summary.counts[status] += 1
            summary.leaves += status == "changed" and "left_on" in item.body
            if status == "exists":
                self._unchanged.add(number)
            if status == "rejected":
                problem = error or _describe(results[number].get("errors") or {})
                summary.rejected[problem].append(number)
                reject(item.row, problem)

    def _results(self, batch: list[Item], options: dict[str, bool]) -> dict[int, Result]:
        """Send the batch's valid rows, and return the results by row number."""
        bodies = {
            item.row.number: item.body
            for item in batch
            if not item.error and item.row.number not in self._repeated
        }
        results = dict(zip(bodies, self._send([*bodies.values()], options), strict=True))
        if "dry_run" in options:
            self._find_repeated(results)
        return results

    def _find_repeated(self, results: dict[int, Result]) -> None:
        """Record an error for each row that refers to the same member as an earlier row.

        Two rows can identify one member in different ways, such as by member number and by personal
        number. This check therefore compares the ids in the service's results.
        """
        for number, result in results.items():
            if result["status"] != "rejected":
                first = self._first_rows.setdefault(result["id"], number)
                if first != number:
                    self._repeated[number] = f"Row {first} is the same member. Keep one of them."

    def _send(self, bodies: list[dict[str, Any]], options: dict[str, bool]) -> list[Result]:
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
