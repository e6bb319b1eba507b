"""Computes the day on which an officer's request to erase a former member takes effect.

The request waits 14 days from the recording of the departure, so that a false departure can be
noticed. A merge into the former member starts the wait again. Otherwise an officer could merge a
current member into them on the last day, and so have that member erased at once.
"""

from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.programme.retention import RETENTION
from services.membership.member_details.member import (
    Member,
)
from services.membership.register.merging.snapshots import MergeDetails

ERASURE_WAIT_START = func.coalesce(
    select(func.max(MergeDetails.merged_on))
    .where(MergeDetails.into_id == Member.id, MergeDetails.merged_on > Member.departure_recorded_on)
    .scalar_subquery(),
    Member.departure_recorded_on,
)
"""SQL expression: the day on which a departure was recorded, or of a later merge into them."""


def earliest_erasure_day(session: Session, member: Member) -> date:
    """Return the first day on which an officer's erasure of this former member may take effect."""
    start = session.scalars(select(ERASURE_WAIT_START).where(Member.id == member.id)).one()
    return start + RETENTION.requested_erasures


def planned_erasure_day(session: Session, member: Member) -> date | None:
    """Return the day on which a waiting request erases the member, or None if none is waiting."""
    return earliest_erasure_day(session, member) if member.erasure_unit else None
