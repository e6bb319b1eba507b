"""Finds the table in a CSV file or a workbook, and yields its rows.

It chooses the sheet, finds the header row, and names each cell after its column. A CSV file is
treated as one sheet without a name. `is_header` tells whether a text is a known column name.
"""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from typing import NamedTuple

from infra.tables.cells import GARBLED, clean
from infra.tables.csv_files import read_csv
from infra.tables.errors import TableError
from infra.tables.header_rows import (
    MIN_KNOWN_COLUMNS,
    PERSONAL_VALUE,
    check_no_records_above,
    find_header,
)
from infra.tables.lists import name_rows
from infra.tables.notes import cell_notes, sheet_notes
from infra.tables.sheets import SPREADSHEET_SIZE, File, IsHeader, Sheet, Size
from infra.tables.workbooks import is_workbook, read_workbook

TOTAL = re.compile(
    r"(?:(?:del|total)?summa|s:a|antal|(?:sub|grand )?totalt?)\b.*|.* totalt?[: 0-9]*",
    re.IGNORECASE,
)
"""Matches the label of a row of totals, such as `Summa` or `Lund totalt`."""

AMOUNT = re.compile(r"[\W\d_]*(?:(?<=[0-9] )[^\W\d]{2,3}\.?)?")
"""Matches a number in a row of totals, with an optional short unit, such as `120 kr`."""

IS_TOTAL = "The row is a total. Remove it."
IS_HEADER = "The row repeats the header. Remove it."
NO_RECORD = (IS_TOTAL, IS_HEADER)
HAS_FEWER_CELLS = "The row has fewer cells than the header. Add the missing ones."
HAS_MORE_CELLS = "The row has more cells than the header. Look for a delimiter in a value."
IS_GARBLED = (
    "The row or the header has garbled letters, such as Ã¶. "
    "Correct them, or export the file again and import it without opening it."
)


@dataclass(frozen=True)
class Layout:
    """The file layout given by the user. Values that are None are auto-detected."""

    encoding: str | None = None
    sheet: str | None = None
    header_row: int | None = None


class Row(NamedTuple):
    """A data row, numbered as in the spreadsheet.

    `texts` has its cells in order, and `cells` has them by header. If `problem` says why the row
    cannot be imported, `cells` is empty.
    """

    number: int
    texts: list[str]
    cells: dict[str, str]
    problem: str = ""


@dataclass(frozen=True)
class Table:
    """The table found in an imported file.

    A column without a header has an empty name.
    """

    path: File
    sheet: Sheet
    header_row: int
    columns: list[str]
    last_row: int
    sheet_notes: list[str]

    @cached_property
    def notes(self) -> list[str]:
        """Sentences that tell the user how the file was read, and what is left out."""
        notes = self.sheet_notes + cell_notes(self.sheet, self.header_row, self.columns)
        if skipped := [row.number for row in self.rows() if row.problem in NO_RECORD]:
            notes.append(f"Totals and repeated headers are not imported: {name_rows(skipped)}.")
        return notes

    def rows(self) -> Iterator[Row]:
        has_garbled_header = _is_garbled(self.columns)
        for number, cells in islice(enumerate(self.sheet.read_rows(), 1), self.header_row, None):
            texts = list(map(clean, cells))
            if not any(texts):
                continue
            if problem := self.sheet.problems.get(number) or self._problem(texts):
                yield Row(number, texts, {}, problem)
            elif has_garbled_header or _is_garbled(cells):
                # Also a column that is left out can say that somebody is dead or protected.
                yield Row(number, texts, {}, IS_GARBLED)
            else:
                yield Row(number, texts, self._cells(texts))

    def records(self) -> Iterator[Row]:
        """Yield the rows, except totals and repeated headers."""
        return (row for row in self.rows() if row.problem not in NO_RECORD)

    def totals(self) -> Iterator[Row]:
        """Yield the rows of totals with their cells, so that a caller can check a sum."""
        for row in self.rows():
            if row.problem == IS_TOTAL:
                yield Row(row.number, row.texts, self._cells(row.texts))

    def _cells(self, texts: list[str]) -> dict[str, str]:
        return {name: text for name, text in zip(self.columns, texts, strict=False) if name}

    def _problem(self, texts: list[str]) -> str:
        first, *others = filter(None, texts)
        if TOTAL.fullmatch(first) and all(map(AMOUNT.fullmatch, others)):
            return IS_TOTAL
        if any(texts[len(self.columns) :]):
            return HAS_MORE_CELLS
        if any(self.columns[len(texts) :]):
            return HAS_FEWER_CELLS
        # `columns` has names such as "Telefon (2)", so the row's texts are numbered likewise before
        # they are compared. Checking the first cell beforehand only saves time.
        starts_like_header = texts[0] == self.columns[0]
        if starts_like_header and _number_duplicates(texts[: len(self.columns)]) == self.columns:
            return IS_HEADER
        return ""


