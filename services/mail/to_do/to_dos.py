"""The lines of a unit's to-do list for the week, and how they are sorted, combined and filtered.

Each line is a `ToDo`, such as "call four new members". `rules.py` decides which lines a unit gets.
The officers see them on their overview page, and in Monday's mail.

The *yearly steps* are the to-dos that form a checklist from January to April.

A *remedy* is what to do about a goal that is behind: `knock` on doors, `talk` to voters elsewhere,
`plan` an activity or `teach` a course.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Literal, get_args
from uuid import UUID

from infra.contracts.weeks import SCOPES_OF_ACTIONS, GoalPace, Remedy, Seats, UnreportedSessions
from infra.validation.fields import UnitCode

Kind = Literal[
    "check_expelled",
    "confirm_board",
    "call_newcomers",
    "decide_applications",
    "answer_hosts",
    "reinstate_members",
    "report_activities",
    "record_completions",
    "record_fees",
    "remind_of_fee",
    "end_lapses",
    "print_report",
    "set_targets",
    "hold_meeting",
    "enter_board",
    "answer_consultation",
    "invite_to_course",
    "plan_course",
    "offer_course",
    "call_prospects",
    "handle_proposals",
    "plan_activity",
    "call_members",
    "fill_role",
    "merge_duplicates",
    "read_nominations",
    "confirm_boards_below",
    "support_branches",
    "catch_up",
]
"""The kinds of to-do, the most urgent first."""

State = Literal["open", "later", "done", "skipped"]
Source = Literal["membership", "campaign", "training", "metrics"]


@dataclass(frozen=True, kw_only=True)
class ToDo:
    """An action that a unit is advised to take this week, with the figures behind it.

    `count` is usually a number of people. For `support_branches` it is a number of branches, and
    for `catch_up` it is how many are needed each week to reach `goal`. `day` is the action's key
    date, such as a deadline, and `year` is the year of the report or the targets.

    `others` counts the rest of the call list, which has only one line. If a district or the party
    gets a to-do because some branches have no officer for it, `branches` names those branches.

    `is_undone` means overdue: the action has waited for more than a week, or is past its deadline.
    Only a yearly step has a `state`, which is `later` if it cannot be done yet.
    """

    kind: Kind
    count: int = 0
    others: int = 0  # Set by `combine_phone_calls`, which has an example.
    day: date | None = None
    year: int | None = None
    role: str | None = None  # The vacant role of `fill_role`.
    activity_id: UUID | None = None  # The annual meeting of `hold_meeting`.
    branches: list[UnitCode] = field(default_factory=list)
    seats: Seats | None = None  # The nearby course session of `invite_to_course`.
    sessions: UnreportedSessions | None = None  # Only for `record_completions`.
    goal: GoalPace | None = None  # Only for `catch_up`.
    remedy: Remedy | None = None  # Only for `catch_up`.
    is_undone: bool = False
    state: State | None = None

    @property
    def is_yearly_step(self) -> bool:
        """Whether this is on the checklist for January to April."""
        return self.state is not None

    @property
    def action(self) -> str:
        """What the officer is asked to do: the kind, or for `catch_up` the remedy."""
        return self.remedy or self.kind


@dataclass(frozen=True, kw_only=True)
class WeekResponse:
    """A unit's suggested actions, the most urgent first. The services in `missing` did not answer.

    `not_started` is true for a unit without members. `yearly_steps` has the whole checklist for
    January to April, and is empty unless every service answers. `skipped` names the skipped steps
    of that checklist, and of the first day: the checklist for getting started with Samtal.
    """

    to_dos: list[ToDo]
    yearly_steps: list[ToDo]
    skipped: list[str] = field(default_factory=list)
    not_started: bool
    missing: list[Source]


@dataclass(frozen=True, kw_only=True)
class UndoneOfUnit:
    unit: UnitCode
    to_dos: list[ToDo]


@dataclass(frozen=True, kw_only=True)
class UndoneResponse:
    """A unit's and its children's overdue suggestions. `missing` lists unreachable services."""

    items: list[UndoneOfUnit]
    missing: list[Source]


CALLS: Collection[Kind] = ("call_newcomers", "call_prospects", "call_members")

MAILED_ABOVE_BRANCHES: Collection[Kind] = (
    "record_completions",
    "print_report",
    "set_targets",
    "answer_consultation",
    "handle_proposals",
    "confirm_board",
    "confirm_boards_below",
)
"""The only actions that Monday's mail tells the leaders of the party and the districts about."""

MAILED_IN_BRANCHES: Collection[Kind] = (
    *MAILED_ABOVE_BRANCHES,
    "check_expelled", "call_newcomers", "call_prospects", "invite_to_course", "plan_course",
    "answer_hosts", "fill_role", "end_lapses", "plan_activity", "catch_up",
)  # fmt: skip
"""The only actions that Monday's mail tells the officers of the other units about."""


def combine_phone_calls(to_dos: Sequence[ToDo]) -> list[ToDo]:
    """Combine all kinds of call into one line, because they all link to the same call list.

    `to_dos` is sorted by urgency. For example, calls to 4 new members, 2 prospects and 1 other
    member become `ToDo(kind="call_newcomers", count=4, others=3)`.
    """
    calls = [to_do for to_do in to_dos if to_do.kind in CALLS]
    if not calls:
        return list(to_dos)
    most_urgent, *other_calls = calls
    others = sum(call.count for call in other_calls)
    branches = sorted({code for call in calls for code in call.branches})
    line = replace(most_urgent, others=others, branches=branches)
    return [line, *(to_do for to_do in to_dos if to_do not in calls)]


def by_urgency(to_dos: Iterable[ToDo]) -> list[ToDo]:
    return sorted(to_dos, key=lambda to_do: get_args(Kind).index(to_do.kind))


def may_do(to_do: ToDo, scopes: Collection[str]) -> bool:
    """Whether an officer with these scopes can carry out the action."""
    needed_scopes = SCOPES_OF_ACTIONS[to_do.action].split()
    return all(scope in scopes for scope in needed_scopes)
