"""Writes the access log entry for members who were listed as possible duplicates."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.register.merging.duplicates import PairResponse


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
    query = select(Member.id, Member.unit, Member.confirmed_at).where(Member.id.in_(members))
    rows = {row.id: row for row in session.execute(query)}
    in_listed_unit = {member_id for member_id, row in rows.items() if row.unit == unit}
    paired_in_own_unit = set()
    for pair in pairs:
        if rows[pair.first].unit == rows[pair.second].unit:
            paired_in_own_unit |= {pair.first, pair.second}
    may_be_told = in_listed_unit | paired_in_own_unit
    told = {member_id for member_id in may_be_told if rows[member_id].confirmed_at}
    log_access(session, who=who, members=told, purpose=purpose, what=what)
    others = set(members) - told
    log_access(session, who=who, members=others, purpose=purpose, what=what, is_withheld=True)
