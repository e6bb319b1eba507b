from collections.abc import Iterable, Sequence
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within, rows_by_id
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.schemas import AreaResponse, AreasQuery
from services.campaign.campaigns.models import Campaign


def list_areas(session: Session, tree: Tree, query: AreasQuery) -> Page[AreaResponse]:
    """Return the areas of a unit and its descendants, oldest first."""
    statement = select(Area).where(
        is_within(Area.unit, tree, query.unit), agrees(is_free(clock.now()), query.free)
    )
    areas = page(session, statement, (Area.created_at, Area.id), query, ascending=True)
    return Page(with_assignments(session, areas.items), areas.next)


def with_assignments(session: Session, areas: Sequence[Area]) -> list[AreaResponse]:
    """Build the response for each area, including its active assignment if it has one."""
    query = select(AreaAssignment).where(
        AreaAssignment.area_id.in_([area.id for area in areas]), is_active(clock.now())
    )
    assignments = {assignment.area_id: assignment for assignment in session.scalars(query)}
    return [
        from_attributes(
            AreaResponse,
            area,
            polygon=area.polygon or None,
            assignment=assignments.get(area.id),
        )
        for area in areas
    ]


def campaigns_of(
    session: Session, assignments: Iterable[AreaAssignment]
) -> dict[UUID | None, Campaign]:
    """The campaigns of the assignments, by id."""
    ids = {each.campaign_id for each in assignments if each.campaign_id is not None}
    return {each.id: each for each in rows_by_id(session, Campaign, ids).values()}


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
    """Return the SQL condition for areas with no assignment after the given time."""
    end = func.coalesce(AreaAssignment.ended_at, AreaAssignment.until)
    return ~exists().where(AreaAssignment.area_id == Area.id, end > since)
