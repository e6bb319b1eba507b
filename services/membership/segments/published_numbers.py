"""Published counts of young members and union members, for the party and districts.

Small-cell suppression prevents learning about individuals by comparing counts. See
docs/decisions/0023.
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
"""The minimum size of a separately published district. Its two largest branches are not counted."""

MIN_MOVES = 10
"""How many members must join or leave before the counts are reconsidered."""


class Cell(NamedTuple):
    """A population of members and the segment that it is split by.

    The population is `recruited` (joined this year), `earlier` (all other members) or `holders`
    (hold an elected post). An empty segment means the whole population.
    """

    population: str
    segment: str


class Place(NamedTuple):
    """A group of members that a single caller may know completely, usually a branch.

    For members registered with a unit-scoped token, `branch` is that token's district.
    """

    district: str
    branch: str


NumbersByCell = Mapping[Cell, Mapping[Place, Numbers]]
"""Counts by cell and place.

Each tuple starts with the members in the segment, followed by the other parts.
"""

Comparison = Callable[[Mapping[Place, Numbers], Mapping[Place, Numbers]], bool]


class PublishedNumbers(Base):
    """One place's contribution to the published counts.

    `alone` is true if its district is published separately. These rows are never exposed.
    """

    __tablename__ = "segment_published"

    population: Mapped[str] = mapped_column(String(10), primary_key=True)
    segment: Mapped[str] = mapped_column(String(40), primary_key=True)
    district: Mapped[str] = mapped_column(String(64), primary_key=True)
    branch: Mapped[str] = mapped_column(String(64), primary_key=True)
    alone: Mapped[bool]
    numbers: Mapped[list[int]] = mapped_column(JSON)


class Publication:
    """All published counts. Each district is published separately or pooled with the rest."""

    def __init__(self, rows: Iterable[PublishedNumbers] = ()) -> None:
        self._numbers: dict[Cell, dict[Place, Numbers]] = defaultdict(dict)
        self._alone: set[str] = set()
        for row in rows:
            place = Place(row.district, row.branch)
            self._numbers[Cell(row.population, row.segment)][place] = tuple(row.numbers)
            if row.alone:
                self._alone.add(row.district)

    def rows(self) -> list[Row]:
        """Return all counts as PublishedNumbers rows."""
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
        """Return the totals for the party or a district, or () if they are not published."""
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
        """Return each published count as (unit, segment, count)."""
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
        """Move last year's recruits into the `earlier` population."""
        for cell in [cell for cell in self._numbers if cell.population == "recruited"]:
            earlier = Cell("earlier", cell.segment)
            self._numbers[earlier] = add(self._numbers[earlier], self._numbers.pop(cell))

    def update(self, current: NumbersByCell) -> None:
        """Publish the current counts, except where the change could reveal individuals."""
        self._separate_districts(current)
        groups = {ROOT, *self._alone}
        for everybody in [cell for cell in current if not cell.segment]:
            # Joins and departures are already visible to callers, so using them to time an update
            # reveals nothing new.
            compared = self._replace(everybody, current, groups, have_moved)
            for cell in current:
                if cell.segment and cell.population == everybody.population:
                    self._replace(cell, current, compared, can_replace)

    def _replace(
        self, cell: Cell, current: NumbersByCell, groups: set[str], is_replaceable: Comparison
    ) -> set[str]:
        """Update each group that passes `is_replaceable`, and return those groups."""
        old, new = self._by_group(self._numbers[cell]), self._by_group(current[cell])
        replaced = {group for group in groups if is_replaceable(old[group], new[group])}
        old.update({group: new[group] for group in replaced})
        self._numbers[cell] = {place: n for numbers in old.values() for place, n in numbers.items()}
        return replaced

    def _by_group(self, numbers: Mapping[Place, Numbers]) -> dict[str, dict[Place, Numbers]]:
        """Group the counts by separately published district, with all others under ROOT."""
        groups: dict[str, dict[Place, Numbers]] = defaultdict(dict)
        for place, each in numbers.items():
            groups[place.district if place.district in self._alone else ROOT][place] = each
        return groups

    def _separate_districts(self, current: NumbersByCell) -> None:
        """Choose the districts to publish separately, largest first.

        A district qualifies only if both it and the remaining pool are large enough.
        """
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
        """Return whether these districts are large enough to be published as their own group."""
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
    """Return whether enough members have joined or left since the last comparison.

    The check ignores KNOWN_BRANCHES + 1 branches, because the branches that a caller knows may not
    include the largest one.
    """
    changes = [change for (change,) in add(current, compared, times=-1).values()]
    return any(
        is_large([sign * change for change in changes], MIN_MOVES, KNOWN_BRANCHES + 1)
        for sign in (1, -1)
    )


def share_of_holders(session: Session, unit: str, segment: str) -> float | None:
    """Return a segment's share of elected post holders, rounded to one decimal.

    Returns None if the share is not published for the unit.
    """
    of_holders = select(PublishedNumbers).where(
        PublishedNumbers.population == "holders", PublishedNumbers.segment == segment
    )
    numbers = Publication(session.scalars(of_holders)).sums(unit, Cell("holders", segment))
    return round(numbers[0] / sum(numbers), 1) if numbers else None
