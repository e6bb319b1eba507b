"""Converts table rows to request bodies, with an error message for each invalid row."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from http import HTTPStatus
from typing import Any, NamedTuple

import click

from infra.errors import Invalid, invalid
from infra.organisation.tree import KINDS, ROOT
from samtal.client import Client, Refused, describe_errors
from samtal.importing.cells import DateOrder, restore_unit_code
from samtal.importing.columns import Columns, check_whole_name, fields_of_row
from samtal.importing.duplicates import Duplicates
from samtal.importing.leave_reasons import leave_reason
from samtal.importing.openapi_fields import BodyFields
from samtal.importing.tables import Row, Table
from samtal.importing.unit_names import UnitNames

PURPOSE = "Import of a register"
"""The reason shown in the access log of each member whose data the import reads."""


class Item(NamedTuple):
    """A row with its request body, or with the error that prevents sending it."""

    row: Row
    body: dict[str, Any]
    error: str = ""


@dataclass(frozen=True)
class RowRules:
    """Validation rules and defaults for imported rows.

    `keys` lists the identifying fields. Each row must fill in at least one of them. `defaults`
    holds the values for empty cells.

    `unit` is the default unit. If it is set, every row must belong to that unit's subtree.
    """

    keys: tuple[str, ...]
    defaults: dict[str, str] = field(default_factory=dict)
    unit: str | None = None
    unit_kinds: Collection[str] = KINDS
    date_order: DateOrder | None = None


class Items:
    """Converts a table's rows to request items. The same table can be converted repeatedly."""

    def __init__(self, client: Client, body_fields: BodyFields, rules: RowRules) -> None:
        self._client, self._body_fields, self._rules = client, body_fields, rules
        self._duplicates = Duplicates()
        self._unit_codes: dict[str, str] = {}
        self._unit = None
        if rules.unit is not None:
            try:
                self._unit = self._units.code_of(restore_unit_code(rules.unit))
            except ValueError as error:
                raise click.ClickException(f"--unit: {error}") from error

    def of(self, table: Table, columns: Columns, skipped: Collection[int] = ()) -> Iterator[Item]:
        for row in table.rows():
            if row.number in skipped:
                continue
            try:
                yield Item(row, {} if row.problem else self._body(row, columns), row.problem)
            except Invalid as error:
                yield Item(row, {}, describe_errors(error.detail, error.errors))

    def _body(self, row: Row, columns: Columns) -> dict[str, Any]:
        check_whole_name(row, columns)
        cells = {name: text for name, text in fields_of_row(row, columns).items() if text}
        body = self._body_fields.body(self._rules.defaults | cells, self._rules.date_order)
        if all(body.get(key) is None for key in self._rules.keys):
            message = f"Missing. Each row needs {' or '.join(self._rules.keys)}."
            raise invalid(self._rules.keys[0], message)
        if "reason" in body:
            body["reason"] = leave_reason(body["reason"])
        if unit := body.get("unit", self._unit):
            body["unit"] = self._code_of_unit(unit)
        if "member_id" in self._body_fields.types and "member_number" in body:
            member_id = self._id_of_member(body.pop("member_number"))
            if body.setdefault("member_id", member_id).lower() != member_id:
                raise invalid("member_number", "Another member than `member_id` has this number.")
        self._duplicates.check(row.number, body)
        return body

    def _code_of_unit(self, text: str) -> str:
        # The target service validates plain municipality codes itself, so they work even if
        # membership is down.
        if self._unit is None and len(text) == 4 and text.isdecimal():
            return text
        with suppress(KeyError):
            return self._unit_codes[text]
        try:
            return self._unit_codes.setdefault(text, self._units.code_of(text, self._unit))
        except ValueError as error:
            raise invalid("unit", str(error)) from error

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

    @cached_property
    def _units(self) -> UnitNames:
        return UnitNames(self._client.pages("membership", "/units"), self._rules.unit_kinds)
