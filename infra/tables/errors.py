"""The error for a file that cannot be read as a table."""

from typing import Literal

ProblemKind = Literal[
    "not_a_table",
    "bank_file",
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
    """A file cannot be read as a table. `kind` names the cause, for translated messages."""

    def __init__(self, kind: ProblemKind, message: str) -> None:
        super().__init__(message)
        self.kind = kind
        self.message = message
