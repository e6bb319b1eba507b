"""Protects the areas that door-knocking activities hand out."""

from uuid import UUID

from sqlalchemy import String, cast, exists, select
from sqlalchemy.orm import Session

from infra.errors import Conflict
from services.campaign.activities.models import Activity


def check_area_unused(session: Session, area_id: UUID) -> None:
    """Raise Conflict if an activity lists the area."""
    lists_area = cast(Activity.areas, String).contains(str(area_id))
    if session.scalar(select(exists().where(lists_area))):
        raise Conflict("An activity lists the area. Remove the area from the activity first.")
