"""Stores an import's file in encrypted pieces. See `infra/domain/file_parts.py`."""

from base64 import b64encode
from uuid import UUID

from sqlalchemy import ForeignKey, delete
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import insert_ignore
from infra.domain.file_parts import (
    FilePartRequest,
    FilePiece,
    check_part,
    cut_into_pieces,
    is_whole,
)
from services.membership.importing.models import Import
from services.membership.member_details.vault import Vault


class ImportPiece(FilePiece):
    """An encrypted piece of an import's file."""

    __tablename__ = "import_piece"

    import_id: Mapped[UUID] = mapped_column(ForeignKey("member_import.id"))


def store_part(session: Session, vault: Vault, upload: Import, part: FilePartRequest) -> None:
    """Store a part of the file, idempotently. Once all parts are stored, a job reads the file."""
    check_part(upload.size, part)
    if upload.status == "cancelled":
        raise upload.wrong_status_error()
    if upload.status != "uploading":
        return  # The file is whole, so this part is a repeat.
    _store_pieces(session, vault, upload, part.offset, part.content)
    if is_whole(session, ImportPiece.import_id == upload.id, upload.size):
        upload.status = "reading"


def replace_file(session: Session, vault: Vault, upload: Import, copy: str) -> None:
    """Replace the uploaded file with `copy`, which omits people whose identity is protected."""
    session.execute(delete(ImportPiece).filter_by(import_id=upload.id))
    _store_pieces(session, vault, upload, 0, b64encode(copy.encode()).decode())
    upload.update_details(vault, is_screened=True)


def _store_pieces(session: Session, vault: Vault, upload: Import, offset: int, base64: str) -> None:
    pieces = cut_into_pieces(vault, upload.id, offset, base64)
    rows = [ImportPiece(import_id=upload.id, **piece) for piece in pieces]
    insert_ignore(session, ImportPiece, rows)
