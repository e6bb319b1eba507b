"""Validates a file's rows once, and converts them to JSON that is quick to load again.

`MemberRows` goes through the table twice. The first pass, in the constructor, learns what no single
row shows: the order of day and month in dates, the units that the file names, and the holders of
each role. The second pass yields a dict for each row, with these keys:

    number       the row's number in the spreadsheet
    content      the raw `texts`, the parsed `values` and the `findings`; for a rejected row, also
                 the `problem` and the `fields` that caused it
    person       the name and other details, also of a rejected row, so that an erasure can find it
    new_units    the association that must be created for the row, if any

A `Row` from the table has `texts`, which are its cells by position, and `cells`, which are the same
by header. If the row is hidden, protected or malformed, it has a `problem` in place of `cells`.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

from infra.core.errors import describe_errors
from infra.localisation.country.countries import HOME_COUNTRY
from infra.validation.partial_dates import PartialDate, first_day
from infra.validation.schema import load
from services.membership.importing.files.columns import SKIPPED, Columns, fields_of_row
from services.membership.importing.files.days import Days
from services.membership.importing.files.fee_cells import end_of_period
from services.membership.importing.files.meanings import MEANING_FIELDS, find_exemption
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.protected_rows import DROPPED
from services.membership.importing.files.repeated_people import People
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
from services.membership.importing.spreadsheets.workbooks import HIDDEN_ROW
from services.membership.member_details.formats import fold_name
from services.membership.member_details.schemas import UnionRequest

DATE_FIELDS = [name for name, kind in FIELD_TYPES.items() if kind == "date"]
MAX_DITTO_CHARACTERS = 6
PLACE_FIELDS = ("unit", "association", "roles", "role_unit")
"""The fields that depend on the row's unit, and are therefore not read by `Cells`."""

CAUSES_BY_PROBLEM = {DROPPED: "protected", HIDDEN_ROW: "hidden"}
"""The cause with which a `Row.problem` rejects its row. All other problems are "broken"."""


def _parse_date(text: str) -> PartialDate:
    """Parse a whole date. A year or a month, such as "1998-05", remains a text."""
    return date.fromisoformat(text) if len(text) > len("YYYY-MM") else text


