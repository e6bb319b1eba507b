"""Converts table rows to request bodies, with an error message for each invalid row."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

from infra.country.phones import CALLING_CODE
from infra.errors import Invalid, describe_errors, invalid
from infra.organisation.tree import KINDS, ROOT
from infra.programme.current import PROGRAMME
from infra.spreadsheets.cells import DateOrder, restore_unit_code
from infra.spreadsheets.fields import BodyFields
from infra.spreadsheets.tables import Row, Table
from services.membership.importing.files.columns import Columns, check_whole_name, fields_of_row
from services.membership.importing.files.spellings import language, leave_reason, post
from services.membership.importing.files.unit_names import Unit, UnitNames
from services.membership.member_details.formats import fold_name, normalise_personal_number

PURPOSE = "Import of a register"
"""The reason shown in the access log of each member whose data the import reads."""


MEMBER_KEYS: tuple[str, ...] = ("member_number", "email", "phone", "id")
if PROGRAMME.country.personal_number:
    MEMBER_KEYS = ("personal_number", *MEMBER_KEYS)

NOT_NATIONAL_DIGIT = re.compile(rf"^(?:\+|00){CALLING_CODE}|[^0-9]")

CONTACT_FIELDS: dict[str, Callable[[str], str]] = {
    "email": str.casefold,
    # Parsing each number with the phone number library would double the time to read a member file.
    "phone": lambda text: NOT_NATIONAL_DIGIT.sub("", text).lstrip("0"),
}
"""Functions that normalise each contact field for comparison.

Two rows are duplicates if they have the same name and share an e-mail address or phone number.
"""


class Item(NamedTuple):
    """A row with its request body, or with the error that prevents sending it."""

    row: Row
    body: dict[str, Any]
    error: str = ""
    wrong_fields: tuple[str, ...] = ()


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
    """Converts a table's rows to request items. The same table can be converted repeatedly.

    `id_of_member` looks up a member number, for requests that have a `member_id`. Raises
    ValueError if no unit has the name or code `rules.unit`.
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
                yield Item(
                    row, {}, describe_errors(error.detail, error.errors), tuple(error.errors)
                )

    def _body(self, row: Row, columns: Columns) -> dict[str, Any]:
        check_whole_name(row, columns)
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
        """Replace what people write with the API's enum values and unit codes."""
        if "reason" in body:
            body["reason"] = leave_reason(body["reason"])
        if "language" in body:
            body["language"] = language(body["language"])
        if "posts" in body:
            body["posts"] = [post(each) for text in body["posts"] for each in text.split(",")]
        if unit := body.get("unit", self._default_unit):
            body["unit"] = self._code_of_unit(unit)
        if "post_unit" in body:
            try:
                body["post_unit"] = self._units.code_of(restore_unit_code(body["post_unit"]))
            except ValueError as error:
                raise invalid("post_unit", str(error)) from error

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


class FirstRow(NamedTuple):
    number: int
    personal_number: str | None


class Duplicates:
    """Detects duplicate rows within one file.

    The service would not reject a duplicate. It would treat the row as a record that already
    exists, and might overwrite that record.
    """

    def __init__(self) -> None:
        self._first_rows: dict[tuple[str, str], FirstRow] = {}

    def check(self, number: int, body: Mapping[str, Any]) -> None:
        """Raise Invalid if an earlier row describes the same person or record."""
        identities = dict(_identities(body))
        row = FirstRow(number, identities.get("personal_number"))
        for name, value in identities.items():
            first = self._first_rows.get((name, value), row)
            # A father and son may share a name and a phone number.
            are_namesakes = len({first.personal_number, row.personal_number} - {None}) > 1
            if first.number < number and not (name in CONTACT_FIELDS and are_namesakes):
                what = "name and value" if name in CONTACT_FIELDS else "value"
                raise invalid(name, f"Row {first.number} has the same {what}. Keep one of them.")
        for identity in identities.items():
            self._first_rows.setdefault(identity, row)


def _identities(body: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    if "id" in body:
        yield "id", body["id"].lower()
    if "member_id" in body:
        completion = (body["member_id"], body.get("session_id"), body.get("completed_on"))
        yield "member_id", str(completion).lower()
    if number := _normalised(normalise_personal_number, body.get("personal_number")):
        yield "personal_number", number
    if "member_number" in body:
        yield "member_number", body["member_number"]
    unit = body.get("post_unit") or body.get("unit")
    for key in PROGRAMME.posts:
        if PROGRAMME.posts[key].single and key in body.get("posts", ()) and unit and unit != ROOT:
            yield "posts", f"{key} {unit}"
    for name, normalise in CONTACT_FIELDS.items():
        if "name" in body and (value := _normalised(normalise, body.get(name))):
            yield name, f"{fold_name(body['name'])} {value}"


def _normalised(normalise: Callable[[str], str], text: str | None) -> str | None:
    """Return the normalised value, or None if it is empty or invalid.

    The service rejects invalid values later, with a better error message.
    """
    try:
        return normalise(text) if text else None
    except ValueError:
        return None
