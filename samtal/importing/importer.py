"""Imports a table of voter conversations or completed courses, and reports the rejected rows."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, BinaryIO, NamedTuple

import click

from infra.core.chunks import in_chunks
from infra.core.errors import Invalid, describe_errors, invalid
from infra.programme.tree import KINDS
from infra.tables.cells import restore
from infra.tables.days import SHAPES, DateOrder, Days
from infra.tables.fields import convert
from infra.tables.rejects import header_line, rejected_line
from infra.tables.tables import Row, Table
from infra.validation.schema import load
from samtal.client import Client, Json, Unreachable
from samtal.importing.summary import Summary
from samtal.importing.upload import PURPOSE
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.unit_names import UnitNames
from services.membership.register.lists.search import MAX_NUMBERS, NumbersRequest

BATCH_SIZE = 1000

RecordKey = tuple[str, str]
"""What identifies a row's record: the field to name in an error, and a value to compare."""

Progress = Callable[[int], object]
"""A callback that receives the number of the last processed row."""


class Item(NamedTuple):
    """A row with its request body, or with the error that prevents sending it."""

    row: Row
    body: dict[str, Any]
    error: str = ""


@dataclass(frozen=True)
class Importer:
    """Imports the rows of one file through one API route, without printing anything."""

    client: Client
    service: str
    path: str
    fields: Mapping[str, str]
    """The type of each field that the route accepts."""
    keys: tuple[str, ...]
    """The identifying fields, of which each row needs at least one."""
    date_order: DateOrder | None
    defaults: Mapping[str, str] = field(default_factory=dict)
    """The values for empty cells."""
    unit: str | None = None
    """The code of the unit that every row must lie within."""

    def run(self, table: Table, columns: Columns, rejects: BinaryIO, progress: Progress) -> Summary:
        """Import the table's rows in batches, and write the rejected ones to `rejects`."""
        if set(columns.values()).isdisjoint(self.keys):
            raise click.ClickException(
                f"{table.path.name} lacks the column {' or '.join(self.keys)}."
            )
        summary = Summary(counts={"created": 0, "exists": 0, "rejected": 0})
        rejects.write(header_line(table.columns))
        last_row = table.header_row
        try:
            for batch in in_chunks(self._items(table, columns), BATCH_SIZE):
                for row, result, problem in self._send(batch):
                    summary.counts[result["status"]] += 1
                    if result.get("dropped_topics"):
                        summary.with_dropped_topics.append(row.number)
                    if result["status"] == "rejected":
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

    def _items(self, table: Table, columns: Columns) -> Iterator[Item]:
        first_rows: dict[RecordKey, int] = {}
        orders = dict.fromkeys(SHAPES, self.date_order) if self.date_order else {}
        days = Days(self._date_texts(table, columns), orders)
        for rows in in_chunks(table.records(), MAX_NUMBERS):
            items = [self._read(row, columns, days) for row in rows]
            member_ids = self._find_members(items)
            for item in items:
                try:
                    if not item.error:
                        _replace_member_number(item.body, member_ids)
                        remember_or_reject_repeat(first_rows, item.row.number, item.body)
                except Invalid as error:
                    yield _rejected(item.row, error)
                else:
                    yield item

    def _read(self, row: Row, columns: Columns, days: Days) -> Item:
        if row.problem:  # The file's reader could not make sense of the row.
            return Item(row, body={}, error=row.problem)
        try:
            return Item(row, self._body(self._cells(row, columns), days))
        except Invalid as error:
            return _rejected(row, error)

    def _cells(self, row: Row, columns: Columns) -> dict[str, str]:
        """Return the row's texts by field, with the defaults filled in."""
        cells = fields_of_row(row, columns)
        return cells | {name: text for name, text in self.defaults.items() if not cells.get(name)}

    def _date_texts(self, table: Table, columns: Columns) -> Iterator[str]:
        for row in table.records():
            cells = self._cells(row, columns)
            yield from (text for name, text in cells.items() if self.fields[name] == "date")

    def _body(self, cells: Mapping[str, str], days: Days) -> dict[str, Any]:
        body = build_body(self.fields, cells, days)
        if body.keys().isdisjoint(self.keys):
            raise invalid(self.keys[0], f"Missing. Each row needs {' or '.join(self.keys)}.")
        if unit := body.get("unit", self.unit):
            body["unit"] = self._code_of_unit(unit)
        if "member_number" in body:
            _check_member_number(body["member_number"])
        return body

    def _code_of_unit(self, text: str) -> str:
        # The service validates plain municipality codes itself, so they work without membership.
        if self.unit is None and len(text) == 4 and text.isdecimal():
            return text
        try:
            return self._units.code_of(text, self.unit)
        except ValueError as error:
            raise invalid("unit", str(error)) from error

    @cached_property
    def _units(self) -> UnitNames:
        return UnitNames(self.client.pages("membership", "/units"), KINDS)

    def _find_members(self, items: list[Item]) -> dict[str, str | None]:
        """Map each of the rows' member numbers to its member's id, or to None."""
        numbers = [item.body["member_number"] for item in items if "member_number" in item.body]
        if not numbers:
            return {}
        search = {"member_numbers": numbers}
        response = self.client.post("membership", "/member-numbers/search", search, PURPOSE)
        return dict(zip(numbers, response["member_ids"], strict=True))

    def _send(self, batch: list[Item]) -> Iterator[tuple[Row, Json, str]]:
        """Send the valid rows. Yield every row with its result, and why it is rejected."""
        body = {"items": [item.body for item in batch if not item.error]}
        results = iter(self.client.post(self.service, f"{self.path}/batch", body)["results"])
        for item in batch:
            if item.error:
                yield item.row, {"status": "rejected"}, item.error
            else:
                result = next(results)
                yield item.row, result, describe_errors("", result.get("errors", {}))


