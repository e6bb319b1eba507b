"""The demo's parameters and branches, and how yearly totals are spread over branches and days.

A visitor must always find recent numbers on the screens, although the yearly counters start from
zero at New Year. Some branches therefore get work that is moved to the days just before the demo's
first run, and to 1 January of each later year. `recent_days` chooses these "busy" branches.
"""

from bisect import bisect_right
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property
from itertools import accumulate, cycle
from random import Random
from uuid import UUID, uuid5

from infra.domain.organisation.apportion import apportion
from infra.programme.current import PROGRAMME
from infra.programme.model import Unit
from infra.programme.tree import ROOT
from samtal.demo.profiles import FEATURED, OTHERS, Profile
from services.access.demo.roles import DEMO_BRANCH

NAMESPACE = UUID("3d0c5e9a-2d0f-5c4b-9a6e-6a1f0a7c8e55")
MEMBERS = 95_000
MEMBERS_PER_BRANCH = 54
"""The average size of a branch, which decides how many branches a scaled-down demo has."""

MIN_BRANCHES = 4
MIN_BRANCH_SIZE = 30
DEMO_BRANCH_SIZE = 220
"""The size of the branch that demo visitors sign in to."""
DEMO_BRANCH_SHARE = 0.12
"""The demo branch's largest share of all members."""
HOLIDAYS = ((12, 24), (12, 25), (12, 31), (1, 1))
"""The days, as (month, day), on which the demo holds no course, canvass or evening meeting."""
BUSY_DISTRICTS = 10
"""This many districts have done some work of each kind in the last days before the first run."""
RECENT_DAYS = 5
"""The number of days over which the busy districts' latest work is spread."""

Path = tuple[str, ...]
"""The codes of a unit and of the units above it."""


@dataclass(frozen=True, eq=False)
class Branch:
    """A branch in the demo. `size` is its number of members when the first year begins."""

    code: str
    name: str
    district: str
    size: int
    profile: Profile

    @property
    def path(self) -> Path:
        return self.code, self.district, ROOT

    @property
    def is_demo(self) -> bool:
        """Whether this is the branch that visitors to the demo sign in to."""
        return self.code == DEMO_BRANCH


