"""Stores an uploaded file in a service's database, and reads it back.

A file arrives in *parts*, one in each request, as Base64. Each part is stored as 20 smaller
*pieces*, which are encrypted separately.
"""

from base64 import b64decode
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Annotated, Protocol, TypedDict
from uuid import UUID, uuid5

from sqlalchemy import ColumnElement, LargeBinary, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import invalid
from infra.database import Base, Database
from infra.security.encryption import Kind, Record
from infra.validation.fields import Text

MAX_FILE_BYTES = 30_000_000
PART_BYTES = 1_500_000
PIECE_BYTES = PART_BYTES // 20


@dataclass(frozen=True, kw_only=True)
class FilePartRequest:
    """One part of the file in Base64: `part_bytes` bytes from `offset`, or fewer at the end."""

    offset: int
    content: Annotated[str, Text(max_length=PART_BYTES * 4 // 3)]


class Encryption(Protocol):
    def encrypt(self, data: Record) -> bytes: ...

    def decrypt_as(self, kind: type[Kind], encrypted: bytes) -> Kind: ...


class PieceContent(TypedDict):
    base64: str


class FilePiece(Base):
    """An encrypted piece of a file. `start` is its offset in bytes. A subclass names the file."""

    __abstract__ = True

    id: Mapped[UUID] = mapped_column(primary_key=True)
    start: Mapped[int]
    content: Mapped[bytes] = mapped_column(LargeBinary)


class PieceColumns(TypedDict):
    id: UUID
    start: int
    content: bytes


def check_part(file_size: int, part: FilePartRequest) -> None:
    if part.offset % PART_BYTES or part.offset >= file_size:
        raise invalid("offset", f"Use a multiple of {PART_BYTES} that is below the file's size.")
    try:
        size = len(b64decode(part.content, validate=True))
    except ValueError:
        raise invalid("content", "Not Base64. Encode the bytes without line breaks.") from None
    expected = min(PART_BYTES, file_size - part.offset)
    expected_characters = (expected + 2) // 3 * 4
    if size != expected or len(part.content) != expected_characters:
        raise invalid("content", f"The part has the wrong size. Send {expected} bytes.")


def cut_into_pieces(
    encryption: Encryption, file_id: UUID, offset: int, base64: str
) -> Iterator[PieceColumns]:
    """Yield the pieces of a part. A repeated part gives the same ids."""
    length = PIECE_BYTES * 4 // 3  # Base64 has four characters for every three bytes.
    for index in range(0, len(base64), length):
        start = offset + index * 3 // 4
        content = encryption.encrypt(PieceContent(base64=base64[index : index + length]))
        yield PieceColumns(id=uuid5(file_id, str(start)), start=start, content=content)


def is_whole(session: Session, file_condition: ColumnElement[bool], file_size: int) -> bool:
    # No piece is stored twice, and only the last can be short, so the count shows if any is absent.
    count = select(func.count()).where(file_condition)
    return session.scalars(count).one() * PIECE_BYTES >= file_size


def read_pieces(
    database: Database,
    encryption: Encryption,
    model: type[FilePiece],
    file_condition: ColumnElement[bool],
) -> Iterator[bytes]:
    """Yield the file's bytes, one stored piece at a time."""
    pieces = select(model).where(file_condition).order_by(model.start)
    previous_start = -1  # The first piece starts at 0.
    while True:
        with database.read_only() as session:
            piece = session.scalar(pieces.where(model.start > previous_start).limit(1))
        if piece is None:
            return
        yield b64decode(encryption.decrypt_as(PieceContent, piece.content)["base64"])
        previous_start = piece.start
