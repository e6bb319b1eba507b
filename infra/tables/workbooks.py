"""Reads the sheets of .xlsx, .xls and .ods files."""

import zlib
from collections.abc import Iterator
from datetime import date, datetime, time
from typing import Any
from xml.etree.ElementTree import ParseError
from zipfile import BadZipFile, ZipFile, is_zipfile

from python_calamine import CalamineError, CalamineSheet, CalamineWorkbook, SheetVisibleEnum

from infra.tables.errors import TableError
from infra.tables.lists import list_some
from infra.tables.sheets import File, Sheet, column_letters
from infra.tables.workbook_markup import Markup, read_markup

SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")
"""The bytes that ZIP and legacy Excel files begin with, used to recognise a workbook."""

READ_ERRORS = (
    CalamineError,
    ParseError,
    KeyError,
    ValueError,
    # A damaged archive can raise any of the following.
    BadZipFile,
    EOFError,
    OSError,
    RuntimeError,
    zlib.error,
)

MAX_UNPACKED_BYTES = 500_000_000
"""A cell takes about 40 bytes of XML in .xlsx and 130 in .ods, so this allows millions of cells."""

SEPARATOR = "\0"

MAX_EXACT_NUMBER = 10**15
"""The limit from which spreadsheets round numbers, since they keep only 15 digits."""

HIDDEN_ROW = "The row is hidden or filtered out. Show it to import it."
NO_MARKUP = (
    "In this file format, hidden rows are imported too, and cells with errors count as empty. "
    "Save the file as .xlsx to have them checked."
)


def is_workbook(path: File) -> bool:
    with path.open("rb") as file:
        return file.read(4) in SIGNATURES


def read_workbook(path: File) -> list[Sheet]:
    """Return the non-empty sheets. Raises TableError if the file cannot be read."""
    try:
        _check_unpacked_size(path)
        with path.open("rb") as file:
            workbook = CalamineWorkbook.from_filelike(file)
        markup = read_markup(path)
        sheets = [
            _sheet(
                workbook.get_sheet_by_name(metadata.name),
                markup.get(metadata.name),
                is_hidden=metadata.visible != SheetVisibleEnum.Visible,
            )
            for metadata in workbook.sheets_metadata
        ]
    except READ_ERRORS as error:
        raise TableError(
            "damaged",
            f"{path.name} is damaged, has a password or is not a spreadsheet. Open it, and save "
            "it as .xlsx without a password.",
        ) from error
    return [sheet for sheet in sheets if any(map(any, sheet.read_rows()))]


def _check_unpacked_size(path: File) -> None:
    """Raise TableError if the archive's directory shows that it unpacks too far.

    If the directory understates the sizes, the limits of the reader process stop the reading.
    """
    with path.open("rb") as file:
        if not is_zipfile(file):
            return
        with ZipFile(file) as archive:
            size = sum(part.file_size for part in archive.infolist())
    if size > MAX_UNPACKED_BYTES:
        raise TableError(
            "too_complex",
            f"{path.name} unpacks to over {MAX_UNPACKED_BYTES // 10**6} MB. "
            "Save its table alone as CSV.",
        )


def _sheet(source: CalamineSheet, markup: Markup | None, *, is_hidden: bool) -> Sheet:
    rows = _read_rows(source)
    notes = [] if markup else [NO_MARKUP]
    markup = markup or Markup()
    for row, column in markup.error_cells:
        _put(rows, row, column, "#N/A")
    merged = [
        (top, bottom, column)
        for (top, column), (bottom, _) in source.merged_cell_ranges or markup.merged_ranges
        if bottom > top
    ]
    if names := _fill_down(rows, merged):
        notes.append(f"Merged cells count for each of their rows: {list_some(names)}.")
    if markup.has_comments:
        notes.append("Comments on cells are not imported.")
    problems = {
        row + 1: HIDDEN_ROW for span in markup.hidden_rows for row in _within(span, len(rows))
    }
    width = max((row.count(SEPARATOR) + 1 for row in rows), default=0)
    columns = {column for span in markup.hidden_columns for column in _within(span, width)}

    comments = [(row + 1, column, text) for (row, column), text in markup.comments]

    def read_rows() -> Iterator[list[str]]:
        return (_cells(row, width) for row in rows)

    return Sheet(source.name, read_rows, is_hidden, problems, columns, notes, comments)


def _read_rows(source: CalamineSheet) -> list[str]:
    """Return a sheet's rows, each with its cells joined into one string to save memory."""
    if source.start is None:
        return []
    # calamine leaves out the empty columns at the left.
    left = SEPARATOR * source.start[1]
    return [left + SEPARATOR.join(map(_as_text, row)) for row in source.iter_rows()]


def _cells(row: str, width: int) -> list[str]:
    cells = row.split(SEPARATOR)
    return cells + [""] * (width - len(cells))


def _fill_down(rows: list[str], merged: list[tuple[int, int, int]]) -> list[str]:
    """Copy the value of each merged cell to the non-empty rows that the cell spans.

    Returns the names of the merged ranges, such as "A2:A5".
    """
    names = []
    for top, bottom, column in merged:
        if top < len(rows) and (text := _cells(rows[top], column + 1)[column]):
            for row in _within(range(top + 1, bottom + 1), len(rows)):
                if rows[row].strip(SEPARATOR):
                    _put(rows, row, column, text)
            names.append(f"{column_letters(column)}{top + 1}:{column_letters(column)}{bottom + 1}")
    return names


def _within(indexes: range, length: int) -> range:
    return range(indexes.start, min(indexes.stop, length))


def _put(rows: list[str], row: int, column: int, text: str) -> None:
    rows.extend([""] * (row + 1 - len(rows)))
    cells = _cells(rows[row], column + 1)
    cells[column] = text
    rows[row] = SEPARATOR.join(cells)


def _as_text(value: Any) -> str:
    if isinstance(value, str):
        return value.replace(SEPARATOR, "\ufffd")
    if isinstance(value, datetime) and value.time() == time():
        value = value.date()
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, int | float) and abs(value) >= MAX_EXACT_NUMBER:
        return f"{value:.14E}"
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    return str(value)
