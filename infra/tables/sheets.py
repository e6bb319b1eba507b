"""A file to read a table from, and the sheets of cells that it holds."""

import io
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from string import ascii_uppercase
from typing import IO, Literal, NamedTuple

IsHeader = Callable[[str], bool]
"""A predicate that tests whether a cell's text is a known column header."""

MAX_HEADER_ROW = 100


class Size(NamedTuple):
    """The size of a table. Its header and its empty rows do not count as `rows`."""

    rows: int
    columns: int


SPREADSHEET_SIZE = Size(rows=1_048_576, columns=16_384)
"""The most that a sheet holds in Excel."""


@dataclass(frozen=True)
class MemoryFile:
    """An upload, kept in memory because a temporary file could leave personal data on disk."""

    name: str
    content: bytes

    def open(self, _mode: Literal["rb"]) -> IO[bytes]:
        return io.BytesIO(self.content)


File = Path | MemoryFile


def open_text(file: File, encoding: str) -> IO[str]:
    """Open the file with its line ends unchanged. Raises LookupError for an unknown encoding."""
    # The lookup comes first, so that its error leaves no file open.
    "".encode(encoding)
    return io.TextIOWrapper(file.open("rb"), encoding, newline="")


@dataclass(frozen=True)
class Sheet:
    """One sheet of a workbook, or a CSV file as an unnamed sheet.

    Rows are numbered from 1 and columns from 0.
    """

    name: str
    read_rows: Callable[[], Iterator[list[str]]]
    is_hidden: bool = False
    problems: dict[int, str] = field(default_factory=dict)
    """Error messages for rows that cannot be imported, by row number."""
    hidden_columns: set[int] = field(default_factory=set)
    notes: list[str] = field(default_factory=list)
    comments: list[tuple[int, int, str]] = field(default_factory=list)
    """The row number, column and text of each comment on a cell."""
    encoding: str = ""
    """The encoding in which a CSV file is read."""


def column_letters(index: int) -> str:
    """Convert a zero-based column index to letters: 0 is A, and 26 is AA."""
    before, last = divmod(index, len(ascii_uppercase))
    return (column_letters(before - 1) if before else "") + ascii_uppercase[last]
