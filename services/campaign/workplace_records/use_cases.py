"""Reports and activities refer to a workplace by its name."""

from sqlalchemy import ColumnElement, and_, exists, select, update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from infra.database.queries import is_within
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.conversations.models import Conversation
from services.campaign.workplace_records.schemas import WorkplaceActivity, WorkplaceResponse
from services.campaign.workplaces.models import Workplace
from services.campaign.workplaces.use_cases import check_name_is_free


def describe_workplace(
    session: Session, tree: Tree, workplace: Workplace, unit: str
) -> WorkplaceResponse:
    """Return the workplace with the activities that `unit` and the units below it have there."""
    query = (
        select(Activity)
        .where(_is_held_at(tree, workplace), is_within(Activity.unit, tree, unit))
        .where(Activity.status != "cancelled")
        .order_by(Activity.starts_at.desc(), Activity.id)
    )
    activities = [from_attributes(WorkplaceActivity, each) for each in session.scalars(query)]
    return from_attributes(WorkplaceResponse, workplace, activities=activities)


def rename_workplace(session: Session, tree: Tree, workplace: Workplace, name: str) -> None:
    """Rename a workplace, also in its reports and activities. The caller must hold its row lock."""
    if name == workplace.name:
        return
    check_name_is_free(session, name)
    session.execute(update(Conversation).filter_by(workplace=workplace.name).values(workplace=name))
    activities = update(Activity).where(_is_held_at(tree, workplace))
    session.execute(activities.values(place=name, version=Activity.version + 1))
    workplace.name = name
    try:
        session.flush()
    except IntegrityError as error:
        raise Conflict("Another workplace has just got that name. Add the town to it.") from error


def delete_workplace(session: Session, workplace: Workplace) -> None:
    """The caller must hold the workplace's row lock."""
    has_reports = exists().where(
        Conversation.workplace == workplace.name, Conversation.voided_at.is_(None)
    )
    if session.scalar(select(has_reports)):
        raise Conflict("The workplace has reports of conversations. Void them first, or keep it.")
    session.delete(workplace)


def _is_held_at(tree: Tree, workplace: Workplace) -> ColumnElement[bool]:
    # Another town can have a place of the same name.
    return and_(Activity.place == workplace.name, is_within(Activity.unit, tree, workplace.unit))
