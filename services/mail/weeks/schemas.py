from dataclasses import dataclass
from datetime import date
from typing import Literal

from infra.correspondence.weeks import GoalPace, Seats
from infra.validation.fields import UnitCode

Kind = Literal[
    "call_newcomers",
    "call_prospects",
    "invite_to_course",
    "plan_course",
    "offer_course",
    "fill_post",
    "plan_meeting",
    "support_branches",
    "catch_up",
]
Source = Literal["membership", "campaign", "training", "metrics"]


@dataclass(frozen=True, kw_only=True)
class Thing:
    """Something to do, with the facts that are its reason.

    `count` is a number of people. For `support_branches` it counts branches, and for `catch_up` it
    is what is needed each week. `day` is since when the first person has waited, the first deadline
    for a course, or the day of the last activity.

    A thing `is_undone` once it has waited for more than a week, or is past its deadline.
    `may_act` says whether one of the reader's posts can do it.
    """

    kind: Kind
    count: int = 0
    day: date | None = None
    post: str | None = None
    seats: Seats | None = None
    goal: GoalPace | None = None
    is_undone: bool = False
    may_act: bool = False


@dataclass(frozen=True, kw_only=True)
class WeekResponse:
    """The most urgent thing comes first. The services in `missing` did not answer."""

    things: list[Thing]
    missing: list[Source]


@dataclass(frozen=True, kw_only=True)
class UndoneOfUnit:
    unit: UnitCode
    things: list[Thing]


@dataclass(frozen=True, kw_only=True)
class UndoneResponse:
    """The units are in order of code. The services in `missing` did not answer."""

    items: list[UndoneOfUnit]
    missing: list[Source]
