"""Finds which volunteer was assigned a door-knocking area at a given time."""

from collections import defaultdict
from collections.abc import Collection, Iterable
from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.campaign.areas.models import AreaAssignment

CLOCK_TOLERANCE = timedelta(minutes=10)
"""The allowed clock skew between a phone and the server."""


def assignments_of_areas(
    session: Session, area_ids: Collection[UUID]
) -> dict[UUID, list[AreaAssignment]]:
    """Return, by area id, every assignment of these areas to a volunteer, oldest first."""
    assignments: defaultdict[UUID, list[AreaAssignment]] = defaultdict(list)
    query = select(AreaAssignment).where(AreaAssignment.area_id.in_(area_ids))
    for assignment in session.scalars(query.order_by(AreaAssignment.assigned_at)):
        assignments[assignment.area_id].append(assignment)
    return assignments


def assignment_at(
    assignments: Iterable[AreaAssignment], instant: datetime
) -> AreaAssignment | None:
    """Return the assignment that was active at the given time, or None.

    If none was active, the search is repeated with each assignment extended by CLOCK_TOLERANCE at
    both ends.

    Clock skew between replicas can make assignments overlap. In that case the latest assignment is
    returned.
    """
    assignments = list(assignments)
    for tolerance in (timedelta(0), CLOCK_TOLERANCE):
        for assignment in reversed(assignments):
            if assignment.assigned_at - tolerance <= instant < _end(assignment) + tolerance:
                return assignment
    return None


def assignment_on(assignments: Iterable[AreaAssignment], day: date) -> AreaAssignment | None:
    """Return the latest assignment of an area to a volunteer that was active during `day`."""
    active = []
    for assignment in assignments:
        last_instant = _end(assignment) - timedelta(microseconds=1)
        if clock.day_of(assignment.assigned_at) <= day <= clock.day_of(last_instant):
            active.append(assignment)
    return active[-1] if active else None


def _end(assignment: AreaAssignment) -> datetime:
    return assignment.ended_at or assignment.until
