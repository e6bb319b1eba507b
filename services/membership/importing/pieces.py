"""Stores an uploaded file in the database, and reads it back.

A file arrives in *parts*, one in each request, as Base64. Each part is stored as 20 smaller
*pieces*, which are encrypted separately.
"""

from base64 import b64decode, b64encode
from typing import TypedDict
from uuid import UUID, uuid5

from sqlalchemy import ForeignKey, LargeBinary, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import invalid
from infra.database import Base, insert_ignore
from services.membership.importing import schemas
from services.membership.importing.models import Import
from services.membership.importing.schemas import PART_BYTES
from services.membership.member_details.vault import Vault

PIECE_BYTES = PART_BYTES // 20


class PieceContent(TypedDict):
    base64: str


class ImportPiece(Base):
    """An encrypted piece of an uploaded file. `start` is its offset in bytes."""

    __tablename__ = "import_piece"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    import_id: Mapped[UUID] = mapped_column(ForeignKey("member_import.id"))
    start: Mapped[int]
    content: Mapped[bytes] = mapped_column(LargeBinary)


def store_part(
    session: Session, vault: Vault, upload: Import, part: schemas.FilePartRequest
) -> None:
    """Store a part of the file, idempotently. Once all parts are stored, a job reads the file."""
    _check_part(upload, part)
    if upload.status == "cancelled":
        raise upload.wrong_status_error()
    if upload.status != "uploading":
        return  # The file is whole, so this part is a repeat.
    _store_pieces(session, vault, upload, part.offset, part.content)
    # No piece is stored twice, and only the last can be short, so the count shows if any is absent.
    stored = select(func.count()).where(ImportPiece.import_id == upload.id)
    if session.scalars(stored).one() * PIECE_BYTES >= upload.size:
        upload.status = "reading"


def replace_file(session: Session, vault: Vault, upload: Import, copy: str) -> None:
    """Replace the uploaded file with `copy`, which omits people whose identity is protected."""
    session.execute(delete(ImportPiece).filter_by(import_id=upload.id))
    _store_pieces(session, vault, upload, 0, b64encode(copy.encode()).decode())
    upload.update_details(vault, is_screened=True)


def _store_pieces(session: Session, vault: Vault, upload: Import, offset: int, base64: str) -> None:
    length = PIECE_BYTES * 4 // 3  # Base64 has four characters for every three bytes.
    pieces = []
    for index in range(0, len(base64), length):
        start = offset + index * 3 // 4
        content = vault.encrypt(PieceContent(base64=base64[index : index + length]))
        piece_id = uuid5(upload.id, str(start))
        pieces.append(ImportPiece(id=piece_id, import_id=upload.id, start=start, content=content))
    insert_ignore(session, ImportPiece, pieces)


def _check_part(upload: Import, part: schemas.FilePartRequest) -> None:
    if part.offset % PART_BYTES or part.offset >= upload.size:
        raise invalid("offset", f"Use a multiple of {PART_BYTES} that is below the file's size.")
    try:
        size = len(b64decode(part.content, validate=True))
    except ValueError:
        raise invalid("content", "Not Base64. Encode the bytes without line breaks.") from None
    expected = min(PART_BYTES, upload.size - part.offset)
    expected_characters = (expected + 2) // 3 * 4
    if size != expected or len(part.content) != expected_characters:
        raise invalid("content", f"The part has the wrong size. Send {expected} bytes.")
