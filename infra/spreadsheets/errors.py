"""The error for a file that cannot be read as a table."""

from typing import Literal

ProblemKind = Literal[
    "not_a_table",
    "damaged",
    "empty",
    "encoding",
    "quotation_mark",
    "sheet",
    "header",
    "columns",
    "too_complex",
]


class TableError(Exception):
    """A file cannot be read as a table. `kind` lets a page show the message in its own language."""

    def __init__(self, kind: ProblemKind, message: str) -> None:
        super().__init__(message)
        self.kind = kind
        self.message = message
