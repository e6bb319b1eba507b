"""Erases former members, and deletes old log entries, when their retention periods have passed."""

from datetime import datetime
from functools import partial
from uuid import UUID

from sqlalchemy import ColumnElement, Select, String, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.domain.organisation.units import load_tree
from infra.domain.retention import RETENTION
from infra.domain.tree import Tree
from services.membership.importing.erasure import is_in_running_import
from services.membership.member_details.access_log import Access
from services.membership.member_details.audit_log import APPOINTMENT_KINDS, AuditEntry, record
from services.membership.member_details.identities import is_trusted_in, lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_records
from services.membership.register.merges import MergeDetails

MEMBERS_PER_BATCH = 10
"""Batches are small, because every registration waits for the lock that an erasure holds."""

ENTRIES_PER_BATCH = 2000


def has_expired_members(session: Session) -> bool:
    return session.scalar(_expired_members(session, load_tree(session)).limit(1)) is not None


def erase_expired_members(session: Session, vault: Vault) -> bool:
    """Erase a batch of former members whose retention period has passed.

    Returns whether more may remain. Their prospect records, applications and signatures are left to
    their own retention periods, because the person may have got in touch again since leaving.
    """
    lock_identities(session)
    tree = load_tree(session)
    batch = _expired_members(session, tree).limit(MEMBERS_PER_BATCH)
    members = session.scalars(batch.with_for_update(skip_locked=True)).all()
    for member in members:
        keep_officer_name(session, vault, member)
        reaches = partial(is_trusted_in, tree, member.identified_by)
        erase_records(session, member, reaches, with_forms=False)
        record(session, "member_erased", member.unit, [member.id])
    return len(members) == MEMBERS_PER_BATCH


def _expired_members(session: Session, tree: Tree) -> Select[Member]:
    """Select the former members who are due to be erased.

    A member waits while a mistake can still be undone, which is after their departure was recorded
    and after a duplicate was merged into them. They also wait while an import may concern them.
    """
    today = clock.today()
    return select(Member).where(
        Member.status == "left",
        Member.left_on < today - RETENTION.former_members,
        Member.departure_recorded_on < today - RETENTION.recorded_departures,
        ~exists().where(MergeDetails.into_id == Member.id),
        ~is_in_running_import(session, tree),
    )


class LogExpiry(Base):
    """The time before which a log's entries have expired. `log` is the name of the log's table.

    A trigger in the database refuses to delete any later entry.
    """

    __tablename__ = "log_expiry"

    log: Mapped[str] = mapped_column(String(20), primary_key=True)
    expired_before: Mapped[datetime] = mapped_column(Instant)


def delete_expired_log_entries(session: Session) -> bool:
    """Delete a batch of each log's expired entries. Returns whether more may remain."""
    # An officer's name is saved for the logs only if the audit log shows their appointment.
    is_needed = AuditEntry.kind.in_(APPOINTMENT_KINDS) & exists().where(
        Member.id == AuditEntry.member_id, Member.status.in_(("member", "left"))
    )
    deleted = (
        _delete_entries(session, Access, clock.now() - RETENTION.access_log),
        _delete_entries(session, AuditEntry, clock.now() - RETENTION.audit_log, ~is_needed),
    )
    return ENTRIES_PER_BATCH in deleted


def _delete_entries(
    session: Session,
    log: type[Access | AuditEntry],
    before: datetime,
    *conditions: ColumnElement[bool],
) -> int:
    expired = select(log.id).where(log.at < before, *conditions).limit(ENTRIES_PER_BATCH)
    ids: list[int | UUID] = list(session.scalars(expired))
    if ids:
        expiry = {"log": log.__tablename__, "expired_before": before}
        upsert_all(session, LogExpiry, [expiry], "expired_before")
        session.execute(delete(log).where(log.id.in_(ids)))
    return len(ids)
