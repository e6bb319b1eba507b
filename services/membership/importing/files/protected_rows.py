"""Removes people with a protected identity (for example, under threat) from an uploaded file.

A register shows the protection either in a column of its own, or with a phrase in any cell. In this
sheet, the rows of Bo and Cia are removed:

    Name    Address               Protected
    Ada     Storgatan 1           no
    Bo      Nygatan 2             x
    Cia     Protected identity

The cleaned copy replaces the upload, so their rows cannot reappear if the file is read again with
other import settings. This module finds the header itself, even if the uploader has named its row.
"""

import gzip
import re
from base64 import b64decode, b64encode
from collections import Counter
from collections.abc import Iterator
from io import BytesIO
from itertools import islice
from typing import Any

import orjson

from services.membership.importing.spreadsheets.cells import clean
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.header_rows import (
    MIN_KNOWN_COLUMNS,
    Header,
    find_header,
)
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

    If no row has enough known column names, the header is only a guess. Below "Who;Where", the row
    "Sara;Protected" is a person. Below the title "Members;Lund", the row "Who;Protected" is the
    real header. The two cannot be told apart, so both files are refused.
    """
    header = find_header(sheet, is_header, None)
    columns = _find_protection_columns(sheet, header)
    yield from _marked_rows_above(sheet, header, columns)
    may_have_missed_header = _is_guess(header) and not columns
    usual_width = _usual_width(sheet, header) if columns else len(header.texts)
    for number, cells in islice(enumerate(sheet.read_rows(), start=1), header.row, None):
        texts = [clean(cell).lower() for cell in cells]
        if may_have_missed_header and _looks_like_protection_header(texts):
            raise TableError("protected", UNCLEAR.format(row=number))
        extra_cells = len(texts) - usual_width
        is_marked = _has_mark(texts, columns) or _has_shifted_mark(texts, columns, extra_cells)
        if is_marked or PROTECTION_PHRASE.search(";".join(texts)):
            yield number


def _marked_rows_above(sheet: Sheet, header: Header, columns: set[int]) -> Iterator[int]:
    """Yield the protected people above the header, where sorting a whole sheet can put them.

    Only a yes counts as a mark here, because titles and notes are above the header too.
    """
    for number, cells in enumerate(islice(sheet.read_rows(), header.row), start=1):
        marks = {clean(cells[column]).lower() for column in columns if column < len(cells)}
        if not marks.isdisjoint(YES_WORDS):
            yield number


def _find_protection_columns(sheet: Sheet, header: Header) -> set[int]:
    """Return the positions of columns such as "Protected", named in the header or above it."""
    columns = set[int]()
    for number, cells in enumerate(islice(sheet.read_rows(), header.row), start=1):
        texts = [clean(cell).lower() for cell in cells]
        if _is_title(texts):
            continue
        # "Protected identity" names a column in a sure header. Elsewhere, it may mark a person.
        is_sure_header = number == header.row and not _is_guess(header)
        if not is_sure_header and PROTECTION_PHRASE.search(";".join(texts)):
            raise TableError("protected", UNCLEAR.format(row=number))
        columns |= {column for column, text in enumerate(texts) if PROTECTION_HEADER.search(text)}
    return columns


def _is_guess(header: Header) -> bool:
    return header.known_columns < MIN_KNOWN_COLUMNS


def _is_title(texts: list[str]) -> bool:
    return sum(map(bool, texts)) <= 1


def _looks_like_protection_header(texts: list[str]) -> bool:
    """Return whether the row has several cells and no digits, and mentions protection."""
    line = ";".join(texts)
    if _is_title(texts) or re.search(r"\d", line):
        return False
    return PROTECTION_HEADER.search(line) is not None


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


def _usual_width(sheet: Sheet, header: Header) -> int:
    """Return the usual number of cells in a data row, which may end with a delimiter."""
    widths = Counter(map(len, islice(sheet.read_rows(), header.row, None)))
    commonest_width = max(widths, key=lambda width: widths[width], default=0)
    return max(len(header.texts), commonest_width)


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
