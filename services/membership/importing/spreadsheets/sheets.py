"""The cells of a CSV file, or of one sheet of a workbook."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from string import ascii_uppercase

IsHeader = Callable[[str], bool]
"""A predicate that tests whether a cell's text is a known column header."""

MAX_HEADER_ROW = 100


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


def column_letters(index: int) -> str:
    """Convert a zero-based column index to letters: 0 is A, and 26 is AA."""
    before, last = divmod(index, len(ascii_uppercase))
    return (column_letters(before - 1) if before else "") + ascii_uppercase[last]
