"""Creates an area's doors from its building entrances, and lists the doors in walking order."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import asdict, dataclass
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
    delete,
    exists,
    func,
    literal,
    select,
    union_all,
    update,
)
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import insert_ignore, upsert_all
from services.campaign.areas.models import RETURN_LATER, Area, Door, Visit
from services.campaign.areas.queries import current_assignment
from services.campaign.areas.schemas import MAX_DOOR_COUNT, MAX_LISTED_DOORS, Entrance
from services.campaign.known_members import lock_merges

TOO_MANY_DOORS = "The area has fewer doors. Increase its `door_count` first."


# Phones run these queries constantly, and Core tables are faster than ORM classes.
AREAS = cast("Table", Area.__table__).c
DOORS = cast("Table", Door.__table__).c
AREA_SUMMARIES = (
    select(AREAS.id, AREAS.unit, AREAS.door_count, AREAS.round)
    .where(AREAS.id.in_(bindparam("area_ids", expanding=True)))
    # Lock rows in a fixed order to avoid deadlocks.
    .order_by(AREAS.id)
)
AREA_ASSIGNED = (
    "Somebody has the area, so its `entrances` can only get other labels. Take it back first."
)
ENTRANCE_MOVED = (
    "Visits in this round refer to the entrances by position. Keep their order and add new ones "
    "last, or begin the next round first."
)


@dataclass(frozen=True, slots=True)
class AreaSummary:
    """An area without its polygon, which is large."""

    id: UUID
    unit: str
    door_count: int | None
    round: int

    @property
    def max_door_count(self) -> int:
        return self.door_count or MAX_DOOR_COUNT


def area_summaries(
    session: Session, area_ids: Collection[UUID], *, lock: bool = False
) -> dict[UUID, AreaSummary]:
    """Return a summary of each area, by area id.

    If `lock` is true, the area rows are locked until the transaction ends. Until it ends, no visits
    can be logged in those areas, and no members can be merged.
    """
    if lock:
        lock_merges(session)
    query = AREA_SUMMARIES.with_for_update() if lock else AREA_SUMMARIES
    rows = session.execute(query, {"area_ids": area_ids})
    return {row.id: AreaSummary(*row) for row in rows}


def get_area_summary(session: Session, area_id: UUID, *, lock: bool = False) -> AreaSummary:
    area = area_summaries(session, [area_id], lock=lock).get(area_id)
    if area is None:
        raise NotFound("There is no such area.")
    return area


def door_id(area_id: UUID, reference: str) -> UUID:
    return uuid5(area_id, reference)


def new_door(area_id: UUID, reference: str, ordinal: int) -> Door:
    return Door(
        id=door_id(area_id, reference),
        area_id=area_id,
        reference=reference,
        ordinal=ordinal,
        round=0,
        outcome=None,
        visited_at=None,
    )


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
    # Use one subquery per earlier round. Each subquery can then read the index in order, which is
    # fast even in a large area.
    rounds = [_last_visited_in(literal(number)).subquery() for number in range(current_round)]
    doors = union_all(*(select(round_query) for round_query in rounds))
    return doors.order_by("ordinal").limit(bindparam("limit"))


@cache
def _to_return_to() -> Select[Any]:
    return _last_visited_in(bindparam("round")).where(DOORS.outcome == RETURN_LATER)


def _last_visited_in(number: ColumnElement[int]) -> Select[Any]:
    columns = (
        DOORS.reference,
        DOORS.ordinal,
        DOORS.round,
        DOORS.outcome,
        DOORS.visited_at,
    )
    return (
        select(*columns)
        .where(DOORS.area_id == bindparam("area_id"), DOORS.round == number)
        .where(DOORS.ordinal.is_not(None))
        .order_by(DOORS.ordinal)
        .limit(bindparam("limit"))
    )


def door_references(entrances: Sequence[Entrance]) -> list[str]:
    """Return a reference for each door, such as `2.3.1` for entrance 2, floor 3, door 1."""
    return [
        f"{number}.{floor}.{door}"
        for number, entrance in enumerate(entrances, start=1)
        for floor, doors in enumerate(entrance.floor_doors, start=1)
        for door in range(1, doors + 1)
    ]


def entrances_of(area: Area) -> list[Entrance]:
    return [Entrance(**entrance) for entrance in area.entrances]


def entrances_as_json(entrances: Sequence[Entrance]) -> list[dict[str, Any]]:
    """Return the entrances as JSON, without their null fields."""
    return [
        {name: value for name, value in asdict(entrance).items() if value is not None}
        for entrance in entrances
    ]


def door_count_of_entrances(entrances: Sequence[Entrance], door_count: int | None) -> int | None:
    """Return the number of doors in an area, or None if it is unknown.

    The result is `door_count` if given, and otherwise the number of doors in `entrances`. Raises
    Invalid if the entrances have more doors than `door_count`, or than an area may have.
    """
    doors = sum(sum(entrance.floor_doors) for entrance in entrances)
    if doors > MAX_LISTED_DOORS:
        message = f"Have {doors:,} doors. Create several areas of at most {MAX_LISTED_DOORS:,}."
        raise invalid("entrances", message)
    if door_count is not None and door_count < doors:
        message = f"The entrances have {doors} doors. Leave the number out, or send at least that."
        raise invalid("door_count", message)
    return door_count or (doors if has_counted_doors(entrances) else None)


def has_counted_doors(entrances: Sequence[Entrance]) -> bool:
    return bool(entrances) and all(entrance.floors for entrance in entrances)


def add_doors(session: Session, area: Area, entrances: Sequence[Entrance]) -> None:
    """Store a row for each door of the entrances.

    The caller must hold the area's row lock.
    """
    summary = AreaSummary(area.id, area.unit, area.door_count, area.round)
    append_doors(session, summary, door_references(entrances))


def change_entrances(
    session: Session, area: Area, entrances: Sequence[Entrance], door_count: int | None
) -> None:
    """Replace an area's entrances. The caller must hold the area's row lock.

    Raises Conflict if the doors change while the area is assigned, or if an entrance changes its
    position during a round with visits.
    """
    stored = entrances_of(area)
    visited_condition = exists().where(Door.area_id == area.id, Door.round == area.round)
    if _has_moved(stored, entrances) and session.scalar(select(visited_condition)):
        raise Conflict("doors_in_use", ENTRANCE_MOVED, {"entrances": [ENTRANCE_MOVED]})
    if [entrance.floor_doors for entrance in entrances] != [
        stored_entrance.floor_doors for stored_entrance in stored
    ]:
        area.door_count = door_count_of_entrances(entrances, door_count)
    if door_references(entrances) != door_references(stored):
        _replace_doors(session, area, door_references(entrances))
    area.entrances = entrances_as_json(entrances)


def _has_moved(before: Sequence[Entrance], after: Sequence[Entrance]) -> bool:
    """Whether any label is now at the position of another entrance."""
    labels = {entrance.label for entrance in before}
    pairs = zip(before, after, strict=False)
    return any(new.label != old.label and new.label in labels for old, new in pairs)


def _replace_doors(session: Session, area: Area, references: Sequence[str]) -> None:
    """Make `references` the area's list of doors, and keep all visits and counts."""
    if current_assignment(session, area.id) is not None:
        raise Conflict("doors_in_use", AREA_ASSIGNED, {"entrances": [AREA_ASSIGNED]})
    session.execute(update(Door).filter_by(area_id=area.id).values(ordinal=None))
    doors = [
        new_door(area.id, reference, number) for number, reference in enumerate(references, start=1)
    ]
    upsert_all(session, Door, doors, overwrite=["ordinal"])
    visited_condition = exists().where(Visit.door_id == Door.id)
    session.execute(delete(Door).filter_by(area_id=area.id, ordinal=None).where(~visited_condition))
