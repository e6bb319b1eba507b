"""Reads CSV files in any delimiter and encoding that Excel produces."""

import csv
import re
from collections.abc import Iterable, Iterator
from itertools import islice

from infra.tables.cells import clean
from infra.tables.encodings import detect_encoding, usual_name
from infra.tables.errors import TableError
from infra.tables.sheets import (
    MAX_HEADER_ROW,
    SPREADSHEET_SIZE,
    File,
    IsHeader,
    Sheet,
    Size,
    open_text,
)

DELIMITERS = ",;\t"
DELIMITER_LINE = re.compile(r'\ufeff?"?sep=(.)"?[,;\s]*', re.IGNORECASE)
MAX_CELL_CHARACTERS = 1 << 20
SAMPLE_CHARACTERS = 2000
"""How much of each of the first lines is used to choose the delimiter."""


def read_csv(
    path: File, encoding: str | None, is_header: IsHeader, max_size: Size = SPREADSHEET_SIZE
) -> Sheet:
    """Validate a CSV file and return it as a sheet.

    A syntax or encoding error, or a table over `max_size`, raises TableError before any row is
    imported.
    """
    csv.field_size_limit(MAX_CELL_CHARACTERS)
    encoding = encoding or detect_encoding(path)

    def read_rows() -> Iterator[list[str]]:
        with open_text(path, encoding) as file:
            # Excel hides the `sep=` line, so skip it to keep the row numbers the same as in Excel.
            lines = islice(_limit_lines(path, file), 1 if declared else 0, None)
            yield from csv.reader(lines, delimiter=delimiter, strict=True)

    try:
        with open_text(path, encoding) as file:
            start = [line[:SAMPLE_CHARACTERS] for line in islice(file, MAX_HEADER_ROW)]
        if start and re.match(r"\s*<[?!a-zA-Z]", start[0]):
            raise TableError(
                "not_a_table",
                f"{path.name} is HTML or XML. Open it in a spreadsheet, and save it as .xlsx.",
            )
        declared = DELIMITER_LINE.fullmatch(start[0]) if start else None
        delimiter = declared[1] if declared else _choose_delimiter(start, is_header)
        problems = _check_quotes(path, _limit_rows(path, read_rows(), max_size), delimiter)
        return Sheet("", read_rows, problems=problems, encoding=usual_name(encoding))
    except LookupError as error:
        raise TableError("encoding", f"There is no encoding {encoding}. Try cp1252.") from error
    except UnicodeError as error:
        raise TableError(
            "encoding", f"{path.name} is not in {encoding}. Save it as .xlsx."
        ) from error


def _limit_lines(path: File, lines: Iterable[str]) -> Iterator[str]:
    """Yield the lines, and raise TableError as soon as they are too many or one is too long."""
    for number, line in enumerate(lines, start=1):
        # Excel can save a sheet's unused rows as empty lines, after a `sep=` line.
        if number > SPREADSHEET_SIZE.rows + 1:
            problem = f"has over {SPREADSHEET_SIZE.rows:,} lines. Remove empty ones, or split it."
            raise TableError("too_complex", f"{path.name} {problem}")
        if len(line) > MAX_CELL_CHARACTERS:
            problem = f"has over {MAX_CELL_CHARACTERS:,} characters in line {number}. Shorten it."
            raise TableError("too_complex", f"{path.name} {problem}")
        yield line


def _limit_rows(path: File, rows: Iterable[list[str]], max_size: Size) -> Iterator[list[str]]:
    """Yield the rows, and raise TableError as soon as the table is larger than `max_size`."""
    filled_count = 0
    for number, cells in enumerate(rows, start=1):
        if len(cells) > max_size.columns:
            problem = f"has over {max_size.columns:,} columns in row {number}. Remove some."
            raise TableError("too_complex", f"{path.name} {problem}")
        filled_count += any(cells)
        if filled_count > max_size.rows + 1:  # One of them is the header.
            problem = f"has over {max_size.rows:,} rows. Split it."
            raise TableError("too_complex", f"{path.name} {problem}")
        yield cells


def _choose_delimiter(lines: list[str], is_header: IsHeader) -> str:
    """Return the delimiter that produces the most known column headers.

    Ties go to the delimiter that occurs most often. A comma before a space is punctuation, as in
    "High Road 4, 6, 8", unless the file begins with such a line of names without digits.
    """
    has_spaced_header = bool(lines and re.fullmatch(r"\D+, \D+", lines[0]))
    text = "".join(lines) if has_spaced_header else "".join(lines).replace(", ", "")

    def rank(delimiter: str) -> tuple[int, int, bool]:
        rows = [line.split(delimiter) for line in lines]
        known = (sum(is_header(clean(cell).strip('"')) for cell in row) for row in rows)
        # If none of them counts, a comma is the worst choice, since it would split the text.
        is_harmless = delimiter not in text and delimiter != ","
        return max(known, default=0), text.count(delimiter), is_harmless

    return max(DELIMITERS, key=rank)


def _check_quotes(path: File, rows: Iterator[list[str]], delimiter: str) -> dict[int, str]:
    """Find rows where a stray quotation mark has merged several lines.

    Returns a dict that maps row numbers to error messages.
    """
    problems = {}
    number = 0
    try:
        for number, cells in enumerate(rows, start=1):
            for cell in cells:
                has_lines = "\n" in cell or "\r" in cell
                if has_lines and cell.count(delimiter) >= max(len(cells) - 1, 2):
                    problems[number] = (
                        f"A quotation mark joins {len(cell.splitlines())} lines into one row. "
                        "Remove it."
                    )
    except csv.Error as error:
        raise TableError(
            "quotation_mark",
            f"{path.name} has a stray or unclosed quotation mark in row {number + 1}. Remove it. "
            "Nothing was imported.",
        ) from error
    return problems
