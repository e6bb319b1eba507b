"""Stores an area's doors, and lists the next ones to visit.

A door has a `reference`, such as `2.3.1`, by which a phone reports it, and an `ordinal`, which is
its position in the walking order. Its `round` and `outcome` are those of its latest visit. A door
that was removed from the area, but is kept for its visits, has no ordinal and is never listed.
"""

from collections.abc import Iterable, Sequence
from functools import cache
from typing import Any, cast
from uuid import UUID, uuid5

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Row,
    Select,
    Table,
    bindparam,
    func,
    literal,
    select,
    union_all,
)
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import insert_ignore
from services.campaign.areas.models import NEVER_VISITED_ROUND, RETURN_LATER, Area, Door
from services.campaign.areas.summaries import AreaSummary

TOO_MANY_DOORS = "The area has fewer doors. Increase its `door_count` first."


# Phones run these queries constantly, and Core tables are faster than ORM classes.
DOOR_COLUMNS = cast("Table", Door.__table__).c


def door_id(area_id: UUID, reference: str) -> UUID:
    return uuid5(area_id, reference)


def door_row(area_id: UUID, reference: str, ordinal: int) -> dict[str, Any]:
    """Return the columns of a door that has no visits."""
    return {
        "id": door_id(area_id, reference),
        "area_id": area_id,
        "reference": reference,
        "ordinal": ordinal,
        "round": NEVER_VISITED_ROUND,
        "outcome": None,
        "visited_at": None,
    }


def new_door(area_id: UUID, reference: str, ordinal: int) -> Door:
    return Door(**door_row(area_id, reference, ordinal))


def append_doors(session: Session, area: AreaSummary, references: Sequence[str]) -> int:
    """Append new doors to an area's list and return the list's new length.

    The caller must have locked the area.
    """
    references_by_id = {door_id(area.id, reference): reference for reference in references}
    query = select(Door.id).where(Door.id.in_(references_by_id))
    listed_ids = set(session.scalars(query))
    count = count_listed_doors(session, [area.id])[area.id]
    doors = []
    for key, reference in references_by_id.items():
        if key not in listed_ids:
            count += 1
            doors.append(new_door(area.id, reference, count))
    if count > area.max_door_count:
        raise invalid("references", TOO_MANY_DOORS)
    insert_ignore(session, Door, doors)
    return count


def count_listed_doors(session: Session, area_ids: Iterable[UUID]) -> dict[UUID, int]:
    """Return how many doors are stored individually for each area, by area id."""
    # Reading the highest ordinal from the index is faster than counting rows.
    last = select(func.max(Door.ordinal)).where(Door.area_id == Area.id)
    query = select(Area.id, last.scalar_subquery().label("last")).where(Area.id.in_(area_ids))
    return {row.id: row.last or 0 for row in session.execute(query)}


def list_next_doors(session: Session, area: Area | AreaSummary, limit: int) -> list[Row[Any]]:
    """Return the next doors to visit, in walking order.

    Doors not yet visited in this round come first, followed by those marked `return_later`.
    """
    parameters = {"area_id": area.id, "limit": limit}
    doors = list(session.execute(_not_visited(area.round), parameters))
    if len(doors) < limit:
        parameters = {"area_id": area.id, "round": area.round, "limit": limit - len(doors)}
        doors += session.execute(_to_return_to(), parameters)
    return doors


# Cached, because building a statement takes as long as running it.
@cache
def _not_visited(current_round: int) -> CompoundSelect[Any]:
    """Select the doors that were never visited, or were last visited before `current_round`."""
    # Use one subquery per earlier round. Each subquery can then read the index in order, which is
    # fast even in a large area.
    earlier_rounds = range(NEVER_VISITED_ROUND, current_round)
    rounds = [_last_visited_in(literal(number)).subquery() for number in earlier_rounds]
    doors = union_all(*(select(round_query) for round_query in rounds))
    return doors.order_by("ordinal").limit(bindparam("limit"))


@cache
def _to_return_to() -> Select[Any]:
    return _last_visited_in(bindparam("round")).where(DOOR_COLUMNS.outcome == RETURN_LATER)


def _last_visited_in(round_number: ColumnElement[int]) -> Select[Any]:
    columns = (
        DOOR_COLUMNS.reference,
        DOOR_COLUMNS.ordinal,
        DOOR_COLUMNS.round,
        DOOR_COLUMNS.outcome,
        DOOR_COLUMNS.visited_at,
    )
    return (
        select(*columns)
        .where(DOOR_COLUMNS.area_id == bindparam("area_id"), DOOR_COLUMNS.round == round_number)
        .where(DOOR_COLUMNS.ordinal.is_not(None))
        .order_by(DOOR_COLUMNS.ordinal)
        .limit(bindparam("limit"))
    )
