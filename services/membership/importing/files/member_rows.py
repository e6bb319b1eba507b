"""Validates a file's rows once, and converts them to JSON that is quick to load again."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from datetime import date
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from infra.core.errors import describe_errors
from infra.localisation.country.countries import HOME_COUNTRY
from infra.validation.partial_dates import PartialDate, agree, first_day
from infra.validation.schema import load
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.days import Days
from services.membership.importing.files.fee_cells import end_of_period
from services.membership.importing.files.meanings import MEANING_FIELDS, find_exemption
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.protected_rows import DROPPED
from services.membership.importing.files.role_cells import read_roles
from services.membership.importing.files.spellings import WORDS, fold_header
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.register_row import (
    DEPARTURE_FIELDS,
    FIELD_TYPES,
    MEMBER_KEYS,
    RegisterRow,
    RowRole,
    is_for_one,
)
from services.membership.importing.spreadsheets.cells import restore_unit_code
from services.membership.importing.spreadsheets.tables import HAS_MORE_CELLS, Row, Table
from services.membership.member_details.formats import fold_name
from services.membership.member_details.schemas import UnionRequest

DATE_FIELDS = [name for name, kind in FIELD_TYPES.items() if kind == "date"]
MAX_DITTO_CHARACTERS = 6
PLACE_FIELDS = ("unit", "association", "roles", "role_unit")

PARSERS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(
        DATE_FIELDS, lambda text: date.fromisoformat(text) if len(text) > len("YYYY-MM") else text
    ),
    "id": UUID,
    "union": partial(load, UnionRequest),
    "roles": lambda roles: [RowRole(**role) for role in roles],
}
"""Functions that convert a field's JSON value back to its Python type, such as a date."""


