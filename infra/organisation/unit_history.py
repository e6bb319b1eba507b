"""Turns the versions of a unit into its parents over time."""

from collections.abc import Iterable
from datetime import date
from typing import NamedTuple


class Place(NamedTuple):
    """The unit is below `parent` from `valid_from` until its next place."""

    valid_from: date
    parent: str | None


def resolve_places(versions: Iterable[Place]) -> list[Place]:
    """A unit's places in order of day, from its versions in order of version.

    A later move replaces all places from its day on. A version with the same parent as the one
    before (a new name, say) is no move.
    """
    places: list[Place] = []
    for version in versions:
        if not places or version.parent != places[-1].parent:
            places = [place for place in places if place.valid_from < version.valid_from]
            places.append(version)
    return places
