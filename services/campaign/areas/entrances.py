"""Derives an area's doors from its building entrances, and updates them when those change.

An entrance has a label, such as "Storgatan 4", and `floor_doors`, the number of doors on each
floor. For example, [2, 1] at the area's first entrance gives the doors `1.1.1`, `1.1.2` and
`1.2.1`. If nobody has counted an entrance's doors, its `floor_doors` is empty.

An area's `door_count` is its total number of doors. It may exceed the doors of its entrances,
because an officer can also state the number without listing the doors.
"""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, invalid
from infra.database import insert_all, upsert_all
from services.campaign.areas.doors import door_row
from services.campaign.areas.models import Area, Door, Visit
from services.campaign.areas.queries import current_assignment
from services.campaign.areas.schemas import MAX_LISTED_DOORS, Entrance

DOORS_BETWEEN_PAUSES = 5000
AREA_ASSIGNED = (
    "Somebody has the area, so its `entrances` can only get other labels. Take it back first."
)
ENTRANCE_MOVED = (
    "Visits in this round refer to the entrances by position. Keep their order and add new ones "
    "last, or begin the next round first."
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


def labels_and_doors(entrances: Sequence[Entrance]) -> list[tuple[str, list[int]]]:
    """Return the entrances in a form that is the same however their doors were written."""
    return [(entrance.label, entrance.floor_doors) for entrance in entrances]


def door_count_of_entrances(entrances: Sequence[Entrance], door_count: int | None) -> int | None:
    """Return the number of doors in an area, or None if it is unknown.

    The result is `door_count` if given. Otherwise it is the sum of the entrances' doors, provided
    that every entrance has been counted. Raises Invalid if the entrances have more doors than
    `door_count`, or than an area may have.
    """
    doors = sum(sum(entrance.floor_doors) for entrance in entrances)
    if doors > MAX_LISTED_DOORS:
        message = f"Have {doors:,} doors. Create several areas of at most {MAX_LISTED_DOORS:,}."
        raise invalid("entrances", message)
    if door_count is not None and door_count < doors:
        message = f"The entrances have {doors} doors. Leave the number out, or send at least that."
        raise invalid("door_count", message)
    if door_count is not None:
        return door_count
    return doors if has_counted_doors(entrances) else None


def has_counted_doors(entrances: Sequence[Entrance]) -> bool:
    """Return whether there are entrances, and the doors of each have been counted."""
    return bool(entrances) and all(entrance.floors for entrance in entrances)


def add_doors(session: Session, new_areas: Sequence[Area]) -> None:
    """Store a row for each door of the areas, which this transaction has created."""
    doors = (
        door_row(area.id, reference, number)
        for area in new_areas
        for number, reference in enumerate(door_references(entrances_of(area)), start=1)
    )
    for chunk in in_chunks(doors, DOORS_BETWEEN_PAUSES):
        insert_all(session, Door, chunk)


def change_entrances(
    session: Session, area: Area, entrances: Sequence[Entrance], door_count: int | None
) -> None:
    """Replace an area's entrances. The caller must hold the area's row lock.

    If the floors or doors change, the area's `door_count` becomes the given `door_count`, or is
    derived from the entrances if that is None.

    Raises Conflict if the doors change while the area is assigned, or if an entrance changes its
    position during a round with visits.
    """
    old_entrances = entrances_of(area)
    if _has_moved(old_entrances, entrances) and _has_visits_in_round(session, area):
        raise Conflict("doors_in_use", ENTRANCE_MOVED, {"entrances": [ENTRANCE_MOVED]})
    if _layout(entrances) != _layout(old_entrances):
        area.door_count = door_count_of_entrances(entrances, door_count)
    # The layout can change while the doors stay the same. For example, appending an entrance that
    # nobody has counted makes the total unknown, but adds no door.
    references = door_references(entrances)
    if references != door_references(old_entrances):
        _replace_doors(session, area, references)
    area.entrances = entrances_as_json(entrances)


def _layout(entrances: Sequence[Entrance]) -> list[list[int]]:
    return [entrance.floor_doors for entrance in entrances]


def _has_visits_in_round(session: Session, area: Area) -> bool:
    visited_condition = exists().where(Door.area_id == area.id, Door.round == area.round)
    return bool(session.scalar(select(visited_condition)))


def _has_moved(before: Sequence[Entrance], after: Sequence[Entrance]) -> bool:
    """Return whether an entrance has taken the position of another, judging by their labels.

    For example, changing ["4 A", "4 B"] to ["4 B"] moves 4 B to the first position, where it would
    inherit the visits of 4 A. Changing the list to ["4 C", "4 B"] only renames the first entrance.
    """
    old_labels = {entrance.label for entrance in before}
    pairs = zip(before, after, strict=False)
    return any(new.label != old.label and new.label in old_labels for old, new in pairs)


def _replace_doors(session: Session, area: Area, references: Sequence[str]) -> None:
    """Make `references` the area's list of doors, and keep all visits and counts."""
    if current_assignment(session, area.id) is not None:
        raise Conflict("doors_in_use", AREA_ASSIGNED, {"entrances": [AREA_ASSIGNED]})
    # Take every door off the list by clearing its ordinal, and then number the doors that belong on
    # the new list. A door that already exists keeps its state.
    session.execute(update(Door).filter_by(area_id=area.id).values(ordinal=None))
    doors = [
        door_row(area.id, reference, number) for number, reference in enumerate(references, start=1)
    ]
    upsert_all(session, Door, doors, overwrite=["ordinal"])
    # Delete the doors that are still off the list, unless a visit refers to them.
    visited_condition = exists().where(Visit.door_id == Door.id)
    session.execute(delete(Door).filter_by(area_id=area.id, ordinal=None).where(~visited_condition))
