"""Recognises the postal addresses that a unit's areas have, so that an import adds none twice.

A label is a street and number, which may be followed by details such as the town. Lists differ in
how many details they give, so "Storgatan 1" can be "Storgatan 1, Lund", but "Storgatan 1, Dalby"
cannot. A stored address stands for only one of an import's addresses.

The import form previews this with `known_addresses.js`. Both are tested with the same cases.
"""

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import Entrance

AREAS_BETWEEN_PAUSES = 200
ADDRESSES_BETWEEN_PAUSES = 2000
SPACE_NOT_BETWEEN_DIGITS = re.compile(r"(?<!\d) | (?!\d)")
ORDINAL = re.compile(r"\(i+\)$")
"""The "(II)" of a second house with the same address in every detail."""
DETAIL_SEPARATOR = re.compile(r",(?!\d{1,3}[a-z]?(?:,|$))")
"""A comma, except before a further house number, as in "Storgatan 4, 6"."""
POSTCODE_AND_TOWN = re.compile(r"(\d{4,})(\D+)")
MAX_NAMESAKES = 100
"""With more stored addresses than this at one street and number, every detail must be the same."""


class Address(NamedTuple):
    house: str
    details: frozenset[str]


class KnownAddresses:
    """The addresses in a unit, except in the area `own_id`. Lock the unit first.

    `sent` are all the entrances of the import.
    """

    def __init__(
        self, session: Session, unit: str, sent: Iterable[Entrance], own_id: UUID | None
    ) -> None:
        rows = session.execute(select(Area.id, Area.entrances).where(Area.unit == unit)).all()
        stored = {
            read_address(entrance["label"])
            for chunk in in_chunks(rows, AREAS_BETWEEN_PAUSES)
            for area_id, entrances in chunk
            if area_id != own_id
            for entrance in entrances
        }
        self._address_by_label = {
            entrance.label: read_address(entrance.label)
            for chunk in in_chunks(sent, ADDRESSES_BETWEEN_PAUSES)
            for entrance in chunk
        }
        self._known = find_known(set(self._address_by_label.values()), stored)

    def take_new(self, entrances: Sequence[Entrance]) -> list[Entrance]:
        """Return the entrances whose addresses are new, which from now on are known."""
        new_entrances = []
        for entrance in entrances:
            address = self._address_by_label[entrance.label]
            if address not in self._known:
                self._known.add(address)
                new_entrances.append(entrance)
        return new_entrances


def find_known(sent: set[Address], stored: set[Address]) -> set[Address]:
    """Return the sent addresses that are stored, with the same details or with more or fewer.

    If a stored address could be in either of two towns, it is in the one with more such addresses.
    """
    known = sent & stored
    unclaimed: defaultdict[str, list[frozenset[str]]] = defaultdict(list)
    houses = {address.house for address in sent - known}
    namesakes = [address for address in stored - known if address.house in houses]
    for house, details in sorted(namesakes, key=_as_text):
        unclaimed[house].append(details)
    candidates = [one for one in sent - known if 0 < len(unclaimed[one.house]) <= MAX_NAMESAKES]
    counts = Counter(address.details for address in candidates)
    for address in sorted(candidates, key=lambda one: (-counts[one.details], _as_text(one))):
        for details in unclaimed[address.house]:
            if details <= address.details or details >= address.details:
                unclaimed[address.house].remove(details)
                known.add(address)
                break
    return known


def read_address(label: str) -> Address:
    """Ignore case and spacing, so that "4 B" is "4b". But "4 1" is not "41"."""
    words = unicodedata.normalize("NFKC", label).casefold().split()
    text = SPACE_NOT_BETWEEN_DIGITS.sub("", " ".join(words))
    ordinal = "".join(ORDINAL.findall(text))
    house, *parts = DETAIL_SEPARATOR.split(text.removesuffix(ordinal))
    details = POSTCODE_AND_TOWN.sub(r"\1,\2", ",".join(parts).replace(" ", "")).split(",")
    return Address(house + ordinal, frozenset(filter(None, details)))


def _as_text(address: Address) -> str:
    return ",".join([address.house, *sorted(address.details)])
