"""Removes people with a protected identity (for example, under threat) from an uploaded file.

The cleaned copy replaces the upload, so their rows cannot reappear if the file is read again with
other import settings.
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
from services.membership.importing.spreadsheets.sheets import IsHeader, Sheet
from services.membership.importing.spreadsheets.tables import MIN_KNOWN_COLUMNS, find_header

MARKING_HEADER = re.compile(r"skydda[dt]|sekretess(mark|\b)|protected", re.IGNORECASE)
NOT_MARKED = ("", "-", "0", "n", "nej", "no", "falskt", "false")
MARKED = ("x", "1", "j", "ja", "y", "yes", "sant", "true")
MARKING_TEXT = re.compile(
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
    marked = [set(_marked_rows(sheet, is_header)) for sheet in sheets]
    if not any(marked):
        return None
    return orjson.dumps({"encoding": encoding, "sheets": list(map(_pack, sheets, marked))}).decode()


def read_copy(content: bytes | str, encoding: str | None) -> list[Sheet]:
    copy = orjson.loads(content)
    if encoding not in (None, copy["encoding"]):
        text = "The file had protected rows, so only its text was kept. Upload it again as .xlsx."
        raise TableError("encoding", text)
    return list(map(_unpack, copy["sheets"]))


def _marked_rows(sheet: Sheet, is_header: IsHeader) -> Iterator[int]:
    header = find_header(sheet, is_header, None)
    marking = set[int]()
    is_guess = header.known_columns < MIN_KNOWN_COLUMNS
    usual_width = cache(lambda: max(len(header.texts), _commonest_width(sheet, header.row)))
    for number, cells in enumerate(sheet.read_rows(), start=1):
        texts = [clean(cell).lower() for cell in cells]
        line = ";".join(texts)
        # A guessed header row may be too high up, so rows without digits may be headers too.
        if number <= header.row or (is_guess and not marking and not re.search(r"\d", line)):
            # A title is alone in its row, and is no header.
            if sum(map(bool, texts)) > 1:
                if MARKING_TEXT.search(line) and (is_guess or number < header.row):
                    raise TableError("protected", UNCLEAR.format(row=number))
                marking |= {n for n, text in enumerate(texts) if MARKING_HEADER.search(text)}
        elif MARKING_TEXT.search(line) or any(
            texts[n] not in NOT_MARKED for n in marking if n < len(texts)
        ):
            yield number
        elif marking and (shift := len(texts) - usual_width()) > 0:
            # A delimiter inside a value, as in "Gatan 1; lgh 2", moves the mark to the right.
            nearby = (text for n in marking for text in texts[n : n + shift + 1])
            if any(text in MARKED for text in nearby):
                yield number


def _commonest_width(sheet: Sheet, header_row: int) -> int:
    """Return the usual number of cells in a data row, which may end with a delimiter."""
    widths = Counter(map(len, islice(sheet.read_rows(), header_row, None)))
    return widths.most_common(1)[0][0]


def _pack(sheet: Sheet, marked: set[int]) -> dict[str, Any]:
    rows = BytesIO()
    with gzip.open(rows, "wb", compresslevel=1) as file:
        for number, cells in enumerate(sheet.read_rows(), start=1):
            file.write(orjson.dumps(PLACEHOLDER if number in marked else cells) + b"\n")
    return {
        "name": sheet.name,
        "rows": b64encode(rows.getvalue()).decode(),
        "is_hidden": sheet.is_hidden,
        "problems": list((sheet.problems | dict.fromkeys(marked, DROPPED)).items()),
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
