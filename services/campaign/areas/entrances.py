"""Areas defined by a list of building entrances. Each door becomes a household."""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.errors import Conflict, invalid
from services.campaign.areas.household_schemas import MAX_LISTED_HOUSEHOLDS
from services.campaign.areas.households import AreaSummary, add_households
from services.campaign.areas.models import Area, Household, Visit
from services.campaign.areas.queries import current_assignment
from services.campaign.areas.schemas import Entrance

DOORS_IN_USE = (
    "Somebody has the area or has visited its doors, so its `entrances` can only get other labels. "
    "Create another area for other doors."
)


def door_references(entrances: Sequence[Entrance]) -> list[str]:
    """Return a reference for each door, such as `2.3.1` for entrance 2, floor 3, door 1."""
    return [
        f"{number}.{floor}.{door}"
        for number, entrance in enumerate(entrances, start=1)
        for floor, doors in enumerate(entrance.floor_doors, start=1)
        for door in range(1, doors + 1)
    ]


def to_stored(entrances: Sequence[Entrance]) -> list[dict[str, Any]]:
    """Return the entrances as JSON, each with either `doors` or `doors_by_floor`."""
    return [
        {name: value for name, value in asdict(entrance).items() if value is not None}
        for entrance in entrances
    ]


def households_of_entrances(entrances: Sequence[Entrance], households: int | None) -> int:
    """Return the number of households in an area.

    Without `households`, each door counts as one household. Raises Invalid if there are more doors
    than households, or too many doors.
    """
    doors = sum(sum(entrance.floor_doors) for entrance in entrances)
    if doors > MAX_LISTED_HOUSEHOLDS:
        message = (
            f"Have {doors:,} doors. Create several areas of at most {MAX_LISTED_HOUSEHOLDS:,}."
        )
        raise invalid("entrances", message)
    if households is not None and households < doors:
        message = f"The entrances have {doors} doors. Leave the number out, or send at least that."
        raise invalid("households", message)
    return households or doors


def add_doors(session: Session, area: Area, entrances: Sequence[Entrance]) -> None:
    """Create a household for each door of the entrances.

    The caller must hold the area's row lock.
    """
    summary = AreaSummary(area.id, area.unit, area.households, area.round)
    add_households(session, summary, door_references(entrances))


def change_entrances(
    session: Session, area: Area, entrances: Sequence[Entrance], households: int | None
) -> None:
    """Replace an area's entrances. The caller must hold the area's row lock.

    The doors can change only while the area is unassigned and has no visits. Otherwise, changing
    them raises Conflict.
    """
    stored = [Entrance(**entrance) for entrance in area.entrances]
    if door_references(entrances) != door_references(stored):
        area.households = households_of_entrances(entrances, households)
        _remove_doors(session, area)
        add_doors(session, area, entrances)
    area.entrances = to_stored(entrances)


def _remove_doors(session: Session, area: Area) -> None:
    doors = Household.area_id == area.id
    visits = select(Visit.id).where(Visit.household_id.in_(select(Household.id).where(doors)))
    is_visited = session.scalar(visits.limit(1)) is not None
    if is_visited or current_assignment(session, area.id) is not None:
        raise Conflict(DOORS_IN_USE, {"entrances": [DOORS_IN_USE]})
    session.execute(delete(Household).where(doors))
