"""Keeps deleted areas out of door-knocking activities."""

from uuid import UUID

from sqlalchemy import String, cast, exists, select
from sqlalchemy.orm import Session

from infra.errors import Conflict
from services.campaign.activities.models import Activity


def unlist_area(session: Session, area_id: UUID) -> None:
    """Remove a locked area from held and cancelled activities, which officers cannot change.

    Raises Conflict if a planned activity lists the area.
    """
    lists_area = cast(Activity.areas, String).contains(str(area_id))
    query = select(Activity).where(lists_area, Activity.status != "planned")
    for activity in session.scalars(query.order_by(Activity.id).with_for_update()).all():
        activity.areas = [each for each in activity.areas if each != str(area_id)]
    if session.scalar(select(exists().where(lists_area, Activity.status == "planned"))):
        raise Conflict("An activity lists the area. Remove the area from the activity first.")