@dataclass(frozen=True)
class Plan:
    """The parameters of a demo. The same parameters always generate the same data.

    The demo's history begins on 1 January of the year before `started_on`, the day of the first
    run. Anything that cannot be backdated is dated `started_on`. A later `today` only adds data.
    """

    scale: float
    seed: int
    started_on: date
    today: date

    @property
    def years(self) -> range:
        return range(self.started_on.year - 1, self.today.year + 1)

    @property
    def first_day(self) -> date:
        return date(self.years[0], 1, 1)

    def day(self, offset: int) -> date:
        """Return the day that is `offset` days after the first run."""
        return self.started_on + timedelta(days=offset)

    def day_avoiding_holidays(self, offset: int) -> date:
        """Return `day(offset)`, moved away from the first run until it is not in HOLIDAYS."""
        while is_holiday(self.day(offset)):
            offset += 1 if offset > 0 else -1
        return self.day(offset)

    def luck(self, code: str, *about: object) -> int:
        """Return a percentage from 75 to 125, so that similar branches get different figures."""
        return 100 if code == DEMO_BRANCH else self.random("luck", code, *about).randint(75, 125)

    def scaled(self, figure: int) -> int:
        return max(1, round(figure * self.scale))

    def id(self, *about: object) -> str:
        return str(uuid5(NAMESPACE, ":".join(map(str, (self.scale, self.seed, *about)))))

    def random(self, *about: object) -> Random:
        """Return a random generator seeded by `about`, independent of all other demo data."""
        return Random(":".join(map(str, (self.seed, *about))))

    @cached_property
    def branches(self) -> list[Branch]:
        """The demo's branches, starting with the one that visitors sign in to."""
        members = self.scaled(MEMBERS)
        count = max(MIN_BRANCHES, round(members / MEMBERS_PER_BRANCH))
        units = _branches_by_priority()[:count]
        weights = {
            unit.code: (unit.population or 0) * self.luck(unit.code) ** 2
            for unit in units
            if unit.code != DEMO_BRANCH
        }
        demo_size = max(MIN_BRANCH_SIZE, min(DEMO_BRANCH_SIZE, round(members * DEMO_BRANCH_SHARE)))
        # Every other branch gets MIN_BRANCH_SIZE, and the rest is divided by population and luck.
        rest = max(0, members - demo_size - MIN_BRANCH_SIZE * len(weights))
        sizes = {code: MIN_BRANCH_SIZE + extra for code, extra in apportion(rest, weights).items()}
        sizes[DEMO_BRANCH] = demo_size
        profiles = cycle(OTHERS)
        return [
            Branch(
                unit.code,
                unit.name,
                unit.parent or ROOT,
                sizes[unit.code],
                FEATURED.get(unit.code) or next(profiles),
            )
            for unit in units
        ]

    @property
    def demo(self) -> Branch:
        return self.branches[0]

    @property
    def featured(self) -> list[Branch]:
        """The branches that get detailed demo data, such as prospects and volunteer tasks."""
        return [
            branch
            for branch in self.branches
            if branch.code in FEATURED and branch.profile.has_chair
        ]

    def welcomes_from(self, branch: Branch) -> date:
        """Return the day from which a branch has an officer who calls new members."""
        if not branch.profile.welcomes:
            return date.max  # Never.
        return self.first_day if branch.code in FEATURED else self.day(-365)

    @cached_property
    def districts(self) -> dict[str, list[Branch]]:
        districts: dict[str, list[Branch]] = {}
        for branch in self.branches:
            districts.setdefault(branch.district, []).append(branch)
        return districts

    def recent_days(self, last: date) -> dict[Branch, date]:
        """Return the busy branches, one per district, each with a day for its latest work.

        The days are `last` and the four days before it, but never in the year before `last`.
        """
        first_by_district: dict[str, Branch] = {}
        for branch in self.branches[1:]:
            if branch.profile.welcomes and branch.profile.knocks_doors:
                first_by_district.setdefault(branch.district, branch)
        busy_branches = list(first_by_district.values())[:BUSY_DISTRICTS]
        new_year = date(last.year, 1, 1)
        return {
            branch: max(last - timedelta(days=number % RECENT_DAYS), new_year)
            for number, branch in enumerate(busy_branches)
        }

    def busy_days(self, year: int) -> dict[Branch, date]:
        """Return the busy branches, each with a day on which it must have done some work in `year`.

        These are the last days up to the demo's first run, or 1 January in a later year. An earlier
        year needs no such days, because it is complete when visitors see it.
        """
        if year < self.started_on.year:
            return {}
        return self.recent_days(max(self.started_on, date(year, 1, 1)))

    def divide_by_size(
        self,
        total: int,
        *,
        seed: tuple[object, ...],
        factor: Callable[[Profile], int] = lambda _: 1,
    ) -> dict[Branch, int]:
        """Divide a total among the branches, by size * `factor(profile)` * luck from `seed`."""
        weights = {
            branch.code: branch.size * factor(branch.profile) * self.luck(branch.code, *seed)
            for branch in self.branches
        }
        parts = apportion(total, weights)
        return {branch: parts[branch.code] for branch in self.branches}

    def schedule(
        self, counts: Mapping[Branch, int], year: int, weight: Callable[[date], float]
    ) -> Iterator[tuple[date, Branch, int]]:
        """Spread each branch's `counts` items over a year, and yield (day, branch, item number).

        First, the items of all branches are put in one queue. Then the queue is dealt out over the
        days, in proportion to each day's `weight`. For example, if the demo branch has 2 items and
        Lund has 1, the queue is demo 0, Lund 0, demo 1, or else Lund comes last. With equal
        weights, the three items get 1 January, 2 May and 1 September.

        Last, each branch in `busy_days` has its nearest item moved to its busy day.
        """
        # The function's name is part of the seed, so renaming the function changes the demo's data.
        queue = _interleave(counts, self.random("schedule", year, weight.__name__))
        dates: dict[Branch, list[date]] = {}
        for (branch, _), day in zip(queue, _spread_days(len(queue), year, weight), strict=True):
            dates.setdefault(branch, []).append(day)
        for branch, day in self.busy_days(year).items():
            if branch in dates:
                nearest = _index_of_nearest(dates[branch], day)
                dates[branch][nearest] = day
        for branch, number in queue:
            yield dates[branch][number], branch, number


def _interleave(counts: Mapping[Branch, int], rng: Random) -> list[tuple[Branch, int]]:
    """Return (branch, item number) for all items, with each branch's items evenly spaced.

    Each branch begins at a random offset, except that the demo branch has the very first item.
    """
    share_of_year: dict[tuple[Branch, int], float] = {}
    for branch, count in counts.items():
        offset = 0 if branch.is_demo else rng.random()
        for number in range(count):
            share_of_year[branch, number] = (number + offset) / count
    return sorted(share_of_year, key=lambda item: share_of_year[item])


def _spread_days(count: int, year: int, weight: Callable[[date], float]) -> list[date]:
    """Return `count` days of `year` in order. A day with twice the weight occurs twice as often."""
    first = date(year, 1, 1)
    days = [first + timedelta(days=n) for n in range((date(year + 1, 1, 1) - first).days)]
    weight_so_far = list(accumulate(map(weight, days)))
    total = weight_so_far[-1]
    return [days[bisect_right(weight_so_far, total * number / count)] for number in range(count)]


def _index_of_nearest(days: list[date], day: date) -> int:
    return min(range(len(days)), key=lambda index: abs(days[index] - day))


def is_holiday(day: date) -> bool:
    return (day.month, day.day) in HOLIDAYS


def is_election_year(year: int) -> bool:
    return year % 4 == 2


def election_day(year: int) -> date:
    """Return the second Sunday of September."""
    first = date(year, 9, 1)
    return first + timedelta(days=(6 - first.weekday()) % 7 + 7)


def _branches_by_priority() -> list[Unit]:
    """Order the branches for the demo: FEATURED, then each district's largest, then by size."""
    branches = [unit for unit in PROGRAMME.units if unit.kind == "branch"]
    branches.sort(key=lambda unit: -(unit.population or 0))
    by_code = {unit.code: unit for unit in branches}
    largest: dict[str | None, str] = {}
    for unit in branches:
        largest.setdefault(unit.parent, unit.code)
    codes_without_repeats = dict.fromkeys([*FEATURED, *largest.values(), *by_code])
    return [by_code[code] for code in codes_without_repeats]
