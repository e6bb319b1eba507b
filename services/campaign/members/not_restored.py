"""Lists what a member lacks after the undo of a merge or a departure, because later work stands."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.privacy import HistoryEntry
from infra.localisation import clock
from services.campaign.activities.models import Activity, Signup
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.members.taken_records import find_taken


def list_not_restored(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    signup_ids = [taken.record_id for taken in find_taken(session, ids, "lost_seat")]
    waiting = select(Signup.activity_id).where(
        Signup.id.in_(signup_ids), Signup.status == "waiting"
    )
    kinds = dict.fromkeys(session.scalars(waiting), "seat")
    kinds |= {taken.record_id: "leader" for taken in find_taken(session, ids, "lost_leader")}
    upcoming = select(Activity).where(
        Activity.id.in_(kinds), Activity.ends_at > clock.now(), ~Activity.board_only
    )
    entries = [
        HistoryEntry(
            on=activity.held_on,
            kind=kinds[activity.id],
            title=activity.title,
            about_id=activity.id,
            unit=None if activity.open else activity.unit,
        )
        for activity in session.scalars(upcoming.order_by(Activity.starts_at, Activity.id))
    ]
    assignment_ids = [taken.record_id for taken in find_taken(session, ids, "lost_area")]
    areas = select(Area).join(AreaAssignment).where(AreaAssignment.id.in_(assignment_ids))
    return entries + [
        HistoryEntry(on=None, kind="area", title=area.name, about_id=area.id, unit=area.unit)
        for area in session.scalars(areas.order_by(Area.name))
    ]
