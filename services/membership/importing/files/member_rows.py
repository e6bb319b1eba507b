"""Validates a file's rows once, and converts them to JSON that is quick to load again.

`MemberRows` goes through the table twice. The first pass, in the constructor, learns what no single
row shows: the order of day and month in dates, the units that the file names, and the holders of
each role. The second pass yields a dict for each row, with these keys:

    number       the row's number in the spreadsheet
    content      the raw `texts`, the parsed `values` and the `findings`; for a rejected row, also
                 the `problem` and the `fields` that caused it
    person       the name and other details, also of a rejected row, so that an erasure can find it
    new_units    the association that must be created for the row, if any

The raw cells are stored so that the uploader can see them. But a trade union may be stored only
with the member's consent, so its cell is blanked in the rows that lack a consent.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from datetime import date
from typing import Any, NamedTuple

from infra.core.errors import describe_errors
from infra.tables.tables import HAS_MORE_CELLS, IS_GARBLED, Row, Table
from infra.tables.workbooks import HIDDEN_ROW
from infra.validation.partial_dates import first_day
from services.membership.importing.field_types import DATE_FIELDS
from services.membership.importing.files.cell_reader import PLACE_FIELDS, CellReader
from services.membership.importing.files.columns import Columns, fields_of_row, headers_of
from services.membership.importing.files.days import Days
from services.membership.importing.files.fee_texts import end_of_period
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.protected_rows import DROPPED
from services.membership.importing.files.repeated_people import People
from services.membership.importing.files.reversals import find_reversals
from services.membership.importing.files.role_cells import Role, RoleCells
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.register_row import DEPARTURE_FIELDS, MEMBER_KEYS
from services.membership.member_details.name_words import fold_name

MAX_DITTO_CHARACTERS = 6

CAUSES_BY_PROBLEM = {DROPPED: "protected", HIDDEN_ROW: "hidden", IS_GARBLED: "garbled"}
"""The cause with which a `Row.problem` rejects its row. All other problems are "broken"."""


class LastRow(NamedTuple):
    """The last row in the file that has a certain personal number, with its cell for joining."""

    number: int
    joined_on: str


class MemberRows:
    """Validates the rows of an imported file of members. `CellReader` explains `left_out`."""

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
        self._headers_by_field = {
            field: headers_of(columns, field)
            for field in (*PLACE_FIELDS, "name", "personal_number", "joined_on", "left_on")
        }
        self._people = People()
        self._roles = RoleCells(places, answers)
        # By personal number. It is filled only if the file has leaving dates.
        self._last_rows: dict[str, LastRow] = {}
        self._names_by_comma = Counter[bool]()
        self._days, rows_with_roles = self._first_pass()
        is_comma_rare = self._names_by_comma[True] < self._names_by_comma[False]
        self._cell_reader = CellReader(columns, left_out, answers, is_comma_rare=is_comma_rare)
        self._reversals = find_reversals(table, columns)
        self._note_holders(rows_with_roles)

    def _first_pass(self) -> tuple[Days, list[Row]]:
        """Resolve the file's unit names, and return its date parser and the rows with roles."""
        date_headers = headers_of(self._columns, *DATE_FIELDS, "reason")
        rows_by_unit_cells = Counter[tuple[str, str]]()
        date_texts = set[str]()
        rows_with_roles = []
        for row in _repaired_rows(self._table):
            if row.problem:
                continue
            personal_number = self._text(row, "personal_number")
            if personal_number and self._headers_by_field["left_on"]:
                self._last_rows[personal_number] = LastRow(row.number, self._text(row, "joined_on"))
            rows_by_unit_cells[self._unit_cells(row)] += 1
            if name := self._text(row, "name"):
                self._names_by_comma["," in name] += 1
            date_texts.update(row.cells[header] for header in date_headers)
            if self._text(row, "roles"):
                rows_with_roles.append(row)
        self._places.resolve_all(rows_by_unit_cells)
        days = Days(sorted(end_of_period(text) or text for text in date_texts), self._answers)
        return days, rows_with_roles

    def _note_holders(self, rows_with_roles: list[Row]) -> None:
        """Note the roles of those who have not left, so that two chairs of a unit are noticed."""
        for row in rows_with_roles:
            values = self._cell_reader.read(row, self._days).values
            if not values.keys().isdisjoint(DEPARTURE_FIELDS):
                continue
            try:
                place = self._places.of(*self._unit_cells(row))
            except Rejected:
                continue
            name = fold_name(values.get("name", str(row.number)))
            self._roles.note_holder(name, self._read_roles(row, place, findings=[]), place)

    def __iter__(self) -> Iterator[dict[str, Any]]:
        for row in _repaired_rows(self._table):
            try:
                content = self._accepted_content(row, self._read(row))
            except Rejected as rejection:
                content = self._rejected_content(row, rejection)
            values = content["values"]
            unit = values.get("unit", "")
            new_units = {unit: self._places.planned[unit]} if unit in self._places.planned else {}
            yield {
                "number": row.number,
                "content": content,
                "person": values or self._unparsed_fields(row),
                "new_units": new_units,
            }

    def _read(self, row: Row) -> Cells:
        """Return the row's parsed cells, with its unit and roles. Raises Rejected."""
        if row.problem:
            raise Rejected(CAUSES_BY_PROBLEM.get(row.problem, "broken"), "body", row.problem)
        if other_row := self._reversals.get(row.number):
            text = f"This row and row {other_row} are a payment and its reversal. Remove both."
            raise Rejected("reversed", "paid_until", text, example=str(other_row))
        cells = self._cell_reader.read(row, self._days)
        values = cells.values
        if "is_outsider" in values:  # The cells say that the person is not a member.
            questions = [finding for finding in cells.findings if finding.answer == "not_member"]
            raise Rejected.as_no_member(questions)
        place = self._places.of(*self._unit_cells(row))
        # A text that stands alone in the name's column may be a subheading or a note.
        has_details = bool(values.keys() - {"name", "is_name_partial"})
        is_person = "name" in values and (has_details or any(self._unit_cells(row)))
        if "left_on" in values:
            self._check_not_returned(row, values["left_on"])
        self._people.add(row.number, cells)  # This rejects a second row about the same person.
        if not is_person and values.keys().isdisjoint(MEMBER_KEYS):
            raise Rejected("no_person", "name", "The row does not say who it is. Add a name.")
        cells.findings += place.findings
        if place.unit:
            values["unit"] = place.unit
        if roles := self._read_roles(row, place, cells.findings):
            self._roles.doubt_shared(roles, place)
            values["roles"] = roles
        return cells

    def _read_roles(self, row: Row, place: Place, findings: list[Finding]) -> list[Role]:
        if text := self._text(row, "roles"):
            return self._roles.read(text, self._text(row, "role_unit"), place, findings)
        return []

    def _check_not_returned(self, row: Row, left_on: date) -> None:
        """Reject a former member's row if a later row shows that the person has rejoined."""
        last_row = self._last_rows.get(self._text(row, "personal_number"))
        if last_row is None or last_row.number <= row.number:
            return
        later = Cells(self._days, self._answers)
        later.read("joined_on", last_row.joined_on)
        if first_day(later.values.get("joined_on")) >= left_on:
            text = f"Row {last_row.number} has the person's next membership. Remove this row."
            raise Rejected("earlier_membership", "left_on", text)

    def _accepted_content(self, row: Row, cells: Cells) -> dict[str, Any]:
        return {
            "texts": self._texts_to_store(row, has_union_consent="union" in cells.values),
            "values": cells.values,
            "findings": cells.findings,
            "problem": None,
            "fields": [],
        }

    def _rejected_content(self, row: Row, rejection: Rejected) -> dict[str, Any]:
        findings = rejection.findings
        problem = row.problem or describe_errors("", rejection.errors)
        # Even an empty extra cell may mean that the cells are shifted, so store none of them.
        if len(row.texts) > len(self._table.columns):
            row.texts.clear()
            if not row.problem:
                findings = [Finding("broken")]
                problem = HAS_MORE_CELLS
        # The rejection discarded the parsed cells, so read them again to see the consent.
        has_union_consent = (
            not row.problem and "union" in self._cell_reader.read(row, self._days).values
        )
        return {
            "texts": self._texts_to_store(row, has_union_consent=has_union_consent),
            "values": {},
            "findings": findings,
            "problem": problem,
            "fields": [] if row.problem else list(rejection.errors),
        }

    def _texts_to_store(self, row: Row, *, has_union_consent: bool) -> list[str]:
        if has_union_consent:
            return row.texts
        texts = list(row.texts)
        for position, header in enumerate(self._table.columns[: len(texts)]):
            if self._columns.get(header) == "union.organisation":
                texts[position] = ""
        return texts

    def _text(self, row: Row, field: str) -> str:
        texts = (row.cells[header] for header in self._headers_by_field[field])
        return ", ".join(filter(None, texts))

    def _unit_cells(self, row: Row) -> tuple[str, str]:
        return self._text(row, "unit"), self._text(row, "association")

    def _unparsed_fields(self, row: Row) -> dict[str, str]:
        """Return the row's texts by field. It uses `texts`, because a hidden row has no `cells`."""
        cells = dict(zip(self._table.columns, row.texts, strict=False))
        return fields_of_row(Row(row.number, row.texts, cells), self._columns)


def _repaired_rows(table: Table) -> Iterator[Row]:
    """Yield the rows, replacing each ditto mark with the value of the cell above it.

    A row with too many or too few cells is emptied, because a trade union or a mark of
    protected identity may have been shifted out of its column, and would then be stored.
    """
    above: dict[str, str] = {}
    columns = table.columns
    for row in table.records():
        has_text_without_column = any(row.texts[len(columns) :])
        has_column_without_cell = any(columns[len(row.texts) :])
        if has_text_without_column or has_column_without_cell:
            row.texts.clear()
        for header, text in row.cells.items():
            if 0 < len(text) <= MAX_DITTO_CHARACTERS and WORDS["ditto"].fullmatch(text):
                row.cells[header] = above.get(header, "")
        above = row.cells
        yield row
