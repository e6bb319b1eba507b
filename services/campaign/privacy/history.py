from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select, union
from sqlalchemy.orm import Session

from infra.privacy.schemas import HistoryEntry
from services.campaign.activities.attendance import Attendance, ProspectAttendance
from services.campaign.activities.models import Activity, Signup


def history_of(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    """Return the activities that the person came to or signed up for. Open ones have no unit."""
    came = union(
        select(Attendance.activity_id).where(Attendance.member_id.in_(ids)),
        select(ProspectAttendance.activity_id).where(ProspectAttendance.prospect_id.in_(ids)),
    )
    signed_up = select(Signup.activity_id).where(
        Signup.member_id.in_(ids) | Signup.prospect_id.in_(ids), Signup.status != "cancelled"
    )
    kinds = dict.fromkeys(session.scalars(signed_up), "signed_up")
    kinds |= dict.fromkeys(session.scalars(came), "attended")
    query = select(Activity).where(Activity.id.in_(kinds), Activity.status != "cancelled")
    return [
        HistoryEntry(
            on=each.held_on,
            kind=kinds[each.id],
            title=each.title,
            about_id=each.id,
            unit=None if each.open else each.unit,
        )
        for each in session.scalars(query.order_by(Activity.starts_at, Activity.id))
    ]
