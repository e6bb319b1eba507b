"""The numbers of young members and of union members, as published for the party and its districts.

They can't be compared to learn about few people, see docs/decisions/0023.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

from sqlalchemy import JSON, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, Row
from infra.organisation.tree import ROOT
from infra.security.cell_suppression import (
    KNOWN_BRANCHES,
    Numbers,
    add,
    are_large,
    can_replace,
    is_large,
    total,
)
from services.membership.segments.events import SEGMENTS

MIN_MEMBERS = 500
"""A district with fewer, apart from its two largest branches, is published with others."""

MIN_MOVES = 10
"""So many members must join, or leave, before the numbers are compared again."""


class Cell(NamedTuple):
    """Members who are counted together, and the segment by which they are divided.

    The population is `recruited` (this year), `earlier` (all other members), or `holders` (of
    elected posts). An empty segment does not divide them.
    """

    population: str
    segment: str


class Place(NamedTuple):
    """Members of a district who may all be known to one caller: in general those of a branch.

    Those whom callers for a part of the party registered have the callers' district as `branch`.
    """

    district: str
    branch: str


NumbersByCell = Mapping[Cell, Mapping[Place, Numbers]]
"""The members in the segment, then those in each other part."""

Comparison = Callable[[Mapping[Place, Numbers], Mapping[Place, Numbers]], bool]


class PublishedNumbers(Base):
    """A place's share of the published numbers; `alone` if its district has its own numbers.

    These rows never leave the database.
    """

    __tablename__ = "segment_published"

    population: Mapped[str] = mapped_column(String(10), primary_key=True)
    segment: Mapped[str] = mapped_column(String(40), primary_key=True)
    district: Mapped[str] = mapped_column(String(64), primary_key=True)
    branch: Mapped[str] = mapped_column(String(64), primary_key=True)
    alone: Mapped[bool]
    numbers: Mapped[list[int]] = mapped_column(JSON)


class Publication:
    """All published numbers. Each district is published `alone`, or together with all others."""

    def __init__(self, rows: Iterable[PublishedNumbers] = ()) -> None:
        self._numbers: dict[Cell, dict[Place, Numbers]] = defaultdict(dict)
        self._alone: set[str] = set()
        for row in rows:
            place = Place(row.district, row.branch)
            self._numbers[Cell(row.population, row.segment)][place] = tuple(row.numbers)
            if row.alone:
                self._alone.add(row.district)

    def rows(self) -> list[Row]:
        """All numbers as rows of PublishedNumbers."""
        return [
            {
                **cell._asdict(),
                **place._asdict(),
                "alone": place.district in self._alone,
                "numbers": list(numbers),
            }
            for cell, by_place in self._numbers.items()
            for place, numbers in by_place.items()
        ]

    def sums(self, unit: str, *cells: Cell) -> Numbers:
        """The numbers of the party or a district; empty if they are not published."""
        if unit not in {ROOT, *self._alone}:
            return ()
        rows = {
            (cell, place): numbers
            for cell in cells
            for place, numbers in self._numbers[cell].items()
            if unit in (ROOT, place.district)
        }
        return total(rows)

    def counts(self) -> list[tuple[str, str, int]]:
        """Each published count, after its unit and segment."""
        counts = []
        for unit in (ROOT, *sorted(self._alone)):
            for segment in SEGMENTS:
                recruited = Cell("recruited", segment.removesuffix("_recruited"))
                earlier = recruited._replace(population="earlier")
                cells = [recruited] if segment.endswith("_recruited") else [recruited, earlier]
                if numbers := self.sums(unit, *cells):
                    counts.append((unit, segment, numbers[0]))
        return counts

    def begin_year(self) -> None:
        """Last year's recruits become earlier members."""
        for cell in [cell for cell in self._numbers if cell.population == "recruited"]:
            earlier = Cell("earlier", cell.segment)
            self._numbers[earlier] = add(self._numbers[earlier], self._numbers.pop(cell))

    def update(self, current: NumbersByCell) -> None:
        """Publish current numbers, except where they could reveal something about few people."""
        self._separate_districts(current)
        groups = {ROOT, *self._alone}
        for everybody in [cell for cell in current if not cell.segment]:
            # Everybody can see who joined and left. So the time of a comparison reveals nothing.
            compared = self._replace(everybody, current, groups, have_moved)
            for cell in current:
                if cell.segment and cell.population == everybody.population:
                    self._replace(cell, current, compared, can_replace)

    def _replace(
        self, cell: Cell, current: NumbersByCell, groups: set[str], is_replaceable: Comparison
    ) -> set[str]:
        """Replace the numbers of each group that allows it; returns these groups."""
        old, new = self._by_group(self._numbers[cell]), self._by_group(current[cell])
        replaced = {group for group in groups if is_replaceable(old[group], new[group])}
        old.update({group: new[group] for group in replaced})
        self._numbers[cell] = {place: n for numbers in old.values() for place, n in numbers.items()}
        return replaced

    def _by_group(self, numbers: Mapping[Place, Numbers]) -> dict[str, dict[Place, Numbers]]:
        """The places of each district that is published alone, and of all others together."""
        groups: dict[str, dict[Place, Numbers]] = defaultdict(dict)
        for place, each in numbers.items():
            groups[place.district if place.district in self._alone else ROOT][place] = each
        return groups

    def _separate_districts(self, current: NumbersByCell) -> None:
        """Publish each large district alone, the largest first, if the others remain large."""
        members = add(current[Cell("earlier", "")], current[Cell("recruited", "")])
        sizes: Counter[str] = Counter()
        for place, (count,) in self._by_group(members)[ROOT].items():
            sizes[place.district] += count
        together = set(sizes)
        for district, _ in sizes.most_common():
            if all(self._can_stand(part, members) for part in ({district}, together - {district})):
                self._alone.add(district)
                together.remove(district)

    def _can_stand(self, districts: set[str], members: Mapping[Place, Numbers]) -> bool:
        """Whether the districts are large, and what is published of them can be shown alone."""
        counts = [count for place, (count,) in members.items() if place.district in districts]
        published = [
            {place: each for place, each in numbers.items() if place.district in districts}
            for cell, numbers in self._numbers.items()
            if cell.segment
        ]
        return is_large(counts, MIN_MEMBERS) and all(
            are_large(numbers) for numbers in published if numbers
        )


def have_moved(compared: Mapping[Place, Numbers], current: Mapping[Place, Numbers]) -> bool:
    """Whether enough people have joined, or left, since the last comparison.

    One more branch is left out than a caller may know, since they may not know the largest one.
    """
    changes = [change for (change,) in add(current, compared, times=-1).values()]
    return any(
        is_large([sign * change for change in changes], MIN_MOVES, KNOWN_BRANCHES + 1)
        for sign in (1, -1)
    )


def share_of_holders(session: Session, unit: str, segment: str) -> float | None:
    """The share of a segment among the holders of elected posts, in tenths, if it is published."""
    of_holders = select(PublishedNumbers).where(
        PublishedNumbers.population == "holders", PublishedNumbers.segment == segment
    )
    numbers = Publication(session.scalars(of_holders)).sums(unit, Cell("holders", segment))
    return round(numbers[0] / sum(numbers), 1) if numbers else None
