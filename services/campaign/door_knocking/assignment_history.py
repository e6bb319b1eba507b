"""Finds which volunteer was assigned a door-knocking area at a given time."""

from collections import defaultdict
from collections.abc import Collection, Iterable
from datetime import date, datetime, timedelta
from uuid import UUID, uuid5

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.models import AreaAssignment
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.schemas import DoorConversations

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


def check_campaign_day(
    tree: Tree, assignment: AreaAssignment, campaign: Campaign | None, field: str, day: date
) -> None:
    """Raise Invalid if the area was assigned for a campaign that is not running on `day`.

    `field` is the name of the request field that the error refers to.
    """
    if campaign is None or (campaign.includes(tree, assignment.unit) and campaign.is_open(day)):
        return
    last = f" to {campaign.last_day}" if campaign.last_day else ""
    period = f"The area is for a campaign from {campaign.starts_on}{last}."
    raise invalid(field, f"{period} After the campaign, release the area and get it again.")


def door_report(
    assignment: AreaAssignment,
    report_id: UUID,
    day: date,
    count: int,
    topics: list[str],
    part: str = "conversation",
) -> DoorConversations:
    """Build the report of the conversations held at one door, or in one area during a day."""
    return DoorConversations(
        id=uuid5(report_id, part),
        area_id=assignment.area_id,
        round=assignment.round,
        door_report_id=report_id,
        topic_group=uuid5(assignment.id, f"held on {day}, logged on {clock.today()}"),
        unit=assignment.unit,
        arena="door",
        held_on=day,
        count=count,
        campaign_id=assignment.campaign_id,
        topics=topics,
        logged_by=assignment.assignee,
        workplace=None,
    )
