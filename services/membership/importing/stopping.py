"""Stops an import, because it is cancelled or has failed.

If applying has not begun, the preview is discarded. Otherwise the rows that are already applied
stay applied, and are the only ones that the uploader still sees.
"""

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from services.membership.importing.models import Import
from services.membership.importing.schemas import Status
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.vault import Vault


def cancel_import(session: Session, upload: Import) -> None:
    if upload.status == "applied":
        raise Conflict(
            "import_applied",
            "The import is already applied. Correct the members, or import a new file.",
        )
    if upload.status != "cancelled":
        stop_import(session, upload, "cancelled")


def fail_import(
    session: Session,
    vault: Vault,
    upload: Import,
    kind: str,
    detail: str,
    *,
    can_retry: bool = False,
) -> None:
    """Mark the import as failed. Unless `can_retry`, its file is deleted, to protect privacy."""
    stop_import(session, upload, "failed")
    if not can_retry:
        upload.is_file_marked_for_deletion = True
    if kind == "encoding":
        # The file is kept for a retry. But it could not be decoded, so people with protected
        # details may not have been removed from it.
        upload.expire_soon()
    upload.update_details(vault, problem={"kind": kind, "detail": detail}, is_final=not can_retry)


def stop_import(session: Session, upload: Import, status: Status) -> None:
    """Stop the import and give it this status. Rows that were not applied are no longer listed."""
    if upload.applied_at is None:
        upload.discard_attempt(status)
        return
    # Applying has begun, so keep and count the rows that it has reached.
    upload.status = status
    upload.rows_listed = upload.rows_done
    upload.has_leftovers = True
    counts = select(ImportRow.status, func.count()).where(upload.listed_row_condition())
    upload.counts = dict(session.execute(counts.group_by(ImportRow.status)).all())