class MemberRows:
    """Validates the rows of an imported file of members.

    `left_out` maps the columns that are not imported, but must be checked, to the field that each
    seems to hold, or to None for free text.
    """

    def __init__(
        self,
        table: Table,
        columns: Columns,
        places: Places,
        answers: Mapping[str, str],
        left_out: Mapping[str, str | None],
    ) -> None:
        self._table = table
        self._columns = columns
        self._places = places
        self._answers = answers
        self._left_out = left_out
        headers = sorted(columns, key=lambda header: _reading_order(header, columns[header]))
        self._plain = [(h, columns[h]) for h in headers if columns[h] not in ("", *PLACE_FIELDS)]
        self._headers = {
            field: [header for header in columns if columns[header] == field]
            for field in (*PLACE_FIELDS, "personal_number", "joined_on", "left_on")
        }
        self._notes = [h for h in columns if columns[h] in ("", "reason", "paid_until", "roles")]
        self._balances = [
            header
            for header in columns
            if any(WORDS[w].search(fold_header(header)) for w in ("paid_header", "unpaid_header"))
        ]
        self._union_columns = {
            n
            for n, header in enumerate(table.columns)
            if columns.get(header) == "union.organisation"
        }
        self._people = People()
        self._holders_by_role: dict[tuple[str, str | None], set[str]] = defaultdict(set)
        self._last_rows: dict[str, tuple[int, str]] = {}
        """Maps each national id number to the row number and joining date of its last row."""
        self._days, holders = self._survey()
        self._collect_holders(holders)

    def __iter__(self) -> Iterator[dict[str, Any]]:
        """Validate each row, and yield a dict of its values, warnings and any unit to create."""
        for row in self._records():
            content: dict[str, Any] = {"texts": row.texts, "fields": [], "problem": None}
            try:
                cells = self._read(row)
                values = cells.values
                findings = cells.findings
                may_store_union = "union" in values
            except Rejected as rejection:
                values = {}
                fields = [] if row.problem else list(rejection.errors)
                problem = row.problem or describe_errors("", rejection.errors)
                findings = rejection.findings
                # An empty extra cell may be a trailing delimiter, but the row may also be shifted.
                if len(row.texts) > len(self._table.columns):
                    row.texts.clear()
                    if not row.problem:
                        problem = HAS_MORE_CELLS
                        findings = [Finding("broken")]
                content |= {"fields": fields, "problem": problem}
                may_store_union = not row.problem and "union" in self._read_cells(row).values
            if not may_store_union:
                content["texts"] = self._without_union(row)
            content |= {"values": values, "findings": findings}
            unit = values.get("unit", "")
            new = {unit: self._places.new[unit]} if unit in self._places.new else {}
            person = values or self._person(row)
            yield {"number": row.number, "content": content, "person": person, "new_units": new}

    def _without_union(self, row: Row) -> list[str]:
        """Return the row's cells except the trade union, which may be stored only with consent."""
        return ["" if n in self._union_columns else text for n, text in enumerate(row.texts)]

    def _records(self) -> Iterator[Row]:
        """Yield the rows, replacing each ditto mark with the value of the cell above it.

        A row with too many or too few cells is emptied, because a trade union or a mark of
        protected identity may have been shifted out of its column, and would then be stored.
        """
        above: dict[str, str] = {}
        columns = self._table.columns
        for row in self._table.records():
            if any(row.texts[len(columns) :]) or any(columns[len(row.texts) :]):
                row.texts.clear()
            for header, text in row.cells.items():
                if 0 < len(text) <= MAX_DITTO_CHARACTERS and WORDS["ditto"].fullmatch(text):
                    row.cells[header] = above.get(header, "")
            above = row.cells
            yield row

    def _survey(self) -> tuple[Days, list[Row]]:
        """Resolve the file's unit names, and return its date parser and the rows with roles."""
        dated = [header for header, field in self._plain if field in (*DATE_FIELDS, "reason")]
        pairs = Counter[tuple[str, str]]()
        days = set[str]()
        holders = []
        for row in self._records():
            if not row.problem:
                if self._headers["left_on"] and (number := self._text(row, "personal_number")):
                    self._last_rows[number] = row.number, self._text(row, "joined_on")
                pairs[self._unit_cells(row)] += 1
                days.update(row.cells[header] for header in dated)
                if self._text(row, "roles"):
                    holders.append(row)
        self._places.plan(pairs)
        return Days(sorted(end_of_period(day) or day for day in days), self._answers), holders

    def _collect_holders(self, holders: list[Row]) -> None:
        for row in holders:
            values = self._read_cells(row).values
            if not values.keys().isdisjoint(DEPARTURE_FIELDS):
                continue
            try:
                place = self._places.of(*self._unit_cells(row))
            except Rejected:
                continue
            name = fold_name(values.get("name", str(row.number)))
            for role in self._read_roles(row, place, []):
                self._holders_by_role[self._role_and_unit(role, place)].add(name)

    def _text(self, row: Row, field: str) -> str:
        return ", ".join(filter(None, (row.cells[header] for header in self._headers[field])))

    def _unit_cells(self, row: Row) -> tuple[str, str]:
        return self._text(row, "unit"), self._text(row, "association")

    def _person(self, row: Row) -> dict[str, str]:
        # Accept a hidden row too, so that an erasure can find it.
        cells = dict(zip(self._table.columns, row.texts, strict=False))
        return fields_of_row(Row(row.number, row.texts, cells), self._columns)

    def _read_cells(self, row: Row) -> Cells:
        cells = Cells(self._days, self._answers)
        for header, field in self._plain:
            text = row.cells[header]
            is_exemption = field in ("reason", "paid_until") and WORDS["exempt"].fullmatch(text)
            if (text or field in MEANING_FIELDS) and not is_exemption:
                cells.read(field, text, header)
        for header, likely_field in self._left_out.items():
            if likely_field:
                cells.read_left_out(likely_field, row.cells[header], header)
            elif row.cells[header]:
                cells.read_free_text(row.cells[header], header)
        for header in self._notes:
            if exemption := find_exemption(header, row.cells[header]):
                cells.values.setdefault("exemption", exemption)
        for header in self._balances:
            cells.fee.note_debt(row.cells[header], header)
        # In a file that has countries, a town without one is in the party's own country.
        if "city" in cells.values and any(field == "country" for _, field in self._plain):
            cells.values.setdefault("country", HOME_COUNTRY)
        cells.combine()
        return cells

    def _check_not_returned(self, row: Row, left_on: date) -> None:
        """Reject a former member's row if a later row shows that the person has rejoined."""
        last, joined_on = self._last_rows.get(self._text(row, "personal_number"), (0, ""))
        later = Cells(self._days, self._answers)
        later.read("joined_on", joined_on, "")
        if last > row.number and first_day(later.values.get("joined_on")) >= left_on:
            text = f"Row {last} has the person's next membership. Remove this row."
            raise Rejected("earlier_membership", "left_on", text)

    def _read(self, row: Row) -> Cells:
        if row.problem:
            is_hidden = row.problem.startswith("The row is hidden")
            cause = "protected" if row.problem == DROPPED else "hidden" if is_hidden else "broken"
            raise Rejected(cause, "body", row.problem)
        cells = self._read_cells(row)
        if "is_outsider" in cells.values:
            raise Rejected.as_no_member([q for q in cells.findings if q.answer == "not_member"])
        values = cells.values
        place = self._places.of(*self._unit_cells(row))
        details = values.keys() - {"name", "is_name_partial"}
        is_person = "name" in values and (details or any(self._unit_cells(row)))
        if "left_on" in values:
            self._check_not_returned(row, values["left_on"])
        self._people.add(row.number, cells)
        if not is_person and values.keys().isdisjoint(MEMBER_KEYS):
            raise Rejected("no_person", "name", "The row does not say who it is. Add a name.")
        cells.findings += place.findings
        if place.unit:
            values["unit"] = place.unit
        if roles := self._read_roles(row, place, cells.findings):
            for row_role in roles:
                role, unit = self._role_and_unit(row_role, place)
                if unit and is_for_one(role, unit) and len(self._holders_by_role[role, unit]) > 1:
                    row_role["is_doubtful"] = True
            values["roles"] = roles
        return cells

    def _read_roles(self, row: Row, place: Place, findings: list[Finding]) -> list[dict[str, Any]]:
        if not (text := self._text(row, "roles")):
            return []
        roles = read_roles(text, place, self._places, self._answers, findings)
        is_lost = place.is_lost
        if unit := self._text(row, "role_unit"):
            try:
                code = self._places.names.code_of(restore_unit_code(unit))
                return [role | {"unit": code} for role in roles]
            except ValueError:
                is_lost = True
        if roles and is_lost:
            findings.append(Finding("role_without_unit", "roles", text))
            return []
        return roles

    def _role_and_unit(self, role: Mapping[str, Any], place: Place) -> tuple[str, str | None]:
        home = self._places.branch_of(place.unit) if role.get("level") == "branch" else place.unit
        return role["role"], role.get("unit", home)


