"""What mail asks about a unit's week. The facts are counts and dates, and name no person."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from infra.domain.tree import Tree
from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class WeekRequest:
    """Asks about `unit`, and with `children` also about each open unit directly below it."""

    unit: UnitCode
    children: bool = False

    def units(self, tree: Tree) -> list[str]:
        below = tree.children(self.unit) if self.children else ()
        return [self.unit, *(code for code in below if tree.check_known(code).open)]


@dataclass(frozen=True, kw_only=True)
class Group:
    """A number of people, and the earliest of their days."""

    count: int
    first_on: date


@dataclass(frozen=True, kw_only=True)
class PeopleFacts:
    """The people of a unit and the units below. A group without anybody in it is None.

    `newcomers` and `prospects` have waited for a call since their day. `owed` must be offered
    member education by theirs. `willing` agreed on theirs to take a task.
    `vacancies` are the unit's own posts, and `vacated_on` is when one of them last ended.
    `without_members` lists the units, from `unit` down, that have no members.
    `just_started` lists those that got their first members in the last week.
    """

    unit: UnitCode
    newcomers: Group | None = None
    prospects: Group | None = None
    owed: Group | None = None
    willing: Group | None = None
    vacancies: list[str]
    vacated_on: date | None = None
    without_members: list[UnitCode] = field(default_factory=list)
    just_started: list[UnitCode] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class PeopleOfUnits:
    items: list[PeopleFacts]


@dataclass(frozen=True, kw_only=True)
class Calendar:
    """The days of a unit's own last and next activity."""

    unit: UnitCode
    last_on: date | None
    next_on: date | None


@dataclass(frozen=True, kw_only=True)
class Calendars:
    """One calendar for each unit, from `unit` down, that has ever had an activity."""

    items: list[Calendar]


@dataclass(frozen=True, kw_only=True)
class Seats:
    """A session of member education that has room. `free` is None if it has no limit.

    `place` is None for a session online.
    """

    place: Annotated[str | None, Text(high=500)]
    starts_on: date
    free: int | None


@dataclass(frozen=True, kw_only=True)
class NearestSeats:
    seats: Seats | None


Remedy = Literal["call", "knock", "talk", "plan", "teach"]

WEEKLY_COUNTERS: Mapping[str, Remedy] = {
    "members": "call",
    "recruited": "call",
    "prospects": "knock",
    "conversations": "knock",
    "activities": "plan",
    "participants": "plan",
    "guests": "plan",
    "courses": "teach",
}
"""The counters in which a unit can catch up week by week, each with the way to do it."""


@dataclass(frozen=True, kw_only=True)
class GoalPace:
    """A main goal. `expected` is what should be reached by today."""

    key: str
    counts: str
    value: int
    target: int
    expected: int


@dataclass(frozen=True, kw_only=True)
class GoalPaces:
    """The main goals that have a target this year, and one of the `WEEKLY_COUNTERS`."""

    items: list[GoalPace]


@dataclass(frozen=True, kw_only=True)
class OfficersRequest:
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class Officer:
    unit: UnitCode
    member_id: UUID
    role: str


@dataclass(frozen=True, kw_only=True)
class Officers:
    """The held posts of the open branches from `unit` down."""

    items: list[Officer]
