"""Converts spreadsheet rows about conversations or completed courses to API request bodies."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

from infra.core.errors import Invalid, describe_errors, invalid
from infra.programme.tree import KINDS
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.unit_names import Unit, UnitNames
from services.membership.importing.spreadsheets.cells import DateOrder, restore_unit_code
from services.membership.importing.spreadsheets.fields import BodyFields
from services.membership.importing.spreadsheets.tables import Row, Table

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

    If `unit` is set, every row must belong to its subtree. It is also the default unit, if it is
    one of `unit_kinds`.
    """

    keys: tuple[str, ...]
    defaults: dict[str, str] = field(default_factory=dict)
    unit: str | None = None
    unit_kinds: Collection[str] = KINDS
    date_order: DateOrder | None = None


class Items:
    """Converts a table's rows to API request bodies. A table can be converted more than once.

    `id_of_member` returns the member id for a member number. Raises ValueError if `rules.unit` is
    not the name or code of a unit.
    """

    def __init__(
        self,
        body_fields: BodyFields,
        rules: RowRules,
        list_units: Callable[[], Iterable[Unit]],
        id_of_member: Callable[[str], str] | None = None,
    ) -> None:
        self._body_fields, self._rules = body_fields, rules
        self._list_units, self._id_of_member = list_units, id_of_member
        self._duplicates = Duplicates()
        self._unit_codes: dict[str, str] = {}
        self._unit = self._default_unit = None
        if rules.unit is not None:
            self._unit = self._units.code_of(restore_unit_code(rules.unit))
            if self._units.kind_of(self._unit) in rules.unit_kinds:
                self._default_unit = self._unit

    def of(self, table: Table, columns: Columns) -> Iterator[Item]:
        for row in table.rows():
            try:
                yield Item(row, {} if row.problem else self._body(row, columns), row.problem)
            except Invalid as error:
                yield Item(row, {}, describe_errors(error.detail, error.errors))

    def _body(self, row: Row, columns: Columns) -> dict[str, Any]:
        cells = {name: text for name, text in fields_of_row(row, columns).items() if text}
        body = self._body_fields.body(self._rules.defaults | cells, self._rules.date_order)
        if all(body.get(key) is None for key in self._rules.keys):
            message = f"Missing. Each row needs {' or '.join(self._rules.keys)}."
            raise invalid(self._rules.keys[0], message)
        self._resolve_names(body)
        if (
            self._id_of_member
            and "member_id" in self._body_fields.types
            and "member_number" in body
        ):
            member_id = self._id_of_member(body.pop("member_number"))
            if body.setdefault("member_id", member_id).lower() != member_id:
                raise invalid("member_number", "Another member than `member_id` has this number.")
        self._duplicates.check(row.number, body)
        return body

    def _resolve_names(self, body: dict[str, Any]) -> None:
        """Replace the name of the unit with its code."""
        if unit := body.get("unit", self._default_unit):
            body["unit"] = self._code_of_unit(unit)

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

    @cached_property
    def _units(self) -> UnitNames:
        return UnitNames(self._list_units(), self._rules.unit_kinds)


class Duplicates:
    """Detects duplicate rows within one file.

    The service would not reject a duplicate. It would treat the row as a record that already
    exists, and might overwrite that record.
    """

    def __init__(self) -> None:
        self._first_rows: dict[tuple[str, str], int] = {}

    def check(self, number: int, body: Mapping[str, Any]) -> None:
        """Raise Invalid if an earlier row describes the same record."""
        identities = list(_identities(body))
        for name, value in identities:
            if (first := self._first_rows.get((name, value), number)) < number:
                raise invalid(name, f"Row {first} has the same value. Keep one of them.")
        for identity in identities:
            self._first_rows.setdefault(identity, number)


def _identities(body: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    if "id" in body:
        yield "id", body["id"].lower()
    if "member_id" in body:
        completion = (body["member_id"], body.get("session_id"), body.get("completed_on"))
        yield "member_id", str(completion).lower()
