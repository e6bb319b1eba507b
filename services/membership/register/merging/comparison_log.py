"""Writes the access log entry for members who were listed as possible duplicates."""

from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.register.merging.duplicates import PairResponse

NEUTRAL_PURPOSE = "Correction of details"
"""The purpose of a visible entry that must not tell the member of a similar record."""


def log_comparison(
    session: Session,
    *,
    who: str,
    members: Collection[UUID],
    unit: str,
    purpose: str,
    what: str,
    pairs: Collection[PairResponse] = (),
) -> None:
    """Record in these members' access logs that they were listed as possible duplicates in `unit`.

    Members read their own access logs, and the entry reveals that a similar record exists somewhere
    in `unit`. Somebody could therefore join under Eva's name, and learn from the log whether Eva is
    a member. So an entry is stored but hidden from the member (`is_withheld`) if the member is
    unconfirmed, or if the similar record could be outside the member's own unit.

    For example, the district lists a pair. If both are in Malmö, both see the entry. If one is in
    Malmö and one in Lund, neither does. If Malmö makes the list, its own members always see it.
    """
    ids = {*members, *(member_id for pair in pairs for member_id in (pair.first, pair.second))}
    query = select(Member.id, Member.unit, Member.confirmed_at).where(Member.id.in_(ids))
    rows = {row.id: row for row in session.execute(query)}
    in_listed_unit = {member_id for member_id, row in rows.items() if row.unit == unit}
    paired_in_own_unit = set()
    for pair in pairs:
        if rows[pair.first].unit == rows[pair.second].unit:
            paired_in_own_unit |= {pair.first, pair.second}
    may_be_told = (in_listed_unit | paired_in_own_unit) & set(members)
    told = {member_id for member_id in may_be_told if rows[member_id].confirmed_at}
    log_access(session, who=who, members=told, purpose=purpose, what=what)
    others = set(members) - told
    log_access(session, who=who, members=others, purpose=purpose, what=what, is_withheld=True)


def log_preview(session: Session, *, who: str, pair: PairResponse, unit: str, purpose: str) -> None:
    """Record that an officer has seen all the details of a listed pair.

    An officer could invent or edit a record so that it resembles Vera's, in order to read her
    details. So a confirmed member gets an ordinary reading if the other record is newer, or has
    been changed since. Any other record may be that of a stranger who wants to find out whether
    Vera is a member, and gets the entry of `log_comparison`.
    """
    first, second = (session.get_one(Member, member_id) for member_id in (pair.first, pair.second))
    told = {
        member.id
        for member, other in ((first, second), (second, first))
        if member.confirmed_at and _has_details_since(other, member.confirmed_at)
    }
    log_access(session, who=who, members=told, purpose=NEUTRAL_PURPOSE, what="read")
    others = {pair.first, pair.second} - told
    log_comparison(
        session, who=who, members=others, pairs=[pair], unit=unit, purpose=purpose, what="list"
    )


def _has_details_since(member: Member, since: datetime) -> bool:
    """Return whether the member has been registered, or had their details changed, since then."""
    if member.details_changed_at and member.details_changed_at >= since:
        return True
    # An officer chooses the id and `joined_on` of a member whom they register, but not this time.
    if member.confirmed_at:
        return member.confirmed_at >= since
    return member.joined_on >= clock.day_of(since)