PARSERS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(DATE_FIELDS, _parse_date),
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
        self._cell_columns = {
            header: columns[header]
            for header in headers
            if columns[header] not in (SKIPPED, *PLACE_FIELDS)
        }
        """The field of each column that `Cells` reads, in the order of reading."""
        self._headers_by_field = {
            field: _headers_of(columns, field)
            for field in (*PLACE_FIELDS, "personal_number", "joined_on", "left_on")
        }
        self._exemption_headers = _headers_of(columns, SKIPPED, "reason", "paid_until", "roles")
        """The columns that may say that a member owes no fee, as "honorary member" does."""
        self._balance_headers = [header for header in columns if _is_about_balance(header)]
        self._union_positions = {
            position
            for position, header in enumerate(table.columns)
            if columns.get(header) == "union.organisation"
        }
        self._people = People()
        self._holders_by_role: dict[tuple[str, str | None], set[str]] = defaultdict(set)
        """Maps a role and its unit to the names of those who hold it in the file."""
        self._last_rows: dict[str, tuple[int, str]] = {}
        """Maps each national id number to the row number and joining date of its last row."""
        self._days, rows_with_roles = self._survey()
        self._collect_holders(rows_with_roles)

    def __iter__(self) -> Iterator[dict[str, Any]]:
        for row in self._records():
            try:
                content = self._accepted_content(row, self._read(row))
            except Rejected as rejection:
                content = self._rejected_content(row, rejection)
            values = content["values"]
            unit = values.get("unit", "")
            new_units = {unit: self._places.new[unit]} if unit in self._places.new else {}
            yield {
                "number": row.number,
                "content": content,
                "person": values or self._unparsed_fields(row),
                "new_units": new_units,
            }

    def _accepted_content(self, row: Row, cells: Cells) -> dict[str, Any]:
        has_union_consent = "union" in cells.values
        return {
            "texts": row.texts if has_union_consent else self._without_union(row),
            "fields": [],
            "problem": None,
            "values": cells.values,
            "findings": cells.findings,
        }

    def _rejected_content(self, row: Row, rejection: Rejected) -> dict[str, Any]:
        # Even an empty extra cell may mean that the cells are shifted, so store none of them.
        has_extra_cells = len(row.texts) > len(self._table.columns)
        if has_extra_cells:
            row.texts.clear()
        content: dict[str, Any] = {"values": {}, "findings": rejection.findings}
        if row.problem:
            texts = self._without_union(row)
            return content | {"texts": texts, "fields": [], "problem": row.problem}
        # The rejection discarded the parsed cells, so read them again to see the consent.
        has_union_consent = "union" in self._read_cells(row).values
        content["texts"] = row.texts if has_union_consent else self._without_union(row)
        content["fields"] = list(rejection.errors)
        if has_extra_cells:
            return content | {"problem": HAS_MORE_CELLS, "findings": [Finding("broken")]}
        return content | {"problem": describe_errors("", rejection.errors)}

    def _without_union(self, row: Row) -> list[str]:
        """Return the row's cells except the trade union, which may be stored only with consent."""
        return ["" if n in self._union_positions else text for n, text in enumerate(row.texts)]

    def _records(self) -> Iterator[Row]:
        """Yield the rows, replacing each ditto mark with the value of the cell above it.

        A row with too many or too few cells is emptied, because a trade union or a mark of
        protected identity may have been shifted out of its column, and would then be stored.
        """
        above: dict[str, str] = {}
        columns = self._table.columns
        for row in self._table.records():
            has_text_without_column = any(row.texts[len(columns) :])
            has_column_without_cell = any(columns[len(row.texts) :])
            if has_text_without_column or has_column_without_cell:
                row.texts.clear()
            for header, text in row.cells.items():
                if 0 < len(text) <= MAX_DITTO_CHARACTERS and WORDS["ditto"].fullmatch(text):
                    row.cells[header] = above.get(header, "")
            above = row.cells
            yield row

    def _survey(self) -> tuple[Days, list[Row]]:
        """Resolve the file's unit names, and return its date parser and the rows with roles."""
        date_headers = _headers_of(self._cell_columns, *DATE_FIELDS, "reason")
        rows_by_unit_cells = Counter[tuple[str, str]]()
        date_texts = set[str]()
        rows_with_roles = []
        for row in self._records():
            if row.problem:
                continue
            personal_number = self._text(row, "personal_number")
            if personal_number and self._headers_by_field["left_on"]:
                self._last_rows[personal_number] = row.number, self._text(row, "joined_on")
            rows_by_unit_cells[self._unit_cells(row)] += 1
            date_texts.update(row.cells[header] for header in date_headers)
            if self._text(row, "roles"):
                rows_with_roles.append(row)
        self._places.plan(rows_by_unit_cells)
        days = Days(sorted(end_of_period(text) or text for text in date_texts), self._answers)
        return days, rows_with_roles

    def _collect_holders(self, rows_with_roles: list[Row]) -> None:
        """Fill `_holders_by_role` from the rows of those who have not left."""
        for row in rows_with_roles:
            values = self._read_cells(row).values
            if not values.keys().isdisjoint(DEPARTURE_FIELDS):
                continue
            try:
                place = self._places.of(*self._unit_cells(row))
            except Rejected:
                continue
            name = fold_name(values.get("name", str(row.number)))
            for role in self._read_roles(row, place, findings=[]):
                self._holders_by_role[self._role_and_unit(role, place)].add(name)

    def _text(self, row: Row, field: str) -> str:
        texts = (row.cells[header] for header in self._headers_by_field[field])
        return ", ".join(filter(None, texts))

    def _unit_cells(self, row: Row) -> tuple[str, str]:
        return self._text(row, "unit"), self._text(row, "association")

    def _unparsed_fields(self, row: Row) -> dict[str, str]:
        """Return the row's texts by field. It uses `texts`, because a hidden row has no `cells`."""
        cells = dict(zip(self._table.columns, row.texts, strict=False))
        return fields_of_row(Row(row.number, row.texts, cells), self._columns)

    def _read_cells(self, row: Row) -> Cells:
        cells = Cells(self._days, self._answers)
        for header, field in self._cell_columns.items():
            text = row.cells[header]
            is_exemption = field in ("reason", "paid_until") and WORDS["exempt"].fullmatch(text)
            # An empty cell is read only where it can mean something, as under "Newsletter".
            if (text or field in MEANING_FIELDS) and not is_exemption:
                cells.read(field, text, header)
        for header, likely_field in self._left_out.items():
            if likely_field:
                cells.read_left_out(likely_field, row.cells[header], header)
            elif row.cells[header]:
                cells.read_free_text(row.cells[header], header)
        for header in self._exemption_headers:
            if exemption := find_exemption(header, row.cells[header]):
                cells.values.setdefault("exemption", exemption)
        for header in self._balance_headers:
            cells.fee.note_debt(row.cells[header], header)
        # In a file that has countries, a town without one is in the party's own country.
        if "city" in cells.values and "country" in self._cell_columns.values():
            cells.values.setdefault("country", HOME_COUNTRY)
        cells.combine()
        return cells

    def _check_not_returned(self, row: Row, left_on: date) -> None:
        """Reject a former member's row if a later row shows that the person has rejoined."""
        last_row, joined_on = self._last_rows.get(self._text(row, "personal_number"), (0, ""))
        later = Cells(self._days, self._answers)
        later.read("joined_on", joined_on, header="")
        if last_row > row.number and first_day(later.values.get("joined_on")) >= left_on:
            text = f"Row {last_row} has the person's next membership. Remove this row."
            raise Rejected("earlier_membership", "left_on", text)

    def _read(self, row: Row) -> Cells:
        """Return the row's parsed cells, with its unit and roles. Raises Rejected."""
        if row.problem:
            raise Rejected(CAUSES_BY_PROBLEM.get(row.problem, "broken"), "body", row.problem)
        cells = self._read_cells(row)
        values = cells.values
        if "is_outsider" in values:
            questions = [finding for finding in cells.findings if finding.answer == "not_member"]
            raise Rejected.as_no_member(questions)
        place = self._places.of(*self._unit_cells(row))
        # A text that stands alone in the name's column may be a subheading or a note.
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
            self._doubt_shared_roles(roles, place)
            values["roles"] = roles
        return cells

    def _doubt_shared_roles(self, roles: list[dict[str, Any]], place: Place) -> None:
        """Flag a role such as chair as doubtful, if the file gives it to two people in one unit."""
        for row_role in roles:
            role, unit = self._role_and_unit(row_role, place)
            if unit and is_for_one(role, unit) and len(self._holders_by_role[role, unit]) > 1:
                row_role["is_doubtful"] = True

    def _read_roles(self, row: Row, place: Place, findings: list[Finding]) -> list[dict[str, Any]]:
        """Return the row's roles, or none, with a warning, if their unit cannot be identified."""
        if not (text := self._text(row, "roles")):
            return []
        roles = read_roles(text, place, self._places, self._answers, findings)
        is_unit_unknown = place.is_lost
        if unit := self._text(row, "role_unit"):
            try:
                code = self._places.names.code_of(restore_unit_code(unit))
                return [role | {"unit": code} for role in roles]
            except ValueError:
                is_unit_unknown = True
        if roles and is_unit_unknown:
            findings.append(Finding("role_without_unit", "roles", text))
            return []
        return roles

    def _role_and_unit(self, role: Mapping[str, Any], place: Place) -> tuple[str, str | None]:
        home = self._places.branch_of(place.unit) if role.get("level") == "branch" else place.unit
        return role["role"], role.get("unit", home)


def _headers_of(columns: Columns, *fields: str) -> list[str]:
    return [header for header, field in columns.items() if field in fields]


def _is_about_balance(header: str) -> bool:
    """Return whether a column may show what is paid or owed, as "Paid" and "Balance" do."""
    words = fold_header(header)
    return bool(WORDS["paid_header"].search(words) or WORDS["unpaid_header"].search(words))


def _reading_order(header: str, field: str) -> int:
    """Rank a column. A mobile number and a fee's end date win by coming first.

    A status comes last, because the other cells may have settled what it leaves unclear.
    """
    if field in MEANING_FIELDS:
        return 2
    return 0 if WORDS["mobile"].search(header) or WORDS["until"].search(fold_header(header)) else 1


def restore_row(values: Mapping[str, Any]) -> RegisterRow:
    """Rebuild a RegisterRow from JSON values that `MemberRows` has already validated."""
    parsed = {name: PARSERS[name](values[name]) for name in values.keys() & PARSERS.keys()}
    return RegisterRow(**{**values, **parsed})
