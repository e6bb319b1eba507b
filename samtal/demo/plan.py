"""The demo's parameters: its date range, scale and yearly totals."""

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from itertools import accumulate
from random import Random
from uuid import UUID, uuid5

from infra.organisation.apportion import apportion
from samtal.demo.calendar import days_of
from services.access.demo_roles.schemas import TRIED_BRANCH
from services.metrics.programme.goals import is_election_year

NAMESPACE = UUID("3d0c5e9a-2d0f-5c4b-9a6e-6a1f0a7c8e55")
DEFAULT_SEED = 1
DEFAULT_SCALE = 0.015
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

TRIED_MEMBERS = 470
"""The tried branch's real share of MEMBERS, by population."""

ASSOCIATIONS = {
    "tyringe": ("Tyringe förening", 16),
    "vinslov": ("Vinslövs förening", 13),
    "bjarnum": ("Bjärnums förening", 9),
    "sosdala": ("Sösdala förening", 5),
}
"""The tried branch's associations: their names, and their percentages of its members."""


@dataclass(frozen=True)
class Branch:
    """A branch or an association. `path` holds the codes of the unit and its ancestors."""

    code: str
    name: str
    path: tuple[str, ...]
    population: int

    @property
    def district(self) -> str:
        return self.path[-2]

    @property
    def is_tried(self) -> bool:
        """Whether this is the tried branch or one of its associations."""
        return TRIED_BRANCH in self.path


@dataclass(frozen=True)
class Plan:
    """The parameters of one demo.

    The same plan always generates the same data and ids. Advancing the `today` field adds data
    without changing earlier data.

    `imported_on` is the day of the first demo run. Data that cannot be backdated, such as survey
    answers, gets this date.

    Visitors sign in to the tried branch. It has its real size from the default scale upwards, and
    the other branches share what is left of the party's figures.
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

    @cached_property
    def tried(self) -> Branch:
        return next(branch for branch in self.branches if branch.code == TRIED_BRANCH)

    @cached_property
    def others(self) -> list[Branch]:
        return [branch for branch in self.branches if branch != self.tried]

    @cached_property
    def associations(self) -> list[Branch]:
        """The tried branch's associations. Their `population` is a percentage."""
        return [
            Branch(code := f"{TRIED_BRANCH}-{word}", name, (code, *self.tried.path), percentage)
            for word, (name, percentage) in ASSOCIATIONS.items()
        ]

    @property
    def tried_size(self) -> float:
        """The tried branch's fraction of its real size."""
        return min(1.0, self.scale / DEFAULT_SCALE)

    def split(self, total: int) -> tuple[int, int]:
        """Divide one of the party's scaled figures between the tried branch and the others."""
        tried = round(total * self.tried_size * TRIED_MEMBERS / MEMBERS / self.scale)
        return tried, total - tried

    def by_district(self, tried: int, others: int) -> dict[str, int]:
        """Divide `others` among the districts by population, and add the tried branch's part."""
        population = dict.fromkeys(self.districts, 0)
        for branch in self.others:
            population[branch.district] += branch.population
        parts = apportion(others, population)
        return {**parts, self.tried.district: parts[self.tried.district] + tried}

    def largest(self, count: int) -> list[Branch]:
        """Return the tried branch, then the most populous ones. Small demos get fewer."""
        return [self.tried, *self._by_population][: max(1, round(count * self.unit_share))]

    def draw_others(self, rng: Random, count: int) -> list[Branch]:
        return rng.choices(self.others, cum_weights=self._cumulative_population, k=count)

    def draw_in_tried(self, rng: Random, count: int) -> list[Branch]:
        """Draw the units of members of the tried branch: an association, or the branch itself."""
        weights = [each.population for each in self.associations]
        return rng.choices(
            [*self.associations, self.tried], [*weights, 100 - sum(weights)], k=count
        )

    @cached_property
    def _by_population(self) -> list[Branch]:
        return sorted(self.others, key=lambda branch: (-branch.population, branch.code))

    @cached_property
    def _cumulative_population(self) -> list[int]:
        return list(accumulate(branch.population for branch in self.others))