def read(path: File, is_header: IsHeader, layout: Layout | None = None) -> Table:
    """Read the table in a file. Raises TableError if there is no table or more than one."""
    layout = layout or Layout()
    return find_table(path, read_sheets(path, is_header, layout), is_header, layout)


def read_sheets(
    path: File, is_header: IsHeader, layout: Layout, max_csv_size: Size = SPREADSHEET_SIZE
) -> list[Sheet]:
    if is_workbook(path):
        return read_workbook(path)
    return [read_csv(path, layout.encoding, is_header, max_csv_size)]


def find_table(path: File, sheets: list[Sheet], is_header: IsHeader, layout: Layout) -> Table:
    sheet = _choose_sheet(path, sheets, is_header, layout)
    header = find_header(sheet, is_header, layout.header_row)
    is_data = not header.known_columns and any(map(PERSONAL_VALUE.search, header.texts))
    if is_data or not any(header.texts):
        raise TableError("header", f"{path.name} has no header row. Add one, or give its number.")
    if layout.header_row is None:
        check_no_records_above(path, sheet, header)
    columns = _number_duplicates(header.texts)
    last_row = sum(1 for _ in sheet.read_rows())
    return Table(path, sheet, header.row, columns, last_row, sheet_notes(sheet, sheets))


def _choose_sheet(path: File, sheets: list[Sheet], is_header: IsHeader, layout: Layout) -> Sheet:
    """Return the sheet that `layout` names, or else the only visible sheet with a table."""
    if not sheets:
        raise TableError("empty", f"{path.name} is empty.")
    if layout.sheet is not None:
        candidates = [sheet for sheet in sheets if sheet.name.casefold() == layout.sheet.casefold()]
        problem = f"has no sheet “{layout.sheet}” with cells"
    else:
        visible = [sheet for sheet in sheets if not sheet.is_hidden]
        known = [
            find_header(sheet, is_header, layout.header_row).known_columns for sheet in visible
        ]
        # If no sheet has MIN_KNOWN_COLUMNS known headers, those with the most are the candidates.
        enough = min(max(known, default=0), MIN_KNOWN_COLUMNS)
        candidates = [sheet for sheet, count in zip(visible, known, strict=True) if count >= enough]
        problem = "has several sheets with a table" if visible else "has only hidden sheets"
    if len(candidates) == 1:
        return candidates[0]
    names = ", ".join(map(_sheet_label, sheets))
    is_csv = not sheets[0].name
    remedy = "Choose no sheet." if is_csv else f"Choose one: {names}."
    raise TableError("sheet", f"{path.name} {problem}. {remedy}")


def _is_garbled(cells: list[str]) -> bool:
    return any(not cell.isascii() and GARBLED.search(cell) for cell in cells)


def _sheet_label(sheet: Sheet) -> str:
    return f"“{sheet.name}” (hidden)" if sheet.is_hidden else f"“{sheet.name}”"


def _number_duplicates(names: list[str]) -> list[str]:
    """Make repeated headers unique: a second "Telefon" becomes "Telefon (2)"."""
    counts: Counter[str] = Counter()
    columns = []
    for name in names:
        counts[name] += 1
        columns.append(f"{name} ({counts[name]})" if name and counts[name] > 1 else name)
    return columns
