"""Derives the history of a unit's parents from the unit's versions."""

from collections.abc import Iterable
from datetime import date
from typing import NamedTuple


class Place(NamedTuple):
    """One entry in a unit's history: its parent unit, and the date from which that applies."""

    valid_from: date
    parent: str | None


def resolve_places(versions: Iterable[Place]) -> list[Place]:
    """Return the history of a unit's parents, sorted by date.

    `versions` must be sorted by version number. A version that does not change the parent is
    ignored. A backdated change of parent replaces all entries on or after the date of that change.
    """
    places: list[Place] = []
    for version in versions:
        if not places or version.parent != places[-1].parent:
            places = [place for place in places if place.valid_from < version.valid_from]
            places.append(version)
    return places
