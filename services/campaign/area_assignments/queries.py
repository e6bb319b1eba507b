from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Conflict
from services.campaign.area_assignments.models import AreaAssignment
from services.campaign.areas.models import Area


def current_assignment(session: Session, area_id: UUID) -> AreaAssignment | None:
    query = select(AreaAssignment).where(AreaAssignment.area_id == area_id, is_active(clock.now()))
    return session.scalars(query).one_or_none()


def assigned_conflict(assignment: AreaAssignment) -> Conflict:
    """Build the Conflict error for an assigned area, without revealing the assignee."""
    return Conflict(f"The area is assigned until {clock.rfc3339(assignment.until)}.")


def is_active(now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition for assignments that have not ended."""
    return AreaAssignment.ended_at.is_(None) & (AreaAssignment.until > now)


def is_free(since: datetime) -> ColumnElement[bool]:
    """Return the SQL condition for areas that have been unassigned since `since`."""
    end = func.coalesce(AreaAssignment.ended_at, AreaAssignment.until)
    return ~exists().where(AreaAssignment.area_id == Area.id, end > since)
