"""The rules of the membership fee: who owes it, and what a payment changes.

A fee that has expired becomes overdue after the programme's grace period, and the membership has
lapsed after the lapse period. Both periods are counted from the last day that was paid for.
"""

from datetime import date, timedelta
from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, Select, case, false, func, null, select
from sqlalchemy.orm import Session, aliased

from infra.core.errors import invalid
from infra.database.queries import subtree_condition
from infra.domain.date_checks import check_not_before
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import Member

MAX_YEARS_PAID = 10


def check_paid_until(paid_until: date | None) -> None:
    """Refuse a mistyped year or a placeholder, which would hide every later payment."""
    if paid_until and paid_until.year > clock.today().year + MAX_YEARS_PAID:
        text = f"Use a day at most {MAX_YEARS_PAID} years ahead, or exempt the member from the fee."
        raise invalid("paid_until", text)


def record_payment(
    session: Session, member: Member, paid_until: date | None, *, is_correction: bool = False
) -> None:
    """Record that a locked member has paid until a day, which also confirms a current member.

    Payments arrive in any order, so the latest day stays. Only a correction lowers or removes it.
    """
    if is_correction:
        member.own_paid_until = member.own_paid_until and date.min
    elif member.paid_until and not paid_until:
        raise invalid("paid_until", "Only a correction removes a payment. Send `revision` too.")
    is_later = (paid_until or date.min) > (member.paid_until or date.min)
    if is_later or (is_correction and paid_until != member.paid_until):
        check_paid_until(paid_until)
        if not member.previous_left_on:
            check_not_before("paid_until", paid_until, member.joined_on, "the member joined")
        member.paid_until = paid_until
        member.fee_recorded_on = paid_until and clock.today()
    if paid_until:
        member.own_paid_until = member.own_paid_until and max(member.own_paid_until, paid_until)
        confirm_member(session, member)


def overdue_before() -> date:
    """Return the day before which a fee must have expired for its grace period to be over."""
    return clock.today() - timedelta(days=PROGRAMME.fees.grace_days)


def lapsed_before() -> date:
    """Return the day before which a fee must have expired for the membership to have lapsed."""
    return clock.add_months(clock.today(), -PROGRAMME.fees.lapse_months)


def joined_here_condition() -> ColumnElement[bool]:
    """SQL condition: the member joined through Samtal, which therefore knows of every payment."""
    after_import_condition = Member.imported_on.is_(None) | (Member.joined_on > Member.imported_on)
    return after_import_condition & (Member.source != "import")


def payment_recorded_condition() -> ColumnElement[bool]:
    """SQL condition: a payment is recorded, other than one that expired before a return."""
    relevant_condition = Member.previous_left_on.is_(None) | (Member.paid_until >= Member.joined_on)
    return Member.paid_until.is_not(None) & relevant_condition


def units_with_fees(since: date = date.min) -> Select[str]:
    """Select the units in which a payment has been recorded, on the day `since` or later."""
    payer = aliased(Member)
    unit = aliased(Unit)
    # A payment that a member brings from another unit does not show that this unit records fees.
    paid_here_condition = payer.fee_recorded_on >= func.coalesce(payer.moved_on, payer.joined_on)
    # The latest payment is one index lookup for each unit, whereas EXISTS may read every payer.
    latest = select(func.max(payer.fee_recorded_on)).where(
        payer.unit == unit.code, paid_here_condition
    )
    return select(unit.code).where(latest.scalar_subquery() >= since)


# Cached, because building the expression takes longer than most queries that use it.
@cache
def last_paid_day(*, includes_former: bool = False) -> ColumnElement[date]:
    """SQL expression: the last day that a current member has paid for.

    For a member who never paid, it is the joining day. If that member was imported, it is the day
    on which a file first showed no payment, because nothing is known about earlier years. It is
    NULL for unknown fees, where nobody records payments in the unit, for exempt members, and by
    default for former members.
    """
    excluded_condition = false() if includes_former else ~Member.current_condition()
    return case(
        (excluded_condition | Member.has_code_name | Member.is_fee_exempt, null()),
        (payment_recorded_condition(), _not_before(Member.paid_until, Member.joined_on)),
        (Member.unit.not_in(units_with_fees()), null()),
        (joined_here_condition(), Member.joined_on),
        else_=_not_before(Member.filed_on, Member.joined_on),
    )


def unpaid_for_condition(day: date) -> ColumnElement[bool]:
    """SQL condition: the member's last paid day is known, and is before `day`."""
    # The first condition is redundant, but quickly rules out most members.
    return (Member.paid_until.is_(None) | (Member.paid_until < day)) & (last_paid_day() < day)


def paid_condition() -> ColumnElement[bool]:
    """SQL condition: a recorded payment covers today."""
    return Member.paid_until.is_not(None) & (Member.paid_until >= clock.today())


def fee_owed_condition() -> ColumnElement[bool]:
    """SQL condition: a current member's fee has expired or was never paid. They may have lapsed."""
    return ~paid_condition() & last_paid_day().is_not(None)


def asked_to_pay_condition() -> ColumnElement[bool]:
    """SQL condition: the member owes the fee, or has just joined a unit that records no fees."""
    newcomer_condition = joined_here_condition() & (Member.joined_on >= overdue_before())
    return fee_owed_condition() | (newcomer_condition & ~paid_condition() & ~Member.is_fee_exempt)


def overdue_condition() -> ColumnElement[bool]:
    """SQL condition: the member still owes the fee after the grace period."""
    return unpaid_for_condition(overdue_before())


def lapsed_condition() -> ColumnElement[bool]:
    """SQL condition: the person is still a member, but has not paid within the lapse period."""
    return unpaid_for_condition(lapsed_before())


def fees_recorded_on(session: Session, tree: Tree, unit: str) -> date | None:
    """Return the day on which a payment was last recorded in the unit or below it, if ever."""
    recorded_condition = Member.fee_recorded_on.is_not(None) & subtree_condition(
        Member.unit, tree, unit
    )
    return session.scalar(select(func.max(Member.fee_recorded_on)).where(recorded_condition))


def _not_before(day: Any, earliest: Any) -> ColumnElement[date]:
    """Return the later of two days in SQL. A NULL `day` stays NULL, and a NULL limit is ignored."""
    return case((earliest > day, earliest), else_=day)
