"""Counts current and recruited members from the register, for `samtal verify`."""

from datetime import date

from sqlalchemy import Date, Select, extract, func, or_, select, union_all

from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership


def select_members() -> Select[str, int]:
    """Select the number of current members by unit."""
    return select(Member.unit, func.count()).where(Member.current_condition()).group_by(Member.unit)


def select_recruits() -> Select[date, str, str, int]:
    """Select the number of new memberships by day, unit and source, earliest first."""
    latest = select(
        Member.id,
        Member.joined_on,
        Member.joined_precision,
        Member.joined_unit,
        Member.source,
        Member.left_on,
        Member.previous_left_on,
    )
    past = select(
        PastMembership.member_id,
        PastMembership.joined_on,
        PastMembership.joined_precision,
        PastMembership.unit,
        PastMembership.source,
        PastMembership.left_on,
        func.lag(PastMembership.left_on, type_=Date).over(
            partition_by=PastMembership.member_id, order_by=PastMembership.number
        ),
    )
    membership = union_all(latest, past).subquery().c
    year_left = extract("year", membership.previous_left_on)
    key = (membership.joined_on, membership.joined_unit, membership.source)
    query = select(*key, func.count()).where(
        Member.id == membership.id,
        Member.status != "merged",
        # A pseudonymised member still counts through their erased record.
        ~Member.has_code_name,
        membership.joined_precision != "unknown",
        year_left.is_distinct_from(extract("year", membership.joined_on)),
        # A membership that had ended before it was imported does not count.
        or_(
            membership.left_on.is_(None),
            Member.unpublished_until.is_(None),
            membership.left_on > Member.unpublished_until,
        ),
    )
    return query.group_by(*key).order_by(membership.joined_on)
