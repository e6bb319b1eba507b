"""Deletes the entries of the access log and the audit log whose retention period has passed."""

from datetime import datetime

from sqlalchemy import ColumnElement, String, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, upsert_all
from infra.database.job_records import take_batch
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.access_log import Access
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.member import Member

ENTRIES_PER_BATCH = 2000


class LogExpiry(Base):
    """The time before which a log's entries have expired. `log` is the name of the log's table.

    A trigger in the database refuses to delete any later entry.
    """

    __tablename__ = "log_expiry"

    log: Mapped[str] = mapped_column(String(20), primary_key=True)
    expired_before: Mapped[datetime] = mapped_column(UtcDateTime)


def delete_expired_log_entries(session: Session) -> bool:
    """Delete a batch of each log's expired entries. Returns whether more may remain."""
    # Keep an appointment and its void until the member is erased. `keep_officer_name` needs them to
    # know that the member was an officer, whose name the logs must still show after the erasure.
    needed_condition = AuditEntry.kind.in_(("role_started", "role_voided")) & exists().where(
        Member.id == AuditEntry.member_id, Member.status.in_(("member", "left"))
    )
    accesses = _delete_entries(session, Access, clock.now() - RETENTION.access_log)
    audit_entries = _delete_entries(
        session, AuditEntry, clock.now() - RETENTION.audit_log, ~needed_condition
    )
    return max(accesses, audit_entries) == ENTRIES_PER_BATCH


def _delete_entries(
    session: Session,
    log: type[Access | AuditEntry],
    before: datetime,
    *conditions: ColumnElement[bool],
) -> int:
    expired = select(log.id).where(log.at < before, *conditions).limit(ENTRIES_PER_BATCH)
    ids = take_batch(session, expired, id_column=log.id)
    if ids:
        # Without this row, the database's trigger would refuse the deletion.
        expiry = {"log": log.__tablename__, "expired_before": before}
        upsert_all(session, LogExpiry, [expiry], overwrite=["expired_before"])
        session.execute(delete(log).where(log.id.in_(ids)))
    return len(ids)
