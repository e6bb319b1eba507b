"""Removes people with a protected identity (for example, under threat) from an uploaded file.

A register shows the protection either in a column of its own, or with a phrase in any cell. In this
sheet, the rows of Bo and Cia are removed:

    Name    Address               Protected
    Ada     Storgatan 1           no
    Bo      Nygatan 2             x
    Cia     Protected identity

The cleaned copy replaces the upload, so their rows cannot reappear if the file is read again with
other import settings. The header row is always found automatically here, whatever row is chosen.
"""

import gzip
import re
from base64 import b64decode, b64encode
from collections import Counter
from collections.abc import Iterator
from functools import cache
from io import BytesIO
from itertools import islice
from typing import Any

import orjson

from services.membership.importing.spreadsheets.cells import clean
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.header_rows import MIN_KNOWN_COLUMNS, find_header
from services.membership.importing.spreadsheets.sheets import IsHeader, Sheet

PROTECTION_HEADER = re.compile(r"skydda[dt]|sekretess(mark|\b)|protected", re.IGNORECASE)
NO_WORDS = ("", "-", "0", "n", "nej", "no", "falskt", "false")
YES_WORDS = ("x", "1", "j", "ja", "y", "yes", "sant", "true")
PROTECTION_PHRASE = re.compile(
    r"skyddade? (identitet|personuppgift|folkbokföring|adress)|sekretessmark|protected identity"
)
"""Texts that some member registers write in place of the address of a protected identity."""

DROPPED = (
    "The person has protected personal details, so the row was dropped. Their branch keeps the "
    "details outside Samtal. If the person is registered, pseudonymise them on their page."
)

UNCLEAR = (
    "Row {row} mentions protected personal details, and could be a person or the header. Remove "
    "protected people and any column that marks them, and upload the file again."
)

PLACEHOLDER = ["-"]
"""Replaces the row of a person with a protected identity, so the import can report the removal."""


def screened_copy(sheets: list[Sheet], is_header: IsHeader, encoding: str | None) -> str | None:
    """Return the sheets as JSON without protected people's rows, or None if they have none."""
    protected = [set(_protected_rows(sheet, is_header)) for sheet in sheets]
    if not any(protected):
        return None
    return orjson.dumps(
        {"encoding": encoding, "sheets": list(map(_pack, sheets, protected))}
    ).decode()


def read_copy(content: bytes | str, encoding: str | None) -> list[Sheet]:
    """Return the sheets in a `screened_copy`.

    The copy has decoded text and not the file's bytes, so it cannot be read in another encoding.
    """
    copy = orjson.loads(content)
    if encoding not in (None, copy["encoding"]):
        text = "The file had protected rows, so only its text was kept. Upload it again as .xlsx."
        raise TableError("encoding", text)
    return list(map(_unpack, copy["sheets"]))


def _protected_rows(sheet: Sheet, is_header: IsHeader) -> Iterator[int]:
    """Yield the numbers of the rows to remove. Raises TableError if one of them may be a header.

    Each row is either a possible header, which is searched for columns such as "Protected", or a
    person, who is removed if they have a mark in such a column or a phrase in any cell.

    If no row has enough known column names, the header is only a guess. Row 1 may be "Members;Lund"
    and be taken for the header, although row 2 is "Who;Protected". So until a protection column has
    been found, every row without digits counts as a possible header.
    """
    header = find_header(sheet, is_header, None)
    is_header_guessed = header.known_columns < MIN_KNOWN_COLUMNS
    protection_columns = set[int]()
    # Finding the usual width takes a pass over the sheet, so do it only if needed, and only once.
    usual_width = cache(lambda: max(len(header.texts), _commonest_width(sheet, header.row)))
    for number, cells in enumerate(sheet.read_rows(), start=1):
        texts = [clean(cell).lower() for cell in cells]
        line = ";".join(texts)
        is_still_searching = is_header_guessed and not protection_columns
        may_be_header = number <= header.row or (is_still_searching and not re.search(r"\d", line))
        if may_be_header:
            is_sure_header = number == header.row and not is_header_guessed
            protection_columns |= _find_protection_columns(number, texts, is_sure=is_sure_header)
        elif PROTECTION_PHRASE.search(line) or _has_mark(texts, protection_columns):
            yield number
        elif protection_columns:
            extra_cells = len(texts) - usual_width()
            if _has_shifted_mark(texts, protection_columns, extra_cells):
                yield number


def _find_protection_columns(number: int, texts: list[str], *, is_sure: bool) -> set[int]:
    """Return the positions of the cells that mention protection, in a row that may be a header."""
    is_title = sum(map(bool, texts)) <= 1
    if is_title:
        return set()
    # "Protected identity" names a column in a sure header. In any other row, it may mark a person.
    if not is_sure and PROTECTION_PHRASE.search(";".join(texts)):
        raise TableError("protected", UNCLEAR.format(row=number))
    return {column for column, text in enumerate(texts) if PROTECTION_HEADER.search(text)}


def _has_mark(texts: list[str], columns: set[int]) -> bool:
    """Return whether one of these columns has anything but a no, such as "x" or a date."""
    return any(texts[column] not in NO_WORDS for column in columns if column < len(texts))


def _has_shifted_mark(texts: list[str], columns: set[int], extra_cells: int) -> bool:
    """Return whether a row with too many cells has a yes just right of one of these columns.

    A delimiter inside a value, as in "Gatan 1; lgh 2", moves the following cells to the right.
    """
    if extra_cells <= 0:
        return False
    nearby = (text for column in columns for text in texts[column : column + extra_cells + 1])
    return any(text in YES_WORDS for text in nearby)


def _commonest_width(sheet: Sheet, header_row: int) -> int:
    """Return the usual number of cells in a data row, which may end with a delimiter."""
    widths = Counter(map(len, islice(sheet.read_rows(), header_row, None)))
    return widths.most_common(1)[0][0]


def _pack(sheet: Sheet, protected: set[int]) -> dict[str, Any]:
    rows = BytesIO()
    with gzip.open(rows, "wb", compresslevel=1) as file:
        for number, cells in enumerate(sheet.read_rows(), start=1):
            file.write(orjson.dumps(PLACEHOLDER if number in protected else cells) + b"\n")
    return {
        "name": sheet.name,
        "rows": b64encode(rows.getvalue()).decode(),
        "is_hidden": sheet.is_hidden,
        "problems": list((sheet.problems | dict.fromkeys(protected, DROPPED)).items()),
        "hidden_columns": list(sheet.hidden_columns),
        "notes": sheet.notes,
    }


def _unpack(packed: dict[str, Any]) -> Sheet:
    def read_rows() -> Iterator[list[str]]:
        with gzip.open(BytesIO(b64decode(packed["rows"]))) as file:
            yield from map(orjson.loads, file)

    problems = dict(packed["problems"])
    hidden = set(packed["hidden_columns"])
    return Sheet(packed["name"], read_rows, packed["is_hidden"], problems, hidden, packed["notes"])
