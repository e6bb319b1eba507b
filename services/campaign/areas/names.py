"""Keeps the names of a unit's areas apart, because officers and volunteers know areas by name.

A name that the unit already has gets a number: a second "Centrum" becomes "Centrum (2)". The number
is in brackets, because an area is often named after an address, such as "Storgatan 4".
"""

import unicodedata
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from services.campaign.areas.models import MAX_NAME_LENGTH, Area


class AreaNames:
    """The names in a unit, except that of the area `own_id`. Lock the unit first."""

    def __init__(self, session: Session, unit: str, own_id: UUID | None = None) -> None:
        rows = session.execute(select(Area.id, Area.name).where(Area.unit == unit))
        self._taken = {_comparable(name) for area_id, name in rows if area_id != own_id}
        # An import may repeat one name thousands of times, so the search resumes where it ended.
        self._last_numbers: dict[str, int] = {}

    def take(self, wanted: str) -> str:
        """Return the name, with a number if it is taken, and reserve it."""
        name = wanted
        number = self._last_numbers.get(wanted, 1)
        while _comparable(name) in self._taken:
            number += 1
            suffix = f" ({number})"
            name = wanted[: MAX_NAME_LENGTH - len(suffix)] + suffix
        self._last_numbers[wanted] = number
        self._taken.add(_comparable(name))
        return name


def _comparable(name: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", name).casefold().split())
