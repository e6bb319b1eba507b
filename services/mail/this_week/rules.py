"""The rules that suggest a unit's actions for the week. They read no database and no clock."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from math import ceil
from typing import Literal, get_args
from uuid import UUID

from infra.contracts.weeks import (
    WEEKLY_COUNTERS,
    Calendar,
    GoalPace,
    Group,
    PeopleFacts,
    Remedy,
    Seats,
    TrainingWeek,
    UnreportedSessions,
)
from infra.programme.current import PROGRAMME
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
    "read_nominations",
    "confirm_boards_below",
    "support_branches",
    "catch_up",
]
"""The kinds of things to do, the most urgent first."""

State = Literal["open", "later", "done", "skipped"]
Source = Literal["membership", "campaign", "training", "metrics"]


@dataclass(frozen=True, kw_only=True)
class Thing:
    """An action that a unit is advised to take this week, with the figures behind it.

    `count` is usually a number of people. For `support_branches` it is a number of branches, and
    for `catch_up` it is how many are needed each week to reach `goal`. `day` is the action's key
    date, such as a deadline, and `year` is the year of the report or the targets.

    `is_undone` means overdue: the action has waited for more than a week, or is past its deadline.
    Only a step of the turn of the year has a `state`, which is `later` if it cannot be done yet.
    """

    kind: Kind
    count: int = 0
    day: date | None = None
    year: int | None = None
    role: str | None = None
    activity_id: UUID | None = None
    branches: list[UnitCode] = field(default_factory=list)
    seats: Seats | None = None
    sessions: UnreportedSessions | None = None
    goal: GoalPace | None = None
    remedy: Remedy | None = None
    is_undone: bool = False
    state: State | None = None


@dataclass(frozen=True, kw_only=True)
class WeekResponse:
    """A unit's suggested actions, the most urgent first. The services in `missing` did not answer.

    `not_started` is true for a unit without members. `year_turn` has all steps of the turn of the
    year, while every service answers. `skipped` also names the skipped steps of the first day.
    """

    things: list[Thing]
    year_turn: list[Thing]
    skipped: list[str] = field(default_factory=list)
    not_started: bool
    missing: list[Source]


@dataclass(frozen=True, kw_only=True)
class UndoneOfUnit:
    unit: UnitCode
    things: list[Thing]


@dataclass(frozen=True, kw_only=True)
class UndoneResponse:
    """A unit's and its children's overdue suggestions. `missing` lists unreachable services."""

    items: list[UndoneOfUnit]
    missing: list[Source]


WEEK = timedelta(days=7)
COURSE_NOTICE = timedelta(days=60)
"""A course is suggested this long before the deadline to offer it, even with no free seats."""

PLANNING_HORIZON = timedelta(days=30)
BEHIND_SHARE = 0.9
"""A goal counts as falling behind when its value is below this share of today's expected value."""

MIN_WEEKS_TO_CATCH_UP = 4
"""Catching up on a goal is suggested only if at least this many weeks of the year remain."""

SCOPES_OF_ACTIONS: Mapping[Kind | Remedy, str] = {
    "check_expelled": "membership:personal",
    "confirm_board": "membership:appoint",
    "call_newcomers": "membership:welcome",
    "decide_applications": "membership:write",
    "answer_hosts": "campaign:activities",
    "reinstate_members": "membership:fees",
    "report_activities": "campaign:activities",
    "record_completions": "training:write",
    "record_fees": "membership:fees",
    "remind_of_fee": "membership:fees",
    "end_lapses": "membership:write",
    "print_report": "metrics:targets",
    "set_targets": "metrics:targets",
    "hold_meeting": "membership:appoint",
    "enter_board": "membership:appoint",
    "answer_consultation": "membership:organise mail:send",
    "invite_to_course": "training:write",
    "plan_course": "training:write",
    "offer_course": "training:write",
    "call_prospects": "membership:welcome",
    "handle_proposals": "membership:organise mail:send",
    "plan_activity": "campaign:activities",
    "call_members": "membership:welcome",
    "fill_role": "membership:appoint",
    "read_nominations": "membership:nominations",
    "confirm_boards_below": "membership:appoint",
    "support_branches": "metrics:targets",
    "knock": "campaign:write",
    "talk": "campaign:write",
    "plan": "campaign:activities",
    "teach": "training:write",
}
"""The scopes of the screen on which each thing is done."""

