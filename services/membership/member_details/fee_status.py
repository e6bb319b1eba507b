"""The rules for who owes the membership fee, mostly as SQL conditions.

A fee that has expired becomes overdue after the programme's grace period, and the membership has
lapsed after the lapse period. Both periods are counted from the last day that was paid for.
"""

from datetime import date, timedelta
from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, Select, case, false, func, null, select
from sqlalchemy.orm import Session, aliased

from infra.database.queries import subtree_condition
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.member_details.member import Member


def overdue_before() -> date:
    """Return the day before which a fee must have expired for its grace period to be over."""
    return clock.today() - timedelta(days=PROGRAMME.fees.grace_days)


def lapsed_before() -> date:
    """Return the day before which a fee must have expired for the membership to have lapsed."""
    return clock.add_months(clock.today(), -PROGRAMME.fees.lapse_months)


def joined_here_condition() -> ColumnElement[bool]:
    """SQL condition: the member joined through Samtal, which therefore knows of every payment."""
    # A member who was once imported has joined here if they rejoined after the import.
    after_import_condition = Member.imported_on.is_(None) | (Member.joined_on > Member.imported_on)
    # Another system can register an old member with the source `import`, but no `imported_on`.
    return after_import_condition & (Member.source != "import")


def payment_recorded_condition() -> ColumnElement[bool]:
    """SQL condition: a payment is recorded, and it had not expired when the member rejoined."""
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
    """SQL expression: the day from which the grace and lapse periods count, or NULL if they don't.

    The first line that fits a member applies, as in the CASE below:

        former member, code name, or exempt     NULL, because no fee is owed
        has a recorded payment                  `paid_until`, but not before the joining day
        is in a unit that records no payments   NULL, because the fee is unknown
        joined through Samtal, and never paid   the joining day
        was imported without a payment          `filed_on`, when a fee file first showed no
                                                payment, or NULL if no such file has listed them

    With `includes_former`, former members are treated like current ones.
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
    # Where the unit records fees, `fee_owed_condition` already covers a newcomer who has not paid.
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
