"""Published counts of young members and union members, for the party and districts.

Small changes are held back, so that comparing two days' counts reveals nothing about an individual.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated, NamedTuple

from sqlalchemy import JSON, String, distinct, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, Row
from infra.domain.cell_suppression import MIN_PEOPLE, Numbers, subtract, total
from infra.programme.tree import ROOT, Tree
from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from services.membership.events import MembershipEvent
from services.membership.roles.models import HeldRole
from services.membership.roles.nominations import Holders, select_elected

SOURCES = {
    "young": ("young", 0),
    "union_active": ("union_active", 0),
    "union_official": ("union_official", 0),
    "age_unknown": ("age_unknown", 0),
    "union_unknown": ("union_active", 1),
}
"""Maps each published statistic to its source: (member segment, index in its tuple of counts)."""

SEGMENTS = (*SOURCES, *(f"{name}_recruited" for name in SOURCES))

EVERYBODY = ""
"""The segment that every member is in."""

BASES = {
    "young": "age_known",
    "women": "gender_known",
    "union_active": EVERYBODY,
    "union_official": EVERYBODY,
}
"""Maps each segment, such as young members, to its percentage's denominator."""

POOL = "*"
"""In place of a district's code: all the districts that are not published separately."""

UNKNOWNS = ("age_unknown", "gender_unknown")
"""The counts of members of unknown age or gender. They reveal nothing, so are updated at once."""

Segment = Annotated[str, ChoiceField(*SEGMENTS)]

MIN_MEMBERS = 500
"""The fewest members that a district needs to get its own statistics, such as on young members."""


MIN_MOVES = 10
"""The net number of members who must join or leave before the published statistics are updated."""


@dataclass(frozen=True, kw_only=True)
class SegmentCounted(MembershipEvent, subject="unit/{unit}"):
    """The number of members in a segment, such as young members, in a district or the party.

    Segments ending in `_recruited` count only members who joined that year. The event is published
    daily. To protect individuals, the count is updated only after enough members have joined or
    left.
    """

    unit: UnitCode
    on: date
    segment: Segment
    count: Annotated[int, StrictInt(MIN_PEOPLE)]


class Cell(NamedTuple):
    """The key of a count: a group of members and a segment, such as "young".

    The `population` field names the group: "recruited" (joined this year), "earlier" (joined in an
    earlier year) or "holders" (elected officials).
    """

    population: str
    segment: str

    @property
    def base(self) -> "Cell | None":
        """The denominator for this count, such as `age_known` for `young`, or None."""
        return Cell(self.population, BASES[self.segment]) if self.segment in BASES else None


NumbersByCell = Mapping[Cell, Mapping[str, Numbers]]
"""Tuples of member counts, keyed by Cell (such as young members recruited this year) and district.

The first count is the members in the segment. The others count the members who are outside it.
"""


class PublishedNumbers(Base):
    """One district's member counts for a segment, such as young members, as last published.

    If `alone` is false, the counts are published only as part of the party's total. The API never
    returns these rows directly.
    """

    __tablename__ = "segment_published"

    population: Mapped[str] = mapped_column(String(10), primary_key=True)
    segment: Mapped[str] = mapped_column(String(40), primary_key=True)
    district: Mapped[str] = mapped_column(String(64), primary_key=True)
    alone: Mapped[bool]
    numbers: Mapped[list[int]] = mapped_column(JSON)