SAME_ACTIONS: Mapping[Remedy | None, Kind] = {"plan": "plan_activity", "teach": "plan_course"}
"""The things that would be repeated by the advice on how to catch up on a goal."""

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
    "fill_role", "end_lapses", "plan_activity", "catch_up",
)  # fmt: skip


@dataclass(frozen=True, kw_only=True)
class Facts:
    """The data about a unit from which its suggested actions for the week are derived.

    A calendar has the dates of a unit's last and next activity. A district or the party has its
    branches' calendars in `branches`. Other units have their own `calendar`, and the closest course
    with free seats in `nearest`. Unknown values are None or empty.
    """

    today: date
    people: PeopleFacts | None = None
    nearest: TrainingWeek | None = None
    calendar: Calendar | None = None
    branches: Sequence[Calendar] = ()
    unanswered: Group | None = None
    proposals: Group | None = None
    goals: Sequence[GoalPace] = ()
    targets_year: int | None = None
    unreported: Group | None = None
    unreported_sessions: UnreportedSessions | None = None
    waiting: Mapping[str, int] = field(default_factory=dict)
    """The counts for the kinds that need no rule, because they are listed whenever any wait."""

    @property
    def not_started(self) -> bool:
        return self.people is not None and self.people.unit in self.people.without_members


def check_expelled(facts: Facts) -> Thing | None:
    """Suggest checking the members who may be the same person as an expelled member."""
    count = facts.people.like_expelled if facts.people else 0
    return Thing(kind="check_expelled", count=count) if count else None


def report_activities(facts: Facts) -> Thing | None:
    """Suggest reporting the activities that have ended."""
    if not (ended := facts.unreported):
        return None
    return Thing(kind="report_activities", count=ended.count, day=ended.first_on)


def record_completions(facts: Facts) -> Thing | None:
    """Suggest recording who completed the course sessions that have ended."""
    if not (ended := facts.unreported_sessions):
        return None
    return Thing(kind="record_completions", count=ended.count, day=ended.first_on, sessions=ended)


def set_targets(facts: Facts) -> Thing | None:
    """Suggest setting the new year's targets, and dividing them among the units below."""
    return Thing(kind="set_targets", year=facts.targets_year) if facts.targets_year else None


def call_newcomers(facts: Facts) -> Thing | None:
    """Suggest calling the new members who wait for their welcome call."""
    if not facts.people or not (waiting := facts.people.newcomers):
        return None
    is_undone = waiting.first_on + WEEK < facts.today
    return Thing(
        kind="call_newcomers", count=waiting.count, day=waiting.first_on, is_undone=is_undone
    )


def call_prospects(facts: Facts) -> Thing | None:
    """Suggest calling the prospects (people interested in joining) whom nobody has called."""
    if not facts.people or not (waiting := facts.people.prospects):
        return None
    is_undone = waiting.first_on + WEEK < facts.today
    return Thing(
        kind="call_prospects", count=waiting.count, day=waiting.first_on, is_undone=is_undone
    )


def offer_course(facts: Facts) -> Thing | None:
    """Suggest offering new members the basic course, if it has seats nearby or is due soon."""
    if not facts.people or not (owed := facts.people.owed):
        return None
    is_late = owed.first_on < facts.today
    thing = Thing(kind="offer_course", count=owed.count, day=owed.first_on, is_undone=is_late)
    if facts.nearest and facts.nearest.seats:
        return replace(thing, kind="invite_to_course", seats=facts.nearest.seats)
    if owed.first_on > facts.today + COURSE_NOTICE:
        return None
    return replace(thing, kind="plan_course") if facts.nearest else thing


def fill_role(facts: Facts) -> Thing | None:
    """Suggest filling a vacant officer role, if some members have volunteered to help."""
    people = facts.people
    if not people or not people.vacancies or not people.willing:
        return None
    since = max(people.willing.first_on, people.vacated_on or date.min)
    role, is_undone = people.vacancies[-1], since + WEEK < facts.today
    return Thing(kind="fill_role", count=people.willing.count, role=role, is_undone=is_undone)


def confirm_board(facts: Facts) -> Thing | None:
    """Ask the chair to confirm or replace the board, if any of its terms has expired."""
    if not facts.people or not (expired := facts.people.expired_terms):
        return None
    is_undone = expired.first_on + WEEK < facts.today
    return Thing(
        kind="confirm_board", count=expired.count, day=expired.first_on, is_undone=is_undone
    )


def confirm_boards_below(facts: Facts) -> Thing | None:
    """Ask the unit above to see to the boards whose terms have expired."""
    if not facts.people or not (units := facts.people.expired_boards):
        return None
    return Thing(kind="confirm_boards_below", count=len(units), branches=units)


