"""Assigns the next free area of a unit or a door-knocking activity to a volunteer."""

from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import ID_IN_USE, is_of_caller
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.areas.assignments import assign_area, check_assignment, is_replay
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.queries import current_assignment
from services.campaign.areas.statuses import IN_CURRENT_ROUND, area_status
from services.campaign.areas.use_cases import lock_unit
from services.campaign.hand_outs.schemas import HandOutRequest


def hand_out_area_of_unit(
    session: Session, tree: Tree, unit: str, request: HandOutRequest
) -> tuple[AreaAssignment, bool]:
    lock_unit(session, unit)
    stored = session.get(AreaAssignment, request.id)
    if stored is not None:
        _check_replay(stored, request)
        return stored, False
    check_assignment(tree, unit, request.assigned_at, request.until)
    area = _lock_next_area(session, Area.unit == unit, request)
    return assign_area(session, tree, area, request)


def hand_out_area_of_activity(
    session: Session, tree: Tree, activity: Activity, request: HandOutRequest
) -> tuple[AreaAssignment, bool]:
    lock_unit(session, activity.unit)
    stored = session.get(AreaAssignment, request.id)
    if stored is not None:
        _check_replay(stored, request)
        return stored, False
    if not activity.areas:
        raise invalid("activity_id", "The activity has no areas. Add some to it first.")
    if activity.status == "cancelled":
        raise Conflict("The activity was cancelled. Restore it first.")
    check_assignment(tree, activity.unit, request.assigned_at, request.until)
    is_of_activity = Area.id.in_([UUID(area_id) for area_id in activity.areas])
    area = _lock_next_area(session, is_of_activity, request)
    return assign_area(
        session, tree, area, request, activity_id=activity.id, campaign_id=activity.campaign_id
    )


def _check_replay(stored: AreaAssignment, request: HandOutRequest) -> None:
    same_place = stored.activity_id == request.activity_id and request.unit in (None, stored.unit)
    if not (is_of_caller(stored) and same_place and is_replay(stored, request)):
        raise Conflict(ID_IN_USE)


def _lock_next_area(
    session: Session, is_eligible: ColumnElement[bool], request: HandOutRequest
) -> Area:
    """Lock and return the next free area. Raises Conflict if there is none.

    Areas in an earlier door-knocking round come first. Within a round, areas that have not been
    assigned yet come first. Remaining ties go to the area that was created first.

    A whole election district has no addresses and is not exclusive. It comes last in its round.
    """
    in_round = exists().where(IN_CURRENT_ROUND)
    is_whole_district = ~Area.exclusive & (func.json_array_length(Area.entrances) == 0)
    query = (
        select(Area)
        .where(is_eligible, area_status(request.assigned_at or clock.now()) == "free")
        .order_by(Area.round, is_whole_district, in_round, Area.created_at, Area.id)
        .limit(1)
        .execution_options(populate_existing=True)
    )
    while (area := session.scalars(query.with_for_update()).one_or_none()) is not None:
        # Another request may have taken the area while this one waited for the lock.
        if current_assignment(session, area.id) is None:
            return area
    raise Conflict("No area is free. Every area is assigned or done.")