class Publication:
    """The published statistics on segments of the membership, such as young members.

    Large districts are published separately. The others are included only in the party total.
    """

    def __init__(self, rows: Iterable[PublishedNumbers] = ()) -> None:
        self._numbers: dict[Cell, dict[str, Numbers]] = defaultdict(dict)
        self._alone: set[str] = set()
        for row in rows:
            self._numbers[Cell(row.population, row.segment)][row.district] = tuple(row.numbers)
            if row.alone:
                self._alone.add(row.district)

    def rows(self) -> list[Row]:
        """Return all counts as PublishedNumbers rows."""
        return [
            {
                **cell._asdict(),
                "district": district,
                "alone": district in self._alone,
                "numbers": list(numbers),
            }
            for cell, by_district in self._numbers.items()
            for district, numbers in by_district.items()
        ]

    def sums(self, unit: str, *cells: Cell) -> Numbers:
        """Add up the member counts that are stored under the keys `cells`, for one unit.

        Returns an empty tuple unless the unit is the party or a separately published district.
        """
        if unit not in {ROOT, *self._alone}:
            return ()
        return total(
            numbers
            for cell in cells
            for district, numbers in self._numbers[cell].items()
            if unit in (ROOT, district)
        )

    def counts(self) -> list[tuple[str, str, int]]:
        """Return the statistics to publish, such as ("skane", "young", 120)."""
        counts = []
        for unit in (ROOT, *sorted(self._alone)):
            for segment in SEGMENTS:
                name, index = SOURCES[segment.removesuffix("_recruited")]
                recruited = Cell("recruited", name)
                earlier = recruited._replace(population="earlier")
                cells = [recruited] if segment.endswith("_recruited") else [recruited, earlier]
                numbers = self.sums(unit, *cells)
                if numbers and numbers[index] >= MIN_PEOPLE:
                    counts.append((unit, segment, numbers[index]))
        return counts

    def begin_year(self) -> None:
        """At the new year, add the counts of last year's recruits to those of earlier members."""
        for cell in [cell for cell in self._numbers if cell.population == "recruited"]:
            earlier = self._numbers[Cell("earlier", cell.segment)]
            for district, numbers in self._numbers.pop(cell).items():
                earlier[district] = total([numbers, earlier.get(district, (0,) * len(numbers))])

    def update(self, current: NumbersByCell) -> None:
        """Update the published statistics on member segments to the counts in `current`.

        A count keeps its old value if the change could reveal, for example, one new member's age.
        """
        self._separate_districts(current)
        for cell, numbers in current.items():
            if cell.segment in UNKNOWNS:
                self._numbers[cell] = dict(numbers)
            elif cell.segment in BASES.values():
                for group in (POOL, *self._alone):
                    self._update_group(group, cell, current)

    def _update_group(self, group: str, base: Cell, current: NumbersByCell) -> None:
        """Update the total `base` and its segments, for one district or for the POOL."""
        before = sum(total(self._of_group(group, self._numbers[base]).values()))
        now = sum(total(self._of_group(group, current[base]).values()))
        # Callers can already see how many members joined, left or lack a value, so the timing of
        # an update reveals nothing new.
        moves = abs(now - before)
        if moves < MIN_MOVES:
            return
        splits = [cell for cell in current if cell.base == base]
        for cell in (base, *splits):
            published = self._numbers[cell]
            old = self._of_group(group, published)
            new = self._of_group(group, current[cell])
            if cell == base or can_replace(old.values(), total(new.values()), moves):
                self._numbers[cell] = {d: n for d, n in published.items() if d not in old} | new

    def _of_group(self, group: str, numbers: Mapping[str, Numbers]) -> dict[str, Numbers]:
        """Select from `numbers` one separately published district, or those in the POOL."""
        return {
            district: district_numbers
            for district, district_numbers in numbers.items()
            if group == (district if district in self._alone else POOL)
        }

    def _separate_districts(self, current: NumbersByCell) -> None:
        """Choose the districts that get statistics of their own, largest first.

        A district must be large enough to protect its members' privacy. So must the remaining
        districts taken together, because their total can be found by subtraction.
        """
        sizes: Counter[str] = Counter()
        for population in ("earlier", "recruited"):
            pooled = self._of_group(POOL, current[Cell(population, EVERYBODY)])
            for district, (count,) in pooled.items():
                sizes[district] += count
        pool = set(sizes)
        for district, _ in sizes.most_common():
            if all(
                self._hides_individuals(part, sizes) for part in ({district}, pool - {district})
            ):
                self._alone.add(district)
                pool.remove(district)

    def _hides_individuals(self, districts: set[str], sizes: Counter[str]) -> bool:
        """Return whether statistics for just these districts would hide every individual."""
        published = [
            total(
                district_numbers
                for district, district_numbers in numbers.items()
                if district in districts
            )
            for cell, numbers in self._numbers.items()
            if cell.segment in BASES
        ]
        is_large = sum(sizes[district] for district in districts) >= MIN_MEMBERS
        return is_large and all(count >= MIN_PEOPLE for totals in published for count in totals)


def can_replace(published: Iterable[Numbers], current: Numbers, moves: int) -> bool:
    """Return whether published member statistics can be updated without exposing an individual.

    The counts must all rise, or all fall, by at least MIN_PEOPLE. A smaller difference could
    reveal, for example, that a known new member is in a trade union. `moves` is the net change in
    the number of members since their total was last published.
    """
    if not current or min(current) < MIN_PEOPLE:
        return False
    change = subtract(current, published)
    # A count that blocked the last update had changed by at most MIN_PEOPLE - 1. If the change is
    # now exactly that plus `moves`, a reader could infer that everyone who joined or left since
    # then belongs to that count.
    if moves + MIN_PEOPLE - 1 in map(abs, change):
        return False
    return min(change) >= MIN_PEOPLE or max(change) <= -MIN_PEOPLE


def share_of_holders(session: Session, unit: str, segment: str) -> float | None:
    """Return the fraction of elected officials who are in a segment, such as `young`.

    It is rounded to one decimal, and is None if the figure is not published for the unit.
    """
    numbers = _numbers_of_holders(session, unit, segment)
    return round(numbers[0] / sum(numbers), 1) if numbers else None


def _unknown_holders(session: Session, unit: str, segment: str) -> int | None:
    return next(iter(_numbers_of_holders(session, unit, segment)), None)


def _numbers_of_holders(session: Session, unit: str, segment: str) -> Numbers:
    of_holders = select(PublishedNumbers).where(
        PublishedNumbers.population == "holders", PublishedNumbers.segment == segment
    )
    return Publication(session.scalars(of_holders)).sums(unit, Cell("holders", segment))


def office_holders(session: Session, tree: Tree, unit: str) -> Holders:
    """Count the members who hold elected offices in a unit and its sub-units.

    The result also gives the fractions of them who are young, union members and women. These come
    from the published statistics, which count an official in the unit where they are a member, even
    if their office is in another unit.
    """
    query = select_elected(tree, unit).with_only_columns(func.count(distinct(HeldRole.member_id)))
    return Holders(
        members=session.scalar(query) or 0,
        young=share_of_holders(session, unit, "young"),
        union=share_of_holders(session, unit, "union_active"),
        women=share_of_holders(session, unit, "women"),
        age_unknown=_unknown_holders(session, unit, "age_unknown"),
        gender_unknown=_unknown_holders(session, unit, "gender_unknown"),
    )
