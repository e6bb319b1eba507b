"""The cells of a CSV file, or of one sheet of a workbook."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from string import ascii_uppercase

IsHeader = Callable[[str], bool]
"""Whether a cell is the name of a known column."""

MAX_HEADER_ROW = 100


@dataclass(frozen=True)
class Sheet:
    """Rows count from 1 and columns from 0. A CSV file is one sheet without a name."""

    name: str
    read_rows: Callable[[], Iterator[list[str]]]
    is_hidden: bool = False
    problems: dict[int, str] = field(default_factory=dict)
    """Why a row cannot be imported, by its number."""
    hidden_columns: set[int] = field(default_factory=set)
    notes: list[str] = field(default_factory=list)


def column_letters(index: int) -> str:
    """0 is A, and 26 is AA."""
    before, last = divmod(index, len(ascii_uppercase))
    return (column_letters(before - 1) if before else "") + ascii_uppercase[last]
