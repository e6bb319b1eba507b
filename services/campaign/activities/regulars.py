"""Lists the members who usually attend a unit's activities, to suggest them as attendees."""

from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.domain.organisation.departures import departed
from services.campaign.activities.attendance import Attendance
from services.campaign.activities.models import Activity
from services.campaign.known_members import MemberDeparture

MAX_REGULARS = 40
REGULARS_PERIOD = timedelta(days=365)


@dataclass(frozen=True)
class Regulars:
    members: list[UUID]
    """The ids of the members, starting with those who attend most often."""


def list_regulars(session: Session, activity: Activity) -> Regulars:
    """Return the current members who came most often to the unit's activities in the past year.

    Members who came to the same series as `activity` are listed first. Board meetings are counted
    separately from other activities, because only the board may know who came to them.
    """
    times_attended = func.count(Activity.id.distinct())
    times_in_series = times_attended.filter(
        Activity.series_id.is_not(None), Activity.series_id == activity.series_id
    )
    query = (
        select(Attendance.member_id)
        .join(Activity)
        .where(
            Activity.unit == activity.unit,
            Activity.board_only == activity.board_only,
            Activity.held_on >= activity.held_on - REGULARS_PERIOD,
            Activity.id != activity.id,
        )
        .group_by(Attendance.member_id)
        .order_by(times_in_series.desc(), times_attended.desc(), func.max(Activity.held_on).desc())
    )
    member_ids = session.scalars(query.order_by(Attendance.member_id).limit(MAX_REGULARS)).all()
    former = departed(session, MemberDeparture, member_ids)
    return Regulars([member_id for member_id in member_ids if member_id not in former])
