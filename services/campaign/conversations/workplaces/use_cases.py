"""The workplaces that the party visits. Conversation reports and activities use their names."""

import unicodedata
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, String, UniqueConstraint, and_, exists, func, select, update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.database import Created
from infra.database.idempotent_create import Editable, create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import related_unit_condition, subtree_condition
from infra.events.versions import next_version_in_sql
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.workplaces.schemas import (
    ReachedResponse,
    ReachedWorkplace,
    WorkplaceActivity,
    WorkplaceRequest,
    WorkplaceResponse,
)


class Workplace(Editable):
    """A workplace on the party's list. Names are unique, whatever their capitals and spaces."""

    __tablename__ = "workplace"
    __table_args__ = (UniqueConstraint("name"),)

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    name: Mapped[str] = mapped_column(String(200))


def add_workplace(session: Session, tree: Tree, request: WorkplaceRequest) -> Created[Workplace]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        check_name_is_free(session, request.name, request.id)

    return create_one(
        session,
        Workplace(**vars(request), digest=digest(request)),
        check=check,
        is_replay=lambda stored: stored.is_replay(request),
    )


def check_name_is_free(session: Session, name: str, own_id: UUID) -> None:
    # The names are compared here, because SQLite knows the case of only a to z.
    wanted = _comparable(name)
    others = select(Workplace.unit, Workplace.name).where(Workplace.id != own_id)
    for unit, other_name in session.execute(others).all():
        if _comparable(other_name) == wanted:
            raise Conflict(
                "workplace_name_in_use",
                f"The unit {unit} has a workplace of that name. If it is the same one, name it in "
                "your reports. Otherwise add the town to the name.",
            )


def _comparable(name: str) -> list[str]:
    return unicodedata.normalize("NFKC", name).casefold().split()


def list_workplaces(session: Session, tree: Tree, query: UnitPageQuery) -> Page[Workplace]:
    """Return the workplaces of a unit and the units above and below it, sorted by name."""
    statement = select(Workplace).where(related_unit_condition(Workplace.unit, tree, query.unit))
    return page(session, statement, (Workplace.name,), query, ascending=True)


def describe_workplace(
    session: Session, tree: Tree, workplace: Workplace, unit: str
) -> WorkplaceResponse:
    """Return the workplace with the activities that `unit` and the units below it have there."""
    query = (
        select(Activity)
        .where(_held_at_condition(tree, workplace), subtree_condition(Activity.unit, tree, unit))
        .where(Activity.status != "cancelled", ~Activity.board_only)
        .order_by(Activity.starts_at.desc(), Activity.id)
    )
    activities = [
        from_attributes(WorkplaceActivity, activity) for activity in session.scalars(query)
    ]
    return from_attributes(WorkplaceResponse, workplace, activities=activities)


def rename_workplace(session: Session, tree: Tree, workplace: Workplace, name: str) -> None:
    """Rename a locked workplace, and update the conversation reports and activities naming it."""
    if name == workplace.name:
        return
    check_name_is_free(session, name, workplace.id)
    session.execute(update(Conversation).filter_by(workplace=workplace.name).values(workplace=name))
    activities = update(Activity).where(_held_at_condition(tree, workplace))
    version = next_version_in_sql(session, Activity.version)
    session.execute(activities.values(place=name, version=version))
    workplace.name = name
    try:
        session.flush()
    except IntegrityError as error:
        raise Conflict(
            "workplace_name_in_use", "Another workplace has just got that name. Add the town to it."
        ) from error


def delete_workplace(session: Session, workplace: Workplace) -> None:
    """Delete a locked workplace. Raises Conflict if it has a report that is not voided."""
    reported_condition = exists().where(
        Conversation.workplace == workplace.name, Conversation.voided_at.is_(None)
    )
    if session.scalar(select(reported_condition)):
        raise Conflict(
            "workplace_in_use",
            "The workplace has reports of conversations. Void them first, or keep it.",
        )
    session.delete(workplace)


def _held_at_condition(tree: Tree, workplace: Workplace) -> ColumnElement[bool]:
    # Match the unit too, because another town can have a place of the same name.
    return and_(
        Activity.place == workplace.name, subtree_condition(Activity.unit, tree, workplace.unit)
    )


def workplaces_reached(session: Session, tree: Tree, unit: str, year: int) -> ReachedResponse:
    """Count the workplaces where a unit and its sub-units had conversations in a year."""
    sums = (func.sum(Conversation.count), func.max(Conversation.held_on))
    query = select(Conversation.workplace, *sums).where(
        # Filter on the unit even for the whole party, so that the query uses the index.
        Conversation.unit.in_(tree.subtree(unit)),
        Conversation.held_on.between(date(year, 1, 1), date(year, 12, 31)),
        Conversation.workplace.is_not(None),
        Conversation.voided_at.is_(None),
    )
    rows = session.execute(query.group_by(Conversation.workplace).order_by(Conversation.workplace))
    reached = [
        ReachedWorkplace(name=str(name), conversations=count, last_held_on=day)
        for name, count, day in rows
    ]
    return ReachedResponse(
        unit=unit,
        year=year,
        workplaces=len(reached),
        conversations=sum(workplace.conversations for workplace in reached),
        by_workplace=reached,
    )
