"""Reads an uploaded table, in the process that `infra/tables/reader_process.py` starts.

Its one message has the fields of `TableResponse`. The page gives the columns their meaning.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import asdict, replace
from itertools import islice
from typing import Any, TypedDict

from infra.tables.cells import clean, plain_number
from infra.tables.encodings import readings_of
from infra.tables.errors import TableError
from infra.tables.header_rows import MIN_KNOWN_COLUMNS, Header, find_header
from infra.tables.lists import name_rows
from infra.tables.notes import sheet_notes
from infra.tables.reader_process import serve
from infra.tables.sheets import IsHeader, MemoryFile, Sheet
from infra.tables.tables import HAS_FEWER_CELLS, Layout, Table, read_sheets

MAX_CELLS = 400_000
MAX_CHARACTERS = 8_000_000
"""These two bound the service's time and memory for one response."""

SAMPLE_ROWS = 5
TOO_MANY_CELLS = f"The table has more than {MAX_CELLS:,} cells, or very long texts. Split it."


class Task(TypedDict):
    """See `TableRequest`."""

    headers: list[str]
    prefixes: list[str]
    sheet: str | None
    encoding: str | None


def read_table(task: Task, content: bytes) -> dict[str, Any]:
    file = MemoryFile("The file", content)
    known = set(map(_normalise, task["headers"]))

    def is_header(text: str) -> bool:
        return _normalise(text) in known

    outline: dict[str, Any] = {}
    try:
        sheets = read_sheets(file, is_header, Layout(encoding=task["encoding"]))
        outline["sheets"] = [sheet.name for sheet in sheets if sheet.name]
        sheet = _choose_sheet(sheets, is_header, task["sheet"])
        outline["sheet"] = sheet.name or None
        outline["readings"] = list(map(asdict, readings_of(sheet)))
        header = _find_header(sheet, is_header)
        wanted = _with_wanted_rows(sheet, header.row, tuple(task["prefixes"]))
        last_row = sum(1 for _ in wanted.read_rows())
        table = Table(file, wanted, header.row, header.texts, last_row, sheet_notes(sheet, sheets))
        return outline | _describe(table)
    except TableError as error:
        return outline | {"problem": {"kind": error.kind, "detail": error.message}}


def _normalise(header: str) -> str:
    return re.sub(r"[\s_.-]", "", header.lower())


def _choose_sheet(sheets: list[Sheet], is_header: IsHeader, name: str | None) -> Sheet:
    """Return the named sheet, or else the first visible one with the most known headers.

    The election authority's workbook has several summaries besides the results.
    """
    if not sheets:
        raise TableError("empty", "The file is empty.")
    if name is None:
        candidates = [sheet for sheet in sheets if not sheet.is_hidden]
    else:
        candidates = [sheet for sheet in sheets if clean(sheet.name) == clean(name)]
    if not candidates:
        raise TableError("sheet", "Choose one of the file's sheets.")
    return max(candidates, key=lambda sheet: find_header(sheet, is_header, None).known_columns)


def _find_header(sheet: Sheet, is_header: IsHeader) -> Header:
    """Return the header. A plain list of addresses has none, which is row 0 with empty names."""
    header = find_header(sheet, is_header, None)
    cells = list(filter(None, header.texts))
    if header.known_columns >= MIN_KNOWN_COLUMNS:
        return header
    # A known name such as "Hus" can also be a value in a row of data.
    if header.known_columns and not any(map(str.isdigit, cells)):
        return header
    # Several words without any digit cannot be an address, so they are names that we do not know.
    if len(cells) > 1 and all(re.fullmatch(r"\D*[^\W\d]\D*", cell) for cell in cells):
        return header
    return Header(0, [""] * max(map(len, sheet.read_rows()), default=0), 0)


def _with_wanted_rows(sheet: Sheet, header_row: int, prefixes: tuple[str, ...]) -> Sheet:
    """Blank the rows that have no cell with one of the prefixes. The others keep their numbers."""
    if not prefixes:
        return sheet
    rows = enumerate(sheet.read_rows(), start=1)
    kept = dict(islice(rows, header_row))
    sample: dict[int, list[str]] = {}
    for number, cells in rows:
        # A cell can have spaces or marks before its text. Cleaning every cell would be slow.
        line = "\t".join(cells)
        is_possible = any(prefix in line for prefix in prefixes)
        if is_possible and any(clean(cell).startswith(prefixes) for cell in cells):
            kept[number] = cells
        elif len(sample) < SAMPLE_ROWS:
            sample[number] = cells
    if len(kept) == header_row:
        kept |= sample

    def read_rows() -> Iterator[list[str]]:
        return (kept.get(number, []) for number in range(1, max(kept, default=0) + 1))

    return replace(sheet, read_rows=read_rows)


def _describe(table: Table) -> dict[str, Any]:
    """Return the columns, the rows, and notes that name whatever is left out."""
    positions = [index for index, name in enumerate(table.columns) if name or not table.header_row]
    rows: list[list[str]] = []
    left_out: dict[str, list[int]] = defaultdict(list)
    characters = 0
    for row in table.records():
        # In a typed list, a line ends with its last value.
        if row.problem and row.problem != HAS_FEWER_CELLS:
            left_out[row.problem].append(row.number)
            continue
        texts = row.texts + [""] * (len(table.columns) - len(row.texts))
        rows.append([plain_number(texts[index]) for index in positions])
        characters += sum(map(len, rows[-1]))
        if len(rows) * len(positions) > MAX_CELLS or characters > MAX_CHARACTERS:
            raise TableError("too_complex", TOO_MANY_CELLS)
    if not rows and not left_out:
        raise TableError("empty", "The file has no rows.")
    notes = table.notes if table.header_row else _notes_without_header(table)
    notes = notes + [
        f"Not imported: {name_rows(numbers)}. {why}" for why, numbers in left_out.items()
    ]
    return {"columns": [table.columns[index] for index in positions], "rows": rows, "notes": notes}


def _notes_without_header(table: Table) -> list[str]:
    """Name the columns by number, so that no note calls them left out for lack of a name."""
    numbers = [str(number) for number in range(1, len(table.columns) + 1)]
    return replace(table, columns=numbers).notes


if __name__ == "__main__":
    serve(lambda task, content: [read_table(task, content)])
