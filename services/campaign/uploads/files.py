"""Keeps an uploaded file for less than an hour, encrypted with a key that only its uploader has.

An address list may name residents. The key comes with each request, and is stored nowhere. So no
other officer can read the file, a copy in a backup is unreadable, and the data key plays no part.
"""

from collections.abc import Iterator
from datetime import datetime, timedelta
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import ForeignKey, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Forbidden, NotFound, TooLarge, invalid
from infra.database import Created, Database, UtcDateTime, insert_ignore
from infra.database.idempotent_create import (
    Replayable,
    create_one,
    digest_of,
    matches_request,
)
from infra.database.job_records import take_first
from infra.domain import file_parts
from infra.domain.file_parts import MAX_FILE_BYTES
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from services.campaign.uploads.schemas import UploadPartRequest, UploadRequest

LIFETIME = timedelta(minutes=50)
"""It leaves the job that deletes a file ten minutes of the promised hour."""

MAX_BYTES_PER_UPLOADER = 3 * MAX_FILE_BYTES


class Upload(Replayable):
    """An uploaded file."""

    __tablename__ = "upload"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    uploader: Mapped[bytes]  # A hash of the subject of the only caller who may use it.
    size: Mapped[int]  # In bytes.
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


class UploadPiece(file_parts.FilePiece):
    """An encrypted piece of an uploaded file."""

    __tablename__ = "upload_piece"

    upload_id: Mapped[UUID] = mapped_column(ForeignKey("upload.id"))


def _hash_of(caller: Caller) -> bytes:
    return digest_of(caller.subject)


def check_own_and_current(caller: Caller, tree: Tree, upload: Upload) -> None:
    caller.require_access(tree, upload.unit)
    if upload.uploader != _hash_of(caller):
        raise Forbidden("Only the uploader can use a file. Upload it yourself.")
    if upload.expires_at <= clock.now():
        raise NotFound("The file has expired. Upload it again.")


def create_upload(session: Session, caller: Caller, request: UploadRequest) -> Created[Upload]:
    if request.size > MAX_FILE_BYTES:
        text = (
            f"The file is larger than {MAX_FILE_BYTES // 10**6} MB. Save only the rows that you "
            "need, and upload that file."
        )
        raise TooLarge(text, {"size": [text]})
    upload = Upload(
        id=request.id,
        unit=request.unit,
        uploader=_hash_of(caller),
        size=request.size,
        expires_at=clock.now() + LIFETIME,
    )
    created = create_one(session, upload, is_replay=lambda stored: matches_request(stored, request))
    if created.is_new:
        _make_room(session, upload)
    return created


def _make_room(session: Session, new: Upload) -> None:
    """Delete the uploader's oldest files, so that nobody can fill the disk."""
    others = select(Upload).where(Upload.uploader == new.uploader, Upload.id != new.id)
    newest_first = others.order_by(Upload.expires_at.desc(), Upload.id).with_for_update()
    total = new.size
    for upload in session.scalars(newest_first).all():
        total += upload.size
        if total > MAX_BYTES_PER_UPLOADER:
            _delete(session, upload)


def store_part(session: Session, upload: Upload, part: UploadPartRequest) -> None:
    file_parts.check_part(upload.size, part)
    pieces = file_parts.cut_into_pieces(Cipher([part.key]), upload.id, part.offset, part.content)
    rows = [UploadPiece(upload_id=upload.id, **piece) for piece in pieces]
    insert_ignore(session, UploadPiece, rows)


def read_file(database: Database, upload: Upload, key: str) -> Iterator[bytes]:
    """Yield the file's bytes. Raises Invalid if a part is absent, or if the key is another."""
    file_condition = UploadPiece.upload_id == upload.id
    size = 0
    try:
        for piece in file_parts.read_pieces(database, Cipher([key]), UploadPiece, file_condition):
            size += len(piece)
            yield piece
    except InvalidToken:
        raise invalid("key", "Send the key with which all the parts were uploaded.") from None
    # Counting afterwards also notices a file that was deleted while it was being read.
    if size != upload.size:
        raise NotFound("A part of the file is missing. Upload it again.")


def delete_next_expired(session: Session) -> bool:
    """Delete one expired file. Returns False if there is none."""
    expired = select(Upload).where(Upload.expires_at <= clock.now()).with_for_update()
    upload = take_first(session, expired.order_by(Upload.expires_at), id_column=Upload.id)
    if upload:
        _delete(session, upload)
    return upload is not None


def _delete(session: Session, upload: Upload) -> None:
    session.execute(delete(UploadPiece).filter_by(upload_id=upload.id))
    session.delete(upload)
