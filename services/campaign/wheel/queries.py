from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_related
from infra.errors import NotFound, invalid
from infra.organisation.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.campaign.wheel.models import Wheel, WheelEntry


def list_wheels(
    session: Session, tree: Tree, query: UnitPageQuery, drafts_of: Sequence[str] | None
) -> Page[Wheel]:
    """Return the yearly plans of a unit, its ancestors and descendants, latest first.

    `drafts_of` lists the units whose draft plans are included. Pass None to include all drafts.
    """
    statement = select(Wheel).where(is_related(Wheel.unit, tree, query.unit))
    if drafts_of is not None:
        statement = statement.where(or_(Wheel.published_at.is_not(None), Wheel.unit.in_(drafts_of)))
    return page(session, statement, (Wheel.starts_on, Wheel.id), query)


def get_entry(
    session: Session, wheel_id: UUID, entry_id: UUID, *, lock: bool = False
) -> WheelEntry:
    query = select(WheelEntry).where(WheelEntry.id == entry_id, WheelEntry.wheel_id == wheel_id)
    entry = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if entry is None:
        raise NotFound("The wheel has no such entry.")
    return entry


def entries_of_wheel(session: Session, wheel_id: UUID) -> Sequence[WheelEntry]:
    """Return all entries, including withdrawn ones, ordered by start date."""
    query = select(WheelEntry).where(WheelEntry.wheel_id == wheel_id)
    return session.scalars(query.order_by(WheelEntry.from_on, WheelEntry.id)).all()


def active_entries(session: Session, wheel_id: UUID) -> list[WheelEntry]:
    entries = entries_of_wheel(session, wheel_id)
    return [entry for entry in entries if entry.withdrawn_at is None]


def check_entry(session: Session, tree: Tree, entry_id: UUID | None, unit: str) -> None:
    """Raise Invalid unless an activity of the unit can belong to the entry. None passes."""
    if entry_id is None:
        return
    entry = session.get(WheelEntry, entry_id)
    if entry is None or not entry.reaches(tree, unit):
        raise invalid(
            "entry_id", "The unit's wheels have no such entry. `GET /wheels` lists the wheels."
        )
