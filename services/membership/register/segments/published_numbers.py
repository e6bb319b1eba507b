"""Decides which counts of young members and union members are published, and when they change.

A segment is a kind of member, such as "young". `counting.py` counts the segments every day, but
publishing those counts would reveal individuals: if Anna is the only new member on Monday, and
there is one more union member on Tuesday, then Anna is in a union. So `Publication` keeps the
numbers that were last published, and replaces them with the current ones under three rules:

1. Only large districts are published separately. The others are pooled, which means that they
   are updated together and appear only in the party's total (`_separate_districts`).
2. Nothing is updated until the number of members has changed by MIN_MOVES (`_update_group`).
3. Even then, a segment is updated only if the change hides who is in it (`can_replace`).

For example, Skåne's published numbers for "young" are (120, 480): 120 young and 480 older members.

    counted today   result
    (126, 483)      held back by rule 2, because only 9 members have joined
    (131, 481)      held back by rule 3, because all but one of the 12 new members are young
    (127, 485)      published

MIN_PEOPLE, which is 5, is the smallest number of people that may be shown.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated, NamedTuple

from sqlalchemy import JSON, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Row
from infra.domain.cell_suppression import MIN_PEOPLE, Numbers, subtract, total
from infra.programme.tree import ROOT
from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from services.membership.events import MembershipEvent

MIN_MEMBERS = 500
"""The fewest members that a district needs to be published separately."""

MIN_MOVES = 10
"""The net number of members who must join or leave before the published numbers are updated."""

# The populations. Each is counted and updated separately.
RECRUITED = "recruited"  # Members who joined this year.
EARLIER = "earlier"  # All other members.
HOLDERS = "holders"  # Members with an elected office, who are also in one of the two above.

EVERYBODY = ""
"""The stored name of the segment that every member is in."""

BASES = {
    "young": "age_known",
    "women": "gender_known",
    "union_active": EVERYBODY,
    "union_official": EVERYBODY,
}
"""Maps each sensitive segment to its base, which is the members whom its numbers add up to.

For example, the 120 young and the 480 older members are the 600 whose age is known.
"""

UNKNOWNS = ("age_unknown", "gender_unknown")
"""The segments of members of unknown age or gender. They reveal nothing, so are updated at once."""


class Statistic(NamedTuple):
    """One published number: a segment, and the position in that segment's tuple of numbers."""

    segment: str
    position: int


STATISTICS = {
    "young": Statistic("young", 0),
    "union_active": Statistic("union_active", 0),
    "union_official": Statistic("union_official", 0),
    "age_unknown": Statistic("age_unknown", 0),
    "union_unknown": Statistic("union_active", 1),  # The members with no recorded union.
}
"""The statistics that are published as events, once for all members and once for the recruits."""

Segment = Annotated[str, ChoiceField(*STATISTICS, *(f"{name}_recruited" for name in STATISTICS))]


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
    """What is counted: a segment of a population, such as Cell(RECRUITED, "young")."""

    population: str
    segment: str

    @property
    def base(self) -> "Cell | None":
        """The cell of the segment's base in the same population, or None if it is not sensitive."""
        return Cell(self.population, BASES[self.segment]) if self.segment in BASES else None