def _reading_order(header: str, field: str) -> int:
    """Rank a column. A mobile number and a fee's end date win by coming first.

    A status comes last, because the other cells may have settled what it leaves unclear.
    """
    if field in MEANING_FIELDS:
        return 2
    return 0 if WORDS["mobile"].search(header) or WORDS["until"].search(fold_header(header)) else 1


class Person(NamedTuple):
    row: int
    words: list[str]
    personal_number: str | None
    born: PartialDate | None
    member_number: str | None

    def has_other_member_number(self, other: "Person") -> bool:
        return bool(self.member_number) and other.member_number not in (None, self.member_number)

    def differs(self, other: "Person") -> bool:
        if self.personal_number and other.personal_number not in (None, self.personal_number):
            return True
        if not agree(self.born, other.born):
            return True
        # Surnames can change, so only require that a first name occurs in the other name.
        return bool(self.words and other.words) and not (
            self.words[0] in other.words or other.words[0] in self.words
        )


class People:
    """Detects when two rows of an imported file describe the same person."""

    def __init__(self) -> None:
        self._first: dict[tuple[str, str], Person] = {}

    def add(self, number: int, cells: Cells) -> None:
        """Reject a repeated person's row, and drop the values that identify an earlier person.

        Two rows with different member numbers may be about merged records, which only the register
        knows. The second row then gets the value `repeats`, and the preview decides.
        """
        values = cells.values
        name = fold_name(values.get("name", ""))
        person = Person(
            number,
            name.split(),
            values.get("personal_number"),
            values.get("birth_date"),
            values.get("member_number"),
        )
        keys = []
        for field in [key_field for key_field in MEMBER_KEYS if key_field in values]:
            is_contact = field in ("email", "phone")
            key = (
                field,
                f"{name} {values[field]}".casefold() if is_contact else str(values[field]),
            )
            if (first := self._first.get(key)) is None:
                keys.append(key)
            elif field == "id" or not person.differs(first):
                if field == "id" or not person.has_other_member_number(first):
                    raise Rejected.as_repeat(field, first.row)
                repeat = {"row": first.row, "field": field, "member_number": first.member_number}
                values.setdefault("repeats", repeat)
            # A father and son may share a name and a phone. Personal numbers keep them apart.
            elif not (is_contact and person.personal_number and first.personal_number):
                cells.findings.append(Finding("repeated", field))
                del values[field]
        self._first |= dict.fromkeys(keys, person)


def restore_row(values: Mapping[str, Any]) -> RegisterRow:
    """Rebuild a RegisterRow from JSON values that `MemberRows` has already validated."""
    parsed = {name: PARSERS[name](values[name]) for name in values.keys() & PARSERS.keys()}
    return RegisterRow(**{**values, **parsed})
