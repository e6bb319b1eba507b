"""Maintains the party's workplace list."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import is_related
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.campaign.workplaces.models import Workplace
from services.campaign.workplaces.schemas import WorkplaceRequest


def add_workplace(
    session: Session, tree: Tree, request: WorkplaceRequest
) -> tuple[Workplace, bool]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        check_name_is_free(session, request.name)

    return create_one(
        session,
        Workplace(**vars(request)),
        check=check,
        is_replay=lambda stored: matches_request(stored, request),
    )


def check_name_is_free(session: Session, name: str) -> None:
    if unit := session.scalar(select(Workplace.unit).where(Workplace.name == name)):
        raise Conflict(
            f"The unit {unit} has a workplace of that name. If it is the same one, name it in "
            "your reports. Otherwise add the town to the name."
        )


def list_workplaces(session: Session, tree: Tree, query: UnitPageQuery) -> Page[Workplace]:
    """Return the workplaces of a unit and the units above and below it, sorted by name."""
    statement = select(Workplace).where(is_related(Workplace.unit, tree, query.unit))
    return page(session, statement, (Workplace.name,), query, ascending=True)
