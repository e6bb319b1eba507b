"""Locates the table in a file and reports any content outside it."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import islice
from typing import NamedTuple

from services.membership.importing.spreadsheets.cells import clean
from services.membership.importing.spreadsheets.csv_files import read_csv
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.lists import name_rows
from services.membership.importing.spreadsheets.sheets import (
    MAX_HEADER_ROW,
    File,
    IsHeader,
    Sheet,
    column_letters,
)
from services.membership.importing.spreadsheets.workbooks import is_workbook, read_workbook

MIN_KNOWN_COLUMNS = 2
"""How many known column names a row needs to be recognised as the header.

One is not enough, because a title or data cell can contain a word such as "medlem".
"""

TOTAL = re.compile(
    r"(?:(?:del|total)?summa|s:a|antal|(?:sub|grand )?totalt?)\b.*|.* totalt?[: 0-9]*",
    re.IGNORECASE,
)
"""Matches the label of a row of totals, such as `Summa` or `Lund totalt`."""

AMOUNT = re.compile(r"[\W\d_]*(?:(?<=[0-9] )[^\W\d]{2,3}\.?)?")
"""Matches a number in a row of totals, with an optional short unit, such as `120 kr`."""

IS_TOTAL = "The row is a total. Remove it."
IS_HEADER = "The row repeats the header. Remove it."
HAS_MORE_CELLS = "The row has more cells than the header. Look for a delimiter in a value."
PERSONAL_VALUE = re.compile(r"@|[0-9]{6}")
"""Finds an e-mail address or a long number, which shows that a row has data and is no header."""


@dataclass(frozen=True)
class Layout:
    """The file layout given by the user. Values that are None are auto-detected."""

    encoding: str | None = None
    sheet: str | None = None
    header_row: int | None = None


class Row(NamedTuple):
    """A data row, numbered as in the spreadsheet. `cells` is empty if `problem` is set."""

    number: int
    texts: list[str]
    cells: dict[str, str]
    problem: str = ""


@dataclass(frozen=True)
class Table:
    """The table found in an imported file.

    A column without a header has an empty name. `notes` tell the user how the file was read.
    """

    path: File
    sheet: Sheet
    header_row: int
    columns: list[str]
    last_row: int
    notes: list[str]

    def rows(self) -> Iterator[Row]:
        for number, cells in islice(enumerate(self.sheet.read_rows(), 1), self.header_row, None):
            texts = list(map(clean, cells))
            if not any(texts):
                continue
            if problem := self.sheet.problems.get(number) or self._problem(texts):
                yield Row(number, texts, {}, problem)
            else:
                pairs = zip(self.columns, texts, strict=False)
                yield Row(number, texts, {name: text for name, text in pairs if name})

    def records(self) -> Iterator[Row]:
        """Yield the rows, except totals and repeated headers."""
        return (row for row in self.rows() if row.problem not in (IS_TOTAL, IS_HEADER))

    def _problem(self, texts: list[str]) -> str:
        first, *others = filter(None, texts)
        if TOTAL.fullmatch(first) and all(map(AMOUNT.fullmatch, others)):
            return IS_TOTAL
        if any(texts[len(self.columns) :]):
            return HAS_MORE_CELLS
        if any(self.columns[len(texts) :]):
            return "The row has fewer cells than the header. Add the missing ones."
        # `columns` has names such as "Telefon (2)", so the row's texts are numbered likewise before
        # they are compared. Checking the first cell beforehand only saves time.
        starts_like_header = texts[0] == self.columns[0]
        if starts_like_header and _number_duplicates(texts[: len(self.columns)]) == self.columns:
            return IS_HEADER
        return ""


class Header(NamedTuple):
    row: int
    texts: list[str]
    known_columns: int


def read(path: File, is_header: IsHeader, layout: Layout | None = None) -> Table:
    """Read the table in a file. Raises TableError if there is no table or more than one."""
    layout = layout or Layout()
    return find_table(path, read_sheets(path, is_header, layout), is_header, layout)


def read_sheets(path: File, is_header: IsHeader, layout: Layout) -> list[Sheet]:
    if is_workbook(path):
        return read_workbook(path)
    return [read_csv(path, layout.encoding, is_header)]


def find_table(path: File, sheets: list[Sheet], is_header: IsHeader, layout: Layout) -> Table:
    sheet = _choose_sheet(path, sheets, is_header, layout)
    header = find_header(sheet, is_header, layout.header_row)
    is_data = not header.known_columns and any(map(PERSONAL_VALUE.search, header.texts))
    if is_data or not any(header.texts):
        raise TableError("header", f"{path.name} has no header row. Add one, or give its number.")
    if layout.header_row is None:
        _check_no_records_above(path, sheet, header)
    columns = _number_duplicates(header.texts)
    notes = _sheet_notes(sheet, sheets) + _cell_notes(sheet, header.row, columns)
    return Table(path, sheet, header.row, columns, sum(1 for _ in sheet.read_rows()), notes)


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


def _sheet_label(sheet: Sheet) -> str:
    return f"“{sheet.name}” (hidden)" if sheet.is_hidden else f"“{sheet.name}”"


def find_header(sheet: Sheet, is_header: IsHeader, number: int | None) -> Header:
    """Return the sheet's header row.

    `number` is the row number given by the user. If it is None, the row with the most known column
    names is used. If no row has enough known names, the first row with several values is used.
    """
    headers = []
    for row, cells in enumerate(islice(sheet.read_rows(), number or MAX_HEADER_ROW), start=1):
        texts = list(map(clean, cells))
        if any(texts) and number in (None, row):
            known_columns = sum(map(is_header, set(texts) - {""}))
            headers.append(Header(row, texts, known_columns))
    if not headers:
        return Header(0, [], 0)
    best = max(headers, key=lambda header: header.known_columns)
    if best.known_columns >= MIN_KNOWN_COLUMNS:
        return best
    return next((header for header in headers if _count_filled(header.texts) > 1), best)


def _count_filled(cells: Iterable[object]) -> int:
    return sum(map(bool, cells))


def _check_no_records_above(path: File, sheet: Sheet, header: Header) -> None:
    """Raise TableError if there are data rows above the header.

    This happens when a user sorts a sheet together with its header row.
    """
    min_cells = max(_count_filled(header.texts) // 2, 3)
    for number, cells in enumerate(islice(sheet.read_rows(), header.row - 1), start=1):
        if _count_filled(cells) >= min_cells and any(map(PERSONAL_VALUE.search, cells)):
            raise TableError(
                "header",
                f"{path.name} has a record in row {number}, above the header. Move the header to "
                f"the top, or give {header.row} as its row to leave out the rows above it.",
            )


def _number_duplicates(names: list[str]) -> list[str]:
    """Make repeated headers unique: a second "Telefon" becomes "Telefon (2)"."""
    counts: Counter[str] = Counter()
    columns = []
    for name in names:
        counts[name] += 1
        columns.append(f"{name} ({counts[name]})" if name and counts[name] > 1 else name)
    return columns


def _sheet_notes(chosen: Sheet, sheets: list[Sheet]) -> list[str]:
    notes = [f"Sheet “{chosen.name}” is read."] if chosen.name else []
    for sheet in sheets:
        if sheet is not chosen:
            reason = "it is hidden" if sheet.is_hidden else "an import reads one sheet"
            notes.append(f"Sheet “{sheet.name}” is not imported: {reason}.")
    return notes + chosen.notes


def _cell_notes(sheet: Sheet, header_row: int, columns: list[str]) -> list[str]:
    """Return notes about rows above the header, unnamed columns and hidden columns."""
    above = []
    unnamed: dict[int, list[int]] = {index: [] for index, name in enumerate(columns) if not name}
    for number, cells in enumerate(sheet.read_rows(), start=1):
        if number < header_row and any(map(clean, cells)):
            above.append(number)
        for index, numbers in unnamed.items():
            if number > header_row and index < len(cells) and clean(cells[index]):
                numbers.append(number)
    notes = []
    if above:
        notes.append(f"The header is row {header_row}. Not imported above it: {name_rows(above)}.")
    notes += [
        f"Column {column_letters(index)} is not imported: it has no header ({name_rows(numbers)})."
        for index, numbers in unnamed.items()
        if numbers
    ]
    return notes + [
        f"Column “{name}” is hidden, and is read like the others."
        for index, name in enumerate(columns)
        if name and index in sheet.hidden_columns
    ]
