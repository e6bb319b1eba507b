from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.area_assignments.models import AreaAssignment
from services.campaign.area_assignments.queries import is_active, is_free
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaResponse, AreasQuery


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