def _rejected(row: Row, error: Invalid) -> Item:
    return Item(row, body={}, error=describe_errors(error.detail, error.errors))


def _check_member_number(number: str) -> None:
    """Reject a number for which the service would refuse the search of the whole batch."""
    try:
        load(NumbersRequest, {"member_numbers": [number]})
    except Invalid as error:
        raise invalid("member_number", "Not a member number.") from error


def _replace_member_number(body: dict[str, Any], member_ids: Mapping[str, str | None]) -> None:
    """Replace the member number with the id that the API needs. If a row has both, compare."""
    if "member_number" not in body:
        return
    member_id = member_ids[body.pop("member_number")]
    if member_id is None:
        raise invalid("member_number", "No member has this number.")
    if body.setdefault("member_id", member_id).lower() != member_id:
        raise invalid("member_number", "Another member than `member_id` has this number.")


def build_body(types: Mapping[str, str], cells: Mapping[str, str], days: Days) -> dict[str, Any]:
    """Build a request body from a row's cells. Raises Invalid for bad values."""
    body = {}
    errors = {}
    for name, text in cells.items():
        if not text:
            if types[name] == "integer":  # The API would count its default, which is a guess.
                errors[name] = ["Is empty. Write the number, or remove the row."]
            continue
        try:
            # `restore` undoes a spreadsheet's damage, such as a unit code's lost leading zero.
            restored = restore(name, text)
            if types[name] == "date":
                body[name] = days.exact(restored).isoformat()
            else:
                body[name] = convert(restored, types[name])
        except ValueError as error:
            errors[name] = [str(error)]
    if errors:
        raise Invalid("Some fields are wrong.", errors)
    return body


def remember_or_reject_repeat(
    first_rows: dict[RecordKey, int], number: int, body: Mapping[str, Any]
) -> None:
    """Add row `number` to `first_rows`, or raise Invalid if an earlier row has the same record.

    The service would take the second row for a retry of the first, and not report the mistake.
    """
    keys = _record_keys(body)
    for key in keys:
        if key in first_rows:
            field_name, _ = key
            raise invalid(
                field_name, f"Row {first_rows[key]} has the same value. Keep one of them."
            )
    for key in keys:
        first_rows[key] = number


def _record_keys(body: Mapping[str, Any]) -> list[RecordKey]:
    """Identify a record by its id. A completion is also identified by member, session and day."""
    keys = []
    if "id" in body:
        keys.append(("id", body["id"].lower()))
    is_completion = "member_id" in body
    if is_completion:
        completion = (body["member_id"], body.get("session_id"), body.get("completed_on"))
        keys.append(("member_id", str(completion).lower()))
    return keys
