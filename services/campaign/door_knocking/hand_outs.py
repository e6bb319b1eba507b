"""Hands out free areas to volunteers, and takes them back.

To hand out an area is to assign whichever free area is next, among those of a unit or an activity.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy import ColumnElement, SQLColumnExpression, exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.idempotent_create import ID_IN_USE, was_created_by_caller
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from services.campaign.activities.models import Activity
from services.campaign.areas.assignments import (
    assign_area,
    check_assignment,
    is_replay,
    release_assignments,
)
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.progress import ASSIGNMENT_IN_ROUND_CONDITION, area_status
from services.campaign.areas.queries import active_assignment_condition, current_assignment
from services.campaign.areas.schemas import AreaAssignmentRequest
from services.campaign.areas.use_cases import lock_unit
from services.campaign.door_knocking.schemas import MAX_PHONES, PhoneSubject


@dataclass(frozen=True, kw_only=True)
class HandOutRequest(AreaAssignmentRequest):
    """A request to assign a volunteer the next free area of a unit or a door-knocking activity."""

    unit: UnitCode | None = None
    activity_id: UUID | None = None

    def __post_init__(self) -> None:
        if (self.unit is None) == (self.activity_id is None):
            raise ValidationError("Name a unit or an activity.", "unit")


@dataclass(frozen=True, kw_only=True)
class TakeBackRequest:
    """A request to release some volunteers' areas in a unit and all units below it."""

    unit: UnitCode
    assignees: Annotated[list[PhoneSubject], Length(1, MAX_PHONES)]


def hand_out_area_of_unit(
    session: Session,
    tree: Tree,
    unit: str,
    request: HandOutRequest,
    campaign_id: UUID | None = None,
    canvass_started_at: datetime | None = None,
) -> Created[AreaAssignment]:
    """Assign one of the unit's areas. If it has chosen some for the campaign, one of those."""
    lock_unit(session, unit)
    if stored := _find_replayed(session, request):
        return Created(stored, is_new=False)
    check_assignment(tree, unit, request.assigned_at, request.until)
    eligible_condition = Area.unit == unit
    chosen_condition = eligible_condition & (Area.campaign_id == campaign_id)
    if campaign_id is not None and session.scalar(select(exists().where(chosen_condition))):
        eligible_condition = chosen_condition
    area = _lock_next_area(session, eligible_condition, request)
    return assign_area(
        session, tree, area, request, campaign_id=campaign_id, canvass_started_at=canvass_started_at
    )


def hand_out_area_of_activity(
    session: Session,
    tree: Tree,
    activity: Activity,
    request: HandOutRequest,
    campaign_id: UUID | None = None,
    canvass_started_at: datetime | None = None,
) -> Created[AreaAssignment]:
    lock_unit(session, activity.unit)
    if stored := _find_replayed(session, request):
        return Created(stored, is_new=False)
    if not activity.areas:
        raise invalid("activity_id", "The activity has no areas. Add some to it first.")
    if activity.status == "cancelled":
        raise Conflict("activity_cancelled", "The activity was cancelled. Restore it first.")
    check_assignment(tree, activity.unit, request.assigned_at, request.until)
    activity_areas_condition = Area.id.in_([UUID(area_id) for area_id in activity.areas])
    area = _lock_next_area(session, activity_areas_condition, request)
    campaign_id = campaign_id or activity.campaign_id
    return assign_area(
        session,
        tree,
        area,
        request,
        activity_id=activity.id,
        campaign_id=campaign_id,
        canvass_started_at=canvass_started_at,
    )


def _find_replayed(session: Session, request: HandOutRequest) -> AreaAssignment | None:
    """Return the assignment that this request created earlier, or None if the id is new.

    Raises Conflict if the id was used with other values, or by another caller than the one whose
    request is being handled.
    """
    stored = session.get(AreaAssignment, request.id)
    if stored is None:
        return None
    if not was_created_by_caller(stored) or not is_replay(stored, request):
        raise Conflict("id_in_use", ID_IN_USE)
    return stored


def _lock_next_area(
    session: Session, eligible_condition: ColumnElement[bool], request: HandOutRequest
) -> Area:
    """Lock and return the next free area. Raises Conflict if there is none."""
    free_condition = area_status(request.assigned_at or clock.now()) == "free"
    query = (
        select(Area)
        .where(eligible_condition, free_condition)
        .order_by(*_hand_out_order())
        .limit(1)
        .with_for_update()
        # Overwrite any older values of the area that the session has already loaded.
        .execution_options(populate_existing=True)
    )
    while True:
        area = session.scalars(query).one_or_none()
        if area is None:
            raise Conflict("no_free_area", "No area is free. Every area is assigned or done.")
        # Another request may have assigned the area while this one waited for the lock. That
        # request has now committed, so running the query again skips the area.
        if current_assignment(session, area.id) is None:
            return area


def _hand_out_order() -> list[SQLColumnExpression[Any]]:
    """Return the sort keys by which areas are handed out, the most important first.

    1. Areas in an earlier round come before areas in a later round.
    2. Smaller areas come before areas that cover a whole election district.
    3. Areas that nobody has had in this round come before those that somebody has given back.
    4. Older areas come before newer areas.
    """
    # An area that is created from a district's border has no entrances, and is not `exclusive`,
    # which means that other areas may overlap it.
    whole_district_condition = ~Area.exclusive & (func.json_array_length(Area.entrances) == 0)
    assigned_in_round_condition = exists().where(ASSIGNMENT_IN_ROUND_CONDITION)
    # False sorts before true, so the areas that meet a condition come last.
    return [
        Area.round,
        whole_district_condition,
        assigned_in_round_condition,
        Area.created_at,
        Area.id,
    ]


def take_back_areas(session: Session, tree: Tree, unit: str, assignees: Collection[str]) -> None:
    """Release the areas that these volunteers have, in and below a unit."""
    now = clock.now()
    query = select(AreaAssignment).where(
        AreaAssignment.assignee.in_(assignees),
        subtree_condition(AreaAssignment.unit, tree, unit),
        active_assignment_condition(now),
    )
    held = session.scalars(query.order_by(AreaAssignment.id).with_for_update()).all()
    release_assignments(session, held, now)
