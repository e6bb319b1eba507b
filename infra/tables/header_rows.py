"""Finds the row that has a sheet's column names, which may be below a title or other notes.

`is_header` tells whether a cell's text is a known column name, such as "E-mail".
"""

import re
from collections.abc import Iterable
from itertools import islice
from typing import NamedTuple

from infra.tables.cells import clean
from infra.tables.errors import TableError
from infra.tables.sheets import MAX_HEADER_ROW, File, IsHeader, Sheet

MIN_KNOWN_COLUMNS = 2
"""How many known column names a row needs to be recognised as the header.

One is not enough, because a title or data cell can contain a word such as "medlem".
"""
PERSONAL_VALUE = re.compile(r"@|[0-9]{6}")
"""Finds an e-mail address or a long number, which shows that a row has data and is no header."""


class Header(NamedTuple):
    row: int
    texts: list[str]
    known_columns: int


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


def check_no_records_above(path: File, sheet: Sheet, header: Header) -> None:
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