NumbersByCell = Mapping[Cell, Mapping[str, Numbers]]
"""Each cell's numbers by district, such as {Cell(EARLIER, "young"): {"skane": (120, 480)}}.

The first number counts the members in the segment. Any others count the rest of its base.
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
    """The numbers that were last published for each cell and district."""

    def __init__(self, rows: Iterable[PublishedNumbers] = ()) -> None:
        self._numbers: dict[Cell, dict[str, Numbers]] = defaultdict(dict)  # A NumbersByCell.
        self._separate: set[str] = set()  # The large districts. All others are in the pool.
        for row in rows:
            self._numbers[Cell(row.population, row.segment)][row.district] = tuple(row.numbers)
            if row.alone:
                self._separate.add(row.district)

    def rows(self) -> list[Row]:
        """Return all counts as PublishedNumbers rows."""
        return [
            {
                **cell._asdict(),
                "district": district,
                "alone": district in self._separate,
                "numbers": list(numbers),
            }
            for cell, by_district in self._numbers.items()
            for district, numbers in by_district.items()
        ]

    def sums(self, unit: str, *cells: Cell) -> Numbers:
        """Add up the published numbers of `cells`, for the party or for one district.

        Returns an empty tuple if nothing is published for the unit, such as for a pooled district.
        """
        if unit != ROOT and unit not in self._separate:
            return ()
        return total(
            numbers
            for cell in cells
            for district, numbers in self._numbers[cell].items()
            if unit in (ROOT, district)
        )

    def counts(self) -> list[tuple[str, str, int]]:
        """Return each (unit, statistic, count) to publish, such as ("skane", "young", 120)."""
        counts = []
        for unit in (ROOT, *sorted(self._separate)):
            for name, count in self._statistics(unit, [RECRUITED, EARLIER]).items():
                counts.append((unit, name, count))
            for name, count in self._statistics(unit, [RECRUITED]).items():
                counts.append((unit, f"{name}_recruited", count))
        return counts

    def _statistics(self, unit: str, populations: list[str]) -> dict[str, int]:
        """Return the STATISTICS of the populations together, except those too small to show."""
        counts = {}
        for name, (segment, position) in STATISTICS.items():
            numbers = self.sums(unit, *(Cell(population, segment) for population in populations))
            if numbers and numbers[position] >= MIN_PEOPLE:
                counts[name] = numbers[position]
        return counts

    def begin_year(self) -> None:
        """At the new year, add the counts of last year's recruits to those of earlier members."""
        recruited_cells = [cell for cell in self._numbers if cell.population == RECRUITED]
        for cell in recruited_cells:
            earlier = self._numbers[Cell(EARLIER, cell.segment)]
            for district, recruits in self._numbers.pop(cell).items():
                zeros = (0,) * len(recruits)
                earlier[district] = total([recruits, earlier.get(district, zeros)])

    def update(self, current: NumbersByCell) -> None:
        """Replace the published numbers with today's, except those that the rules hold back."""
        self._separate_districts(current)
        for cell, by_district in current.items():
            if cell.segment in UNKNOWNS:
                self._numbers[cell] = dict(by_district)

        # A group is a set of districts that are updated together: the pool, or one large district.
        groups = [self._pooled_districts(current)]
        groups += [{district} for district in self._separate]
        bases = [cell for cell in current if cell.segment in BASES.values()]
        for base in bases:
            for group in groups:
                self._update_group(group, base, current)

    def _update_group(self, group: set[str], base: Cell, current: NumbersByCell) -> None:
        """Update a base, such as "age_known", and its sensitive segments, in a group of districts.

        Rule 2 looks only at the size of the base, which officers can already see in the register.
        The day on which the base is updated therefore tells them nothing new.
        """
        published_size = _count_people(self._numbers[base], group)
        current_size = _count_people(current[base], group)
        size_change = abs(current_size - published_size)
        if size_change < MIN_MOVES:
            return
        self._replace(base, group, current)
        sensitive_cells = [cell for cell in current if cell.base == base]
        for cell in sensitive_cells:
            published = _numbers_in(self._numbers[cell], group)
            current_total = total(_numbers_in(current[cell], group))
            if can_replace(published, current_total, size_change):
                self._replace(cell, group, current)

    def _replace(self, cell: Cell, group: set[str], current: NumbersByCell) -> None:
        for district in sorted(group):
            if district in current[cell]:
                self._numbers[cell][district] = current[cell][district]
            else:
                self._numbers[cell].pop(district, None)

    def _pooled_districts(self, current: NumbersByCell) -> set[str]:
        """Return the districts, in the published or the current numbers, that are not separate."""
        districts: set[str] = set()
        for by_district in (*self._numbers.values(), *current.values()):
            districts.update(by_district)
        return districts - self._separate

    def _separate_districts(self, current: NumbersByCell) -> None:
        """Take the districts that have become large enough out of the pool, largest first.

        The rest of the pool must be large enough too, because a reader can find its numbers by
        subtracting the separate districts from the party's total.
        """
        members: Counter[str] = Counter()  # Today's number of members in each pooled district.
        for population in (EARLIER, RECRUITED):
            for district, (count,) in current[Cell(population, EVERYBODY)].items():
                if district not in self._separate:
                    members[district] += count
        pool = set(members)
        for district, _ in members.most_common():
            rest = pool - {district}
            if self._is_large_enough({district}, members) and self._is_large_enough(rest, members):
                self._separate.add(district)
                pool.remove(district)

    def _is_large_enough(self, group: set[str], members: Counter[str]) -> bool:
        """Return whether a group of districts has MIN_MEMBERS, and no number below MIN_PEOPLE.

        The published numbers are checked, and not today's, because those are the ones that become
        visible when the group is separated.
        """
        if sum(members[district] for district in group) < MIN_MEMBERS:
            return False
        for cell, by_district in self._numbers.items():
            if cell.segment in BASES:
                numbers = total(_numbers_in(by_district, group))
                if any(number < MIN_PEOPLE for number in numbers):
                    return False
        return True


def _numbers_in(by_district: Mapping[str, Numbers], group: set[str]) -> list[Numbers]:
    return [numbers for district, numbers in by_district.items() if district in group]


def _count_people(by_district: Mapping[str, Numbers], group: set[str]) -> int:
    return sum(sum(numbers) for numbers in _numbers_in(by_district, group))


def can_replace(published: Iterable[Numbers], current: Numbers, size_change: int) -> bool:
    """Return whether a segment's numbers can be updated without exposing an individual (rule 3).

    `published` has each district's numbers, and `current` is today's total for the same districts.
    Every number must rise, or every number must fall, by at least MIN_PEOPLE. `size_change` is how
    much the base has grown or shrunk since it was last updated.
    """
    if not current or min(current) < MIN_PEOPLE:
        return False
    changes = subtract(current, published)  # For example, (127, 485) - (120, 480) = (7, 5).

    # Holding back tells the reader something too. With MIN_PEOPLE = 5, a count of union members
    # that was held back had changed by at most 4. If 10 members then join and the count rises by
    # 14, all 10 must be in a union. So we hold back a change of exactly that size too.
    revealing_change = (MIN_PEOPLE - 1) + size_change
    if any(abs(change) == revealing_change for change in changes):
        return False

    have_all_risen = min(changes) >= MIN_PEOPLE
    have_all_fallen = max(changes) <= -MIN_PEOPLE
    return have_all_risen or have_all_fallen
