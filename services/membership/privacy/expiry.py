"""The job that erases former members when their time has come.

That is either when the retention period has passed, or when an officer has asked for the erasure
and a short wait is over. `Member.erasure_unit` is then the officer's unit.
"""

from dataclasses import replace
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, Select, and_, exists, select
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security import context
from services.membership.importing.erasure import in_running_import_condition
from services.membership.joining.applications.models import Application
from services.membership.member_details.audit_log import record
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.same_person import same_sender_condition
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_automatically, erase_records
from services.membership.register.erasure_wait import ERASURE_WAIT_START
from services.membership.register.merging.snapshots import MergeDetails

MEMBERS_PER_BATCH = 10
"""Batches are small, because every registration waits for the lock that an erasure holds."""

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
    batch = due.where(Member.id.not_in(_applicants(session, due))).limit(MEMBERS_PER_BATCH)
    members = take_batch(session, batch.with_for_update(skip_locked=True), id_column=Member.id)
    unrequested = []
    for member in members:
        keep_officer_name(session, vault, member)
        if member.erasure_unit:
            _erase_as_officer(session, tree, vault, member, member.erasure_unit)
        else:
            unrequested.append(member)
    erase_automatically(session, tree, unrequested)
    for member in members:
        record(session, "member_erased", member.unit, [member.id])
    return len(members) == MEMBERS_PER_BATCH


def _applicants(session: Session, members: Select[Member]) -> list[UUID]:
    """Return the ids of the `members` who have applied to rejoin, and wait for an answer."""
    waiting_emails = select(Application.email_index).where(Application.status == "waiting")
    with_same_email = session.scalars(members.where(Member.email_index.in_(waiting_emails))).all()
    applicant_ids = []
    for member in with_same_email:
        # A relative can share the e-mail address, so this condition also compares the first name.
        own_application = waiting_emails.where(same_sender_condition(Application, member))
        if session.scalar(own_application):
            applicant_ids.append(member.id)
    return applicant_ids


def _erase_as_officer(
    session: Session, tree: Tree, vault: Vault, member: Member, unit: str
) -> None:
    """Erase a member, and the copies of their details that an officer of `unit` can reach."""
    # During the wait, the officer's unit may have been merged, or the member's unit moved.
    reach = unit if tree.within(member.unit, unit) else member.unit
    # The functions that erase forms, signatures and files read the caller's unit from the context.
    with context.use_context(replace(context.current(), unit=reach)):
        erase_records(session, vault, member, can_access=lambda other: tree.within(other, reach))


def _expired_members(session: Session, tree: Tree) -> Select[Member]:
    """Select the former members who are due to be erased, for either of the two reasons."""
    today = clock.today()
    due_condition = _automatic_condition(session, tree, today) | _requested_condition(today)
    return select(Member).where(Member.status == "left", due_condition)


def _requested_condition(today: date) -> ColumnElement[bool]:
    """SQL condition: an officer has asked for the erasure, and the wait is over."""
    # The wait starts on the day on which the departure, or a later merge, was recorded.
    latest_start = today - RETENTION.requested_erasures
    return Member.erasure_unit.is_not(None) & (latest_start >= ERASURE_WAIT_START)


def _automatic_condition(session: Session, tree: Tree, today: date) -> ColumnElement[bool]:
    """SQL condition: the retention period has passed, and nothing postpones the erasure.

    A merge into the member postpones it for as long as the merge can be undone. An unfinished
    import that may list the member postpones it for at most MAX_WAIT_FOR_IMPORTS.
    """
    undoable_merge_condition = exists().where(MergeDetails.into_id == Member.id)
    no_import_condition = ~in_running_import_condition(session, tree)
    long_overdue_condition = _retention_over_condition(today - MAX_WAIT_FOR_IMPORTS)
    return and_(
        _retention_over_condition(today),
        ~undoable_merge_condition,
        no_import_condition | long_overdue_condition,
    )


def _retention_over_condition(day: date) -> ColumnElement[bool]:
    """SQL condition: the former member's retention period has passed on `day`.

    The period starts at the departure. A fee that lasts longer postpones the start, but not beyond
    the day on which the departure was recorded. Nobody is erased within 90 days of that recording.
    For example, with a period of two years, for somebody who left on 1 March 2024:

        paid until    departure recorded   due after
        31 Dec 2023   1 June 2024          1 March 2026, two years after leaving
        30 Apr 2024   1 June 2024          30 April 2026, two years after the fee expired
        31 Dec 2024   1 June 2024          1 June 2026, two years after the recording
        31 Dec 2023   1 June 2026          30 August 2026, 90 days after the recording
    """
    start = day - RETENTION.former_members
    return and_(
        Member.left_on < start,
        Member.never_paid_for_condition(start) | (Member.departure_recorded_on < start),
        Member.departure_recorded_on < day - RETENTION.recorded_departures,
    )
