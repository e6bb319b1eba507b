"""Derives the history of a unit's parents from the unit's versions."""

from collections.abc import Iterable
from datetime import date
from typing import NamedTuple


class Place(NamedTuple):
    """A unit's parent from `valid_from` until the unit's next move."""

    valid_from: date
    parent: str | None


def resolve_places(versions: Iterable[Place]) -> list[Place]:
    """Return the history of a unit's parents, sorted by date.

    `versions` must be sorted by version number. A backdated move replaces all entries from its date
    on. Versions that keep the same parent are ignored.
    """
    places: list[Place] = []
    for version in versions:
        if not places or version.parent != places[-1].parent:
            places = [place for place in places if place.valid_from < version.valid_from]
            places.append(version)
    return places
