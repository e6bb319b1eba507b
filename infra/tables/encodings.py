"""Detects a text file's encoding, and picks words by which a person can check it.

The detection can be wrong if a file that is not Unicode has only one or two accented letters.
"""

import codecs
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Literal, get_args

import chardet

from infra.tables.cells import clean
from infra.tables.errors import TableError
from infra.tables.sheets import File, Sheet

OldEncoding = Literal["cp1252", "mac_roman", "cp850"]
"""The encodings besides Unicode in which Excel saves CSV: for Windows, Macintosh and MS-DOS."""
Encoding = Literal["utf-8-sig", OldEncoding]
"""The encodings that a request can choose."""

OLD_ENCODINGS: tuple[OldEncoding, ...] = get_args(OldEncoding)
CANDIDATES = ("ascii", "utf-8", "utf-8-sig", "utf-16", *OLD_ENCODINGS)

MAX_WORDS = 5
SAMPLE_ROWS = 1000
"""After this many rows, only a word with a new letter is worth the time that it takes to find."""
ACCENTED_WORD = re.compile(r"[a-zA-Z0-9]{0,15}[^\0-\x7f](?:[a-zA-Z0-9]|[^\0-\x7f]){0,15}")


@dataclass(frozen=True)
class Reading:
    """A few of a file's accented words in one encoding. The file is read in one that `is_used`."""

    encoding: OldEncoding
    words: list[str]
    is_used: bool


def detect_encoding(path: File) -> str:
    """Return the file's encoding. Raises TableError if it is not text."""
    with path.open("rb") as file:
        content = file.read()
    encoding = chardet.detect(
        content,
        max_bytes=len(content) + 1,  # By default, chardet looks only at the beginning.
        include_encodings=CANDIDATES,
        compat_names=False,
    )["encoding"]
    if encoding is None:
        raise TableError(
            "not_a_table", f"{path.name} is not a table. Save it as CSV, .xlsx or .ods."
        )
    return encoding


def usual_name(encoding: str) -> str:
    """Turn "windows-1252" into "cp1252". Raises LookupError for an unknown encoding."""
    name = codecs.lookup(encoding).name
    return next((old for old in OLD_ENCODINGS if codecs.lookup(old).name == name), name)


def readings_of(sheet: Sheet) -> list[Reading]:
    """Return the same words in each old encoding that can decode the whole sheet.

    The list is empty if there is nothing to check, as for Unicode and workbooks.
    """
    if sheet.encoding not in OLD_ENCODINGS:
        return []
    words = [word.encode(sheet.encoding) for word in _telling_words(sheet)]
    readings = []
    for encoding in OLD_ENCODINGS if words else ():
        with suppress(UnicodeError):
            texts = [clean(word.decode(encoding)) for word in words]
            readings.append(Reading(encoding, texts[:MAX_WORDS], encoding == sheet.encoding))
    return readings


def _telling_words(sheet: Sheet) -> list[str]:
    """Return words that together have all the sheet's accented letters, and then a few more."""
    letters = set(map(chr, range(128)))
    telling: list[str] = []
    others: list[str] = []
    for number, cells in enumerate(sheet.read_rows()):
        line = " ".join(cells)
        if number > SAMPLE_ROWS and letters.issuperset(line):
            continue
        for word in ACCENTED_WORD.findall(line):
            if not letters.issuperset(word):
                telling.append(word)
                letters.update(word)
            elif len(others) < MAX_WORDS and word not in telling + others:
                others.append(word)
    return telling + others


def in_other_encoding(sheet: Sheet, encoding: str) -> Sheet | None:
    """Return the sheet as `encoding` would have read its file, or None if that is impossible."""
    used = sheet.encoding
    if used not in OLD_ENCODINGS or encoding not in OLD_ENCODINGS:
        return None

    def read_rows() -> Iterator[list[str]]:
        for cells in sheet.read_rows():
            yield [cell.encode(used).decode(encoding) for cell in cells]

    try:
        for _ in read_rows():
            pass
    except UnicodeError:
        return None
    return replace(sheet, read_rows=read_rows, encoding=encoding)
