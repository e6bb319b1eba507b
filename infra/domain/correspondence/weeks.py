"""The mail service's RPC calls for a unit's weekly advice. The facts are counts and dates only."""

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
    """The size of a group in `PeopleFacts`, and the earliest date of anybody in the group."""

    count: int
    first_on: date


@dataclass(frozen=True, kw_only=True)
class PeopleFacts:
    """The people who need attention in a unit and the units below. An empty group is None.

    `newcomers` and `prospects` wait for a call, dated by when the wait began. `owed` are members
    who must be offered member education, dated by the deadline. `willing` are members who have
    offered to take a task, dated by the offer.

    `vacancies` are the unit's own vacant roles, and `vacated_on` is when the latest became vacant.
    `without_members` lists the units, from `unit` down, that have no members, and `just_started`
    the units that got their first members in the last week.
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
    """A session of member education with free seats. `free` is None if seats are unlimited.

    `place` is None for an online session.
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
"""The counters on which a unit can catch up week by week, each with the action to suggest."""


@dataclass(frozen=True, kw_only=True)
class GoalPace:
    """A main goal's progress. `expected` is the value that it should have reached by today."""

    key: str
    counts: str
    value: int
    target: int
    expected: int


@dataclass(frozen=True, kw_only=True)
class GoalPaces:
    """The main goals that have a target this year and count one of the `WEEKLY_COUNTERS`."""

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
    """The officers of the open branches in `unit` and below, with one item for each role held."""

    items: list[Officer]
