"""Erases former members, and deletes old log entries, when their retention periods have passed."""

from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from uuid import UUID

from sqlalchemy import ColumnElement, Select, String, and_, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, upsert_all
from infra.database.job_records import take_batch
from infra.database.queries import subtree_condition
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security import context
from services.membership.importing.erasure import in_running_import_condition
from services.membership.joining.applications.forms import same_sender_condition
from services.membership.joining.applications.models import Application
from services.membership.member_details.access_log import Access
from services.membership.member_details.audit_log import AuditEntry, record
from services.membership.member_details.identities import is_trusted_in, lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_records
from services.membership.register.erasure_wait import ERASURE_WAIT_START
from services.membership.register.merges import MergeDetails

MEMBERS_PER_BATCH = 10
"""Batches are small, because every registration waits for the lock that an erasure holds."""

ENTRIES_PER_BATCH = 2000

MAX_WAIT_FOR_IMPORTS = timedelta(days=30)
"""How long unfinished imports can postpone an erasure, since a unit may always have one."""


def has_expired_members(session: Session) -> bool:
    return session.scalar(_expired_members(session, load_tree(session)).limit(1)) is not None


def erase_expired_members(session: Session, vault: Vault) -> bool:
    """Erase a batch of former members whose retention period, or the wait of a request, has passed.

    Nobody is erased while their application to rejoin waits. Returns whether more may remain.
    """
    lock_identities(session)
    tree = load_tree(session)
    due = _expired_members(session, tree)
    batch = due.where(Member.id.not_in(_applicants(session, vault, due))).limit(MEMBERS_PER_BATCH)
    members = take_batch(session, batch.with_for_update(skip_locked=True), id_column=Member.id)
    for member in members:
        keep_officer_name(session, vault, member)
        if member.erasure_unit:
            _erase_as_officer(session, tree, vault, member, member.erasure_unit)
        else:
            can_access = partial(_is_own_address_in, session, tree, member)
            erase_records(session, vault, member, can_access, is_automatic=True)
        record(session, "member_erased", member.unit, [member.id])
    return len(members) == MEMBERS_PER_BATCH


def _applicants(session: Session, vault: Vault, members: Select[Member]) -> list[UUID]:
    """Return the ids of the `members` whose own application waits, and not only a relative's."""
    waiting = select(Application.email_index).where(Application.status == "waiting")
    sharing = session.scalars(members.where(Member.email_index.in_(waiting))).all()
    return [
        member.id
        for member in sharing
        if session.scalar(waiting.where(same_sender_condition(vault, member)))
    ]


def _erase_as_officer(
    session: Session, tree: Tree, vault: Vault, member: Member, unit: str
) -> None:
    """Erase a member, and the copies of their details that an officer of `unit` can reach."""
    # The officer's unit may have been merged, or the member's moved, during the wait.
    top = unit if tree.within(member.unit, unit) else member.unit
    with context.use_context(replace(context.current(), unit=top)):
        erase_records(session, vault, member, lambda other: tree.within(other, top))


def _is_own_address_in(session: Session, tree: Tree, member: Member, unit: str) -> bool:
    """Return whether to delete the unit's contact address, which is the erased member's e-mail.

    It is kept if a current member of the unit shares it, or if `is_trusted_in` fails for the unit.
    """
    used_condition = exists().where(
        Member.email_index == member.email_index,
        Member.current_condition(),
        subtree_condition(Member.unit, tree, unit),
    )
    return is_trusted_in(tree, member.identified_by, unit) and not session.scalar(
        select(used_condition)
    )


def _expired_members(session: Session, tree: Tree) -> Select[Member]:
    """Select the former members who are due to be erased.

    A member waits while a mistake can still be undone, which is after their departure was recorded
    and after a duplicate was merged into them. They also wait while an import may concern them.
    After MAX_WAIT_FOR_IMPORTS they are erased anyway, and such an import skips only their row.
    An officer's request has a shorter wait, which no import extends.
    """
    today = clock.today()
    expired_condition = and_(
        _due_condition(today),
        ~exists().where(MergeDetails.into_id == Member.id),
        ~in_running_import_condition(session, tree) | _due_condition(today - MAX_WAIT_FOR_IMPORTS),
    )
    wait_over_condition = today - RETENTION.requested_erasures >= ERASURE_WAIT_START
    requested_condition = Member.erasure_unit.is_not(None) & wait_over_condition
    return select(Member).where(Member.status == "left", expired_condition | requested_condition)


def _due_condition(day: date) -> ColumnElement[bool]:
    """SQL condition: the former member's retention period has passed on `day`.

    It starts at the departure or a later last paid day, but at the latest on the day of recording.
    """
    start = day - RETENTION.former_members
    return (
        (Member.left_on < start)
        & (Member.never_paid_for_condition(start) | (Member.departure_recorded_on < start))
        & (Member.departure_recorded_on < day - RETENTION.recorded_departures)
    )


class LogExpiry(Base):
    """The time before which a log's entries have expired. `log` is the name of the log's table.

    A trigger in the database refuses to delete any later entry.
    """

    __tablename__ = "log_expiry"

    log: Mapped[str] = mapped_column(String(20), primary_key=True)
    expired_before: Mapped[datetime] = mapped_column(UtcDateTime)


def delete_expired_log_entries(session: Session) -> bool:
    """Delete a batch of each log's expired entries. Returns whether more may remain."""
    # An officer's name is saved for the logs only if the audit log shows their appointment.
    needed_condition = (AuditEntry.kind == "role_started") & exists().where(
        Member.id == AuditEntry.member_id, Member.status.in_(("member", "left"))
    )
    deleted = (
        _delete_entries(session, Access, clock.now() - RETENTION.access_log),
        _delete_entries(session, AuditEntry, clock.now() - RETENTION.audit_log, ~needed_condition),
    )
    return ENTRIES_PER_BATCH in deleted


def _delete_entries(
    session: Session,
    log: type[Access | AuditEntry],
    before: datetime,
    *conditions: ColumnElement[bool],
) -> int:
    expired = select(log.id).where(log.at < before, *conditions).limit(ENTRIES_PER_BATCH)
    ids = take_batch(session, expired, id_column=log.id)
    if ids:
        expiry = {"log": log.__tablename__, "expired_before": before}
        upsert_all(session, LogExpiry, [expiry], overwrite=["expired_before"])
        session.execute(delete(log).where(log.id.in_(ids)))
    return len(ids)
