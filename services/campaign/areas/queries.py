from collections.abc import Iterable, Sequence
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, rows_by_id, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.progress import (
    CURRENT_ROUND_CONDITION,
    AreaRound,
    area_status,
    doors_left_in_round,
    round_size,
    share_knocked,
)
from services.campaign.areas.schemas import (
    AreaAssignmentResponse,
    AreaResponse,
    AreasQuery,
    GeoPolygon,
)
from services.campaign.campaigns.campaigns import Campaign


def list_areas(session: Session, tree: Tree, query: AreasQuery) -> Page[AreaResponse]:
    """Return the areas of a unit and its descendants, oldest first."""
    statement = select(Area).where(subtree_condition(Area.unit, tree, query.unit))
    statement = statement.where(*equality_filters(Area, query, "district", "campaign_id"))
    if query.status is not None:
        statement = statement.where(area_status(clock.now()) == query.status)
    areas = page(session, statement, (Area.created_at, Area.id), query, ascending=True)
    return Page(describe_areas(session, areas.items), areas.next)


def describe_areas(session: Session, areas: Sequence[Area]) -> list[AreaResponse]:
    """Build the response for each area, with its status, progress and active assignment."""
    now = clock.now()
    status = area_status(now).label("status")
    doors_left = doors_left_in_round().label("doors_left")
    conversations = func.coalesce(AreaRound.conversations, 0).label("conversations")
    knocked = func.coalesce(AreaRound.doors, 0).label("knocked")
    size = round_size().label("size")
    query = (
        select(Area.id, status, doors_left, conversations, knocked, size, AreaAssignment)
        .select_from(Area)
        .outerjoin(AreaRound, CURRENT_ROUND_CONDITION)
        .outerjoin(
            AreaAssignment, (AreaAssignment.area_id == Area.id) & active_assignment_condition(now)
        )
        .where(Area.id.in_([area.id for area in areas]))
    )
    states = {row.id: row for row in session.execute(query)}
    return [
        from_attributes(
            AreaResponse,
            area,
            polygon=GeoPolygon(**area.polygon) if area.polygon else None,
            # Pass the stored dicts, since `Entrance` objects would add null fields to the JSON.
            entrances=area.entrances,  # type: ignore[arg-type]
            status=state.status,
            doors_left=state.doors_left,
            share=share_knocked(state.knocked, state.size),
            conversations=state.conversations,
            assignment=state.AreaAssignment,
        )
        for area in areas
        # Another request may have deleted the area since it was read.
        if (state := states.get(area.id))
    ]


def list_assignments(
    session: Session, area_id: UUID, paging: Paging
) -> Page[AreaAssignmentResponse]:
    """Return an area's assignments, latest first."""
    statement = select(AreaAssignment).where(AreaAssignment.area_id == area_id)
    rows = page(session, statement, (AreaAssignment.assigned_at, AreaAssignment.id), paging)
    return Page([from_attributes(AreaAssignmentResponse, row) for row in rows.items], rows.next)


def campaigns_of(
    session: Session, assignments: Iterable[AreaAssignment]
) -> dict[UUID | None, Campaign]:
    """Return the assignments' campaigns by id. The key type allows looking up an id of None."""
    ids = {
        assignment.campaign_id for assignment in assignments if assignment.campaign_id is not None
    }
    return {campaign.id: campaign for campaign in rows_by_id(session, Campaign, ids).values()}


def current_assignment(session: Session, area_id: UUID) -> AreaAssignment | None:
    query = select(AreaAssignment).where(
        AreaAssignment.area_id == area_id, active_assignment_condition(clock.now())
    )
    return session.scalars(query).one_or_none()


def assigned_conflict(assignment: AreaAssignment) -> Conflict:
    """Build the Conflict error for an assigned area, without revealing the assignee."""
    return Conflict(
        "area_assigned", f"The area is assigned until {clock.rfc3339(assignment.until)}."
    )


def active_assignment_condition(now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition for assignments that have not ended."""
    return AreaAssignment.ended_at.is_(None) & (AreaAssignment.until > now)
