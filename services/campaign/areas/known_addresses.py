"""Recognises the postal addresses that a unit's areas have, so that an import adds none twice."""

import re
import unicodedata
from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import Entrance

AREAS_BETWEEN_PAUSES = 200
SPACE_NOT_BETWEEN_DIGITS = re.compile(r"(?<!\d) | (?!\d)")


class KnownAddresses:
    """The addresses in a unit, except in the area `own_id`. Lock the unit first."""

    def __init__(self, session: Session, unit: str, own_id: UUID | None = None) -> None:
        rows = session.execute(select(Area.id, Area.entrances).where(Area.unit == unit)).all()
        self._known = {
            _comparable(entrance["label"])
            for chunk in in_chunks(rows, AREAS_BETWEEN_PAUSES)
            for area_id, entrances in chunk
            if area_id != own_id
            for entrance in entrances
        }

    def take_new(self, entrances: Sequence[Entrance]) -> list[Entrance]:
        """Return the entrances whose addresses are new, which from now on are known."""
        new_entrances = []
        for entrance in entrances:
            address = _comparable(entrance.label)
            if address not in self._known:
                self._known.add(address)
                new_entrances.append(entrance)
        return new_entrances


def _comparable(label: str) -> str:
    """Ignore case and spacing, so that "4 B" is "4b". But "4 1" is not "41"."""
    words = unicodedata.normalize("NFKC", label).casefold().split()
    return SPACE_NOT_BETWEEN_DIGITS.sub("", " ".join(words))
