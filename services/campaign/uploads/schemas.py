"""The requests and responses of the routes that read an uploaded table."""

from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length, Regexp

from infra.core.ids import new_id
from infra.domain.file_parts import FilePartRequest
from infra.tables.encodings import Encoding, Reading
from infra.tables.errors import ProblemKind
from infra.validation.fields import NewId, StrictInt, Text, UnitCode

FileKey = Annotated[
    str,
    Text(44, 44),
    Regexp(r"^[A-Za-z0-9_-]{43}=$", error="Send 32 random bytes in URL-safe Base64."),
]


@dataclass(frozen=True, kw_only=True)
class UploadRequest:
    """A file of at most 30 MB that is about to be uploaded. `size` is in bytes."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    size: Annotated[int, StrictInt(1)]


@dataclass(frozen=True, kw_only=True)
class UploadResponse:
    id: UUID
    part_bytes: int


@dataclass(frozen=True, kw_only=True)
class UploadPartRequest(FilePartRequest):
    """One part of the file in Base64: `part_bytes` bytes from `offset`, or fewer at the end."""

    key: FileKey
    """The key that encrypts the file. The caller makes it, and the service does not store it."""


@dataclass(frozen=True, kw_only=True)
class TableRequest:
    """How to read an uploaded file. The sheet and the encoding are detected if they are omitted."""

    key: FileKey
    headers: Annotated[list[str], Length(max=1000)]
    """The column names by which the table and its header row are recognised."""
    prefixes: Annotated[list[str], Length(max=10)] = field(default_factory=list)
    """Return only the rows with a cell that begins with one of these, such as a branch's code.

    If there is no such row, the first few are returned, which show what the file has instead.
    """
    sheet: str | None = None
    encoding: Encoding | None = None


@dataclass(frozen=True, kw_only=True)
class TableProblem:
    kind: ProblemKind
    detail: str


@dataclass(frozen=True, kw_only=True)
class TableResponse:
    """A file's table, or the `problem` with it. The sheet and the encoding can be chosen anew."""

    sheets: list[str] = field(default_factory=list)
    sheet: str | None = None
    readings: list[Reading] = field(default_factory=list)
    columns: list[str] = field(default_factory=list)
    """The headers, which are all empty if the file has no header row."""
    rows: list[list[str]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    """English sentences that name everything that is left out."""
    problem: TableProblem | None = None
