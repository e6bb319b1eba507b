"""The demo's parameters: its date range, scale and yearly totals."""

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from itertools import accumulate
from random import Random
from uuid import UUID, uuid5

from samtal.demo.calendar import days_of
from services.metrics.programme.goals import is_election_year

NAMESPACE = UUID("3d0c5e9a-2d0f-5c4b-9a6e-6a1f0a7c8e55")
DEFAULT_SEED = 1
DEFAULT_SCALE = 0.02
ALL_UNITS_SCALE = 0.05
"""Below this scale, the demo generates data for only some of the units."""

MEMBERS = 95_000
JOINS = 9_237
LEAVES = 3_200
TRANSFERS = 300
CONVERSATIONS = 212_000
ELECTION_YEAR_CONVERSATIONS = 1_600_000
TARGETS = {"members_recruited": 10_000, "members_total": 100_000, "conversations": 200_000}
BASELINES = {"members_recruited": 9_237, "members_total": 95_000, "members_left": 3_300}
"""Baselines from the party's reform programme. The `members_left` figure is invented."""


@dataclass(frozen=True)
class Branch:
    """A branch in the demo. `path` holds the codes of the branch and its ancestors."""

    code: str
    name: str
    path: tuple[str, ...]
    population: int

    @property
    def district(self) -> str:
        return self.path[1]


@dataclass(frozen=True)
class Plan:
    """The parameters of one demo.

    The same plan always generates the same data and ids. Advancing the `today` field adds data
    without changing earlier data.

    `imported_on` is the day of the first demo run. Data that cannot be backdated, such as survey
    answers, gets this date.
    """

    scale: float
    seed: int
    first_year: int
    today: date
    imported_on: date
    branches: tuple[Branch, ...]

    @property
    def years(self) -> range:
        return range(self.first_year, self.today.year + 1)

    def days(self, year: int) -> list[date]:
        return [day for day in days_of(year) if day <= self.today]

    def scaled(self, figure: int) -> int:
        return max(1, round(figure * self.scale))

    def conversations(self, year: int) -> int:
        return self.scaled(ELECTION_YEAR_CONVERSATIONS if is_election_year(year) else CONVERSATIONS)

    def targets(self, year: int) -> dict[str, int]:
        """Return the year's targets at the demo's scale.

        Election years have no conversation target.
        """
        return {
            key: self.scaled(figure)
            for key, figure in TARGETS.items()
            if not (key == "conversations" and is_election_year(year))
        }

    def id(self, kind: str, *parts: object) -> str:
        """Return a deterministic id that is the same in every run."""
        return str(uuid5(NAMESPACE, ":".join(map(str, (self.scale, self.seed, kind, *parts)))))

    def random(self, *about: object) -> Random:
        """Return a new random generator, seeded with the plan's seed and the arguments.

        Each part of the demo uses its own generator, so the parts do not affect each other.
        """
        return Random(":".join(map(str, (self.seed, *about))))

    @cached_property
    def districts(self) -> dict[str, list[Branch]]:
        """The branches by district, both sorted by code."""
        districts: dict[str, list[Branch]] = {}
        for branch in sorted(self.branches, key=lambda branch: (branch.district, branch.code)):
            districts.setdefault(branch.district, []).append(branch)
        return districts

    @property
    def unit_share(self) -> float:
        """The fraction of units that get demo data at this scale."""
        return min(1.0, self.scale / ALL_UNITS_SCALE)

    def largest(self, count: int) -> list[Branch]:
        """Return the most populous branches. Small demos get fewer than `count` branches."""
        return self._by_population[: max(1, round(count * self.unit_share))]

    def draw_branches(self, rng: Random, count: int) -> list[Branch]:
        return rng.choices(self.branches, cum_weights=self._cumulative_population, k=count)

    @cached_property
    def _by_population(self) -> list[Branch]:
        return sorted(self.branches, key=lambda branch: (-branch.population, branch.code))

    @cached_property
    def _cumulative_population(self) -> list[int]:
        return list(accumulate(branch.population for branch in self.branches))