def end_lapses(facts: Facts) -> Thing | None:
    """Suggest ending the memberships whose fee is still unpaid after the lapse period."""
    if not facts.people or not (lapsed := facts.people.lapsed):
        return None
    return Thing(kind="end_lapses", count=lapsed.count)


def answer_consultation(facts: Facts) -> Thing | None:
    """Ask the board to answer the results of its consultations."""
    if not (owed := facts.unanswered):
        return None
    is_late = owed.first_on < facts.today
    return Thing(kind="answer_consultation", count=owed.count, day=owed.first_on, is_undone=is_late)


def handle_proposals(facts: Facts) -> Thing | None:
    """Suggest giving the waiting proposals an outcome, within the period for a board's answer."""
    if not (waiting := facts.proposals):
        return None
    is_undone = waiting.first_on + WEEK + timedelta(PROGRAMME.board_answer_days) < facts.today
    return Thing(kind="handle_proposals", count=waiting.count, is_undone=is_undone)


def plan_activity(facts: Facts) -> Thing | None:
    """Suggest planning an activity, if nothing is planned for the next 30 days."""
    if not facts.calendar or not _is_empty(facts.calendar, facts.today):
        return None
    is_undone = _is_quiet(facts.calendar, facts)
    return Thing(kind="plan_activity", day=facts.calendar.last_on, is_undone=is_undone)


def support_branches(facts: Facts) -> Thing | None:
    """Suggest supporting the branches that have members, but no planned or recent activity."""
    unplanned = [each for each in facts.branches if _is_empty(each, facts.today)]
    quiet = [each.unit for each in unplanned if _is_quiet(each, facts)]
    if not quiet:
        return None
    return Thing(kind="support_branches", count=len(quiet), branches=quiet, is_undone=True)


def catch_up(facts: Facts) -> Thing | None:
    """Suggest how much to do each week to catch up on the main goal that is furthest behind."""
    behind = [goal for goal in facts.goals if goal.value < goal.expected * BEHIND_SHARE]
    weeks_left = (date(facts.today.year, 12, 31) - facts.today) / WEEK
    if not behind or weeks_left < MIN_WEEKS_TO_CATCH_UP:
        return None
    goal = min(behind, key=lambda each: each.value / each.expected)
    count = ceil((goal.target - goal.value) / weeks_left)
    return Thing(kind="catch_up", count=count, goal=goal, remedy=_remedy(goal.counts))


RULES = (
    check_expelled,
    confirm_board,
    report_activities,
    record_completions,
    set_targets,
    call_newcomers,
    answer_consultation,
    offer_course,
    call_prospects,
    handle_proposals,
    end_lapses,
    plan_activity,
    fill_role,
    confirm_boards_below,
    support_branches,
    catch_up,
)


def things_to_do(facts: Facts) -> list[Thing]:
    """Return a unit's things to do. A unit without members only hears of those who wait for it."""
    rules = (call_prospects,) if facts.not_started else RULES
    things = [thing for rule in rules if (thing := rule(facts))]
    counted = filter(facts.waiting.get, get_args(Kind))
    things += [Thing(kind=kind, count=facts.waiting[kind]) for kind in counted]
    kinds = {each.kind for each in things}
    return by_urgency(each for each in things if SAME_ACTIONS.get(each.remedy) not in kinds)


def by_urgency(things: Iterable[Thing]) -> list[Thing]:
    return sorted(things, key=lambda thing: get_args(Kind).index(thing.kind))


def may_do(thing: Thing, scopes: Collection[str]) -> bool:
    return all(each in scopes for each in SCOPES_OF_ACTIONS[thing.remedy or thing.kind].split())


def _remedy(counts: str) -> Remedy:
    counter, _, part = counts.partition(".")
    is_elsewhere = counter == "conversations" and part not in ("", "door")
    return "talk" if is_elsewhere else WEEKLY_COUNTERS[counter]


def _is_empty(calendar: Calendar, today: date) -> bool:
    return calendar.next_on is None or calendar.next_on > today + PLANNING_HORIZON


def _is_quiet(calendar: Calendar, facts: Facts) -> bool:
    """Whether the unit held no activity in the last week. False if it is new or has no members."""
    people = facts.people
    if people and calendar.unit in (*people.without_members, *people.just_started):
        return False
    return calendar.last_on is None or calendar.last_on + WEEK < facts.today
