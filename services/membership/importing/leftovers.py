"""Deletes what an import no longer needs, since a file and its rows are full of personal data.

The file goes once it will not be read again, for example when applying begins. Rows go if they are
from an earlier preview, or were never applied because the import stopped. When the import expires,
everything goes.
"""

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.membership.importing.files.reader import NO_TABLE
from services.membership.importing.models import Import
from services.membership.importing.pieces import ImportPiece
from services.membership.importing.stored_rows import ImportRow
from services.membership.importing.totals import without_personal_data
from services.membership.member_details.vault import Vault

PIECE_BATCH_SIZE = 100
ROW_BATCH_SIZE = 2000


def delete_leftovers(session: Session, vault: Vault, upload: Import) -> None:
    """Delete one batch. The job calls this again until `has_leftovers` is false."""
    is_expired = upload.expires_at <= clock.now()
    if is_expired:
        # Whatever its status was, this stops any job, and makes the file and all rows leftovers.
        upload.status = "cancelled"
        upload.rows_listed = 0
        upload.counts = {}
    if not upload.needs_file:
        _delete_quoted_cells(vault, upload)
        if _delete_pieces(session, upload):
            return
    own_condition = ImportRow.import_id == upload.id
    earlier_attempt_condition = own_condition & (ImportRow.attempt < upload.attempt)
    if _delete_rows(session, earlier_attempt_condition):
        return
    unlisted_condition = upload.latest_attempt_condition() & (
        ImportRow.position > upload.rows_listed
    )
    if _delete_rows(session, unlisted_condition):
        return
    upload.has_leftovers = False
    if is_expired:
        session.delete(upload)


def _delete_pieces(session: Session, upload: Import) -> bool:
    """Delete a batch of the file's pieces, and return whether there were any."""
    pieces = select(ImportPiece.id).filter_by(import_id=upload.id).limit(PIECE_BATCH_SIZE)
    if ids := session.scalars(pieces).all():
        session.execute(delete(ImportPiece).where(ImportPiece.id.in_(ids)))
    return bool(ids)


def _delete_rows(session: Session, condition: ColumnElement[bool]) -> bool:
    """Delete a batch of the rows that meet the condition, and return whether there were any."""
    rows = select(ImportRow.id).where(condition).limit(ROW_BATCH_SIZE)
    if ids := session.scalars(rows).all():
        session.execute(delete(ImportRow).where(ImportRow.id.in_(ids)))
    return bool(ids)


def _delete_quoted_cells(vault: Vault, upload: Import) -> None:
    """Delete the examples in the import's details, which erasing a member would not find."""
    details = upload.read_details(vault)
    upload.update_details(vault, findings=without_personal_data(details.get("findings", {})))
    if choices := details.get("choices"):
        # An answer's key quotes the file after a colon, and may so name a person.
        answers = {key: answer for key, answer in choices["answers"].items() if ":" not in key}
        upload.update_details(vault, choices=choices | {"answers": answers})
    table = details.get("table")
    if not table:
        return
    is_abandoned = upload.status in ("failed", "cancelled") and upload.applied_at is None
    if is_abandoned:
        # Delete the headers too, since a wrongly chosen header row holds personal data.
        upload.update_details(vault, table=NO_TABLE, choices=None, findings={}, new_units={})
    elif table.get("readings") or any(column["examples"] for column in table["columns"]):
        columns = [column | {"examples": []} for column in table["columns"]]
        upload.update_details(vault, table=table | {"columns": columns, "readings": []})
