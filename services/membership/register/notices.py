"""Tells members by mail that somebody else has ended, moved or restored their membership.

A notice is stored with the change, so that neither undoing the change nor replacing the e-mail
address can prevent the mail. It holds no reason for leaving, except a lapse.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import date
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, literal, select
from sqlalchemy.orm import Session

from infra.contracts.mail_requests import MembershipChange
from infra.database import UNCHANGED
from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.security import context
from services.membership.events import MailRequested
from services.membership.member_details.fee_status import last_paid_day
from services.membership.member_details.member import Member
from services.membership.register.addresses import AddressChange, MembershipNotice
from services.membership.register.fee_system.changes import UnsentChange

OLD_LAPSE_MONTHS = 24
NOTICES_PER_EVENT = 200

_silenced_id: ContextVar[UUID | None] = ContextVar("silenced_id", default=None)

_REPLACED_ADDRESS_CONDITION = (
    (AddressChange.member_id == Member.id)
    & AddressChange.former.is_not(None)
    & AddressChange.cause.in_(("edit", "import"))
)
WITH_ADDRESS_CONDITION = Member.email_index.is_not(None) | exists().where(
    _REPLACED_ADDRESS_CONDITION
)


class MembershipState(NamedTuple):
    """The part of a membership whose changes the member is told about."""

    unit: str
    left_on: date | None
    reason: str | None


@contextmanager
def without_notice(member: Member) -> Iterator[None]:
    """Tell the member nothing about the changes in the `with` block."""
    token = _silenced_id.set(member.id)
    try:
        yield
    finally:
        _silenced_id.reset(token)


@contextmanager
def with_notice(session: Session, member: Member, told: set[UUID] | None = None) -> Iterator[None]:
    """Tell the member how the `with` block changes their membership, and add their id to `told`.

    Of nested blocks only the outermost counts, so that a change in several steps is one mail.
    """
    before = MembershipState(member.unit, member.left_on, member.reason)
    with without_notice(member):
        yield
    if _silenced_id.get() == member.id or context.current().caller == str(member.id):
        return
    if (change := _find_change(session, before, member)) is None:
        return
    for address in _addresses(session, member):
        notice = MembershipNotice(
            member_id=member.id,
            at=clock.now(),
            change=change,
            from_unit=before.unit,
            unit=member.unit,
            left_on=member.left_on,
            address=address,
        )
        session.add(notice)
        if told is not None:
            told.add(member.id)


def _find_change(
    session: Session, before: MembershipState, member: Member
) -> MembershipChange | None:
    if member.left_on:
        is_news = member.reason != "death" and before.reason in (None, "death")
        if not is_news or (not before.reason and _lapsed_long_ago(session, member.id, member)):
            return None
        return "lapsed" if member.reason == "unpaid" else "ended"
    if before.left_on:
        # A return starts a new membership and undoes nothing, unless a death was recorded.
        is_return = member.previous_left_on == before.left_on and before.reason != "death"
        return None if is_return or _lapsed_long_ago(session, member.id, before) else "restored"
    if member.unit != before.unit:
        return "moved"
    return None


def _lapsed_long_ago(
    session: Session, member_id: UUID, departure: MembershipState | Member
) -> bool:
    if departure.reason != "unpaid":
        return False
    query = select(Member.id).filter_by(id=member_id)
    return session.scalar(query.where(old_lapse_condition(literal(departure.left_on)))) is not None


def old_lapse_condition(left_on: ColumnElement[date]) -> ColumnElement[bool]:
    """SQL condition: a departure on `left_on` for an unpaid fee is too old to be mailed.

    An officer chooses the day and the reason, so the recorded fees must show the lapse too, and
    must not have been edited lately.
    """
    today = clock.today()
    limit = clock.add_months(today, -OLD_LAPSE_MONTHS)
    edited_condition = exists().where(
        UnsentChange.member_id == Member.id,
        UnsentChange.field.in_(("paid_until", "joined_on")),
        UnsentChange.changed_on > today - RETENTION.recorded_departures,
    )
    last_paid = func.coalesce(last_paid_day(includes_former=True), today)
    return (
        (left_on < limit)
        & (last_paid < limit)
        & Member.never_paid_for_condition(limit)
        & ~edited_condition
    )


def _addresses(session: Session, member: Member) -> list[bytes | None]:
    """Return the e-mail addresses that others have lately replaced, and None for a current one."""
    by_other_condition = AddressChange.who.is_distinct_from(str(member.id))
    replaced = select(AddressChange.former).where(_REPLACED_ADDRESS_CONDITION, by_other_condition)
    addresses = list(session.scalars(replaced.where(Member.id == member.id)))
    has_address = session.scalar(select(Member.email_index).filter_by(id=member.id))
    return [*addresses, None] if has_address else addresses


def publish_notices(session: Session) -> bool:
    """Hand a batch of new notices to the mail service. Returns whether more may remain."""
    query = select(MembershipNotice).filter_by(is_published=False).limit(NOTICES_PER_EVENT)
    notices = take_batch(
        session, query.with_for_update(skip_locked=True), id_column=MembershipNotice.id
    )
    session.info[UNCHANGED] = not notices
    for notice in notices:
        notice.is_published = True
    if notices:
        ids = [notice.id for notice in notices]
        outbox.append(session, MailRequested(kind="membership_changed", to_ids=ids))
    return len(notices) == NOTICES_PER_EVENT
