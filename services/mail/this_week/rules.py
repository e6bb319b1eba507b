"""The rules that suggest a unit's actions for the week. They read no database and no clock."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from math import ceil
from typing import Literal, get_args
from uuid import UUID

from infra.contracts.weeks import (
    SCOPES_OF_ACTIONS,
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
    "merge_duplicates",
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

    `others` counts the rest of the call list, which has only one line. A chore that a district or
    the party gets because some branches have no officer for it names these in `branches`.

    `is_undone` means overdue: the action has waited for more than a week, or is past its deadline.
    Only a step of the turn of the year has a `state`, which is `later` if it cannot be done yet.
    """

    kind: Kind
    count: int = 0
    others: int = 0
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

CALLS: Collection[Kind] = ("call_newcomers", "call_prospects", "call_members")
CHORES: Collection[Kind] = (*CALLS, "decide_applications", "reinstate_members", "remind_of_fee")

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
    "answer_hosts", "fill_role", "end_lapses", "plan_activity", "catch_up",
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
    passed_up: Mapping[str, list[str]] = field(default_factory=dict)
    is_too_early_to_end: bool = False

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


def chore(facts: Facts, kind: Kind) -> Thing | None:
    """Suggest seeing to the people who wait for an officer, for example for a call."""
    if not facts.people or not (waiting := facts.people.chores.get(kind)):
        return None
    day = waiting.first_on
    branches = facts.passed_up.get(kind, [])
    is_undone = day + WEEK < facts.today
    return Thing(kind=kind, count=waiting.count, day=day, branches=branches, is_undone=is_undone)


def offer_course(facts: Facts) -> Thing | None:
    """Suggest offering new members the basic course, if it has seats nearby or is due soon."""
    if not (thing := chore(facts, "offer_course")) or not (due_on := thing.day):
        return None
    thing = replace(thing, is_undone=due_on < facts.today)
    if facts.nearest and facts.nearest.seats:
        return replace(thing, kind="invite_to_course", seats=facts.nearest.seats)
    if due_on > facts.today + COURSE_NOTICE:
        return None
    return replace(thing, kind="plan_course") if facts.nearest else thing


def fill_role(facts: Facts) -> Thing | None:
    """Suggest filling a vacant officer role, if some members have volunteered to help."""
    people = facts.people
    if not people or not people.vacancies or not people.willing:
        return None
    since = max(people.willing.first_on, people.vacated_on or date.min)
    role = people.vacancies[-1]
    is_undone = since + WEEK < facts.today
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
    unplanned = [branch for branch in facts.branches if _is_empty(branch, facts.today)]
    quiet = [branch.unit for branch in unplanned if _is_quiet(branch, facts)]
    if not quiet:
        return None
    return Thing(kind="support_branches", count=len(quiet), branches=quiet, is_undone=True)


def catch_up(facts: Facts) -> Thing | None:
    """Suggest how much to do each week to catch up on the main goal that is furthest behind."""
    behind = [goal for goal in facts.goals if goal.value < goal.expected * BEHIND_SHARE]
    weeks_left = (date(facts.today.year, 12, 31) - facts.today) / WEEK
    if not behind or weeks_left < MIN_WEEKS_TO_CATCH_UP:
        return None
    goal = min(behind, key=lambda candidate: candidate.value / candidate.expected)
    count = ceil((goal.target - goal.value) / weeks_left)
    return Thing(kind="catch_up", count=count, goal=goal, remedy=_remedy(goal.counts))


RULES = (
    check_expelled,
    confirm_board,
    report_activities,
    record_completions,
    set_targets,
    answer_consultation,
    offer_course,
    handle_proposals,
    plan_activity,
    fill_role,
    confirm_boards_below,
    support_branches,
    catch_up,
)


def things_to_do(facts: Facts) -> list[Thing]:
    """Return a unit's things to do. A unit without members only hears of those who wait for it."""
    things = [] if facts.not_started else [thing for rule in RULES if (thing := rule(facts))]
    things += [thing for kind in CHORES if (thing := chore(facts, kind))]
    if not facts.is_too_early_to_end and (lapses := chore(facts, "end_lapses")):
        things.append(lapses)
    counted = filter(facts.waiting.get, get_args(Kind))
    things += [Thing(kind=kind, count=facts.waiting[kind]) for kind in counted]
    kinds = {found_thing.kind for found_thing in things}
    return by_urgency(
        found_thing for found_thing in things if SAME_ACTIONS.get(found_thing.remedy) not in kinds
    )


def join_calls(things: Sequence[Thing]) -> list[Thing]:
    """Let the most urgent of the lines that open the call list stand for them all."""
    if not (calls := [thing for thing in things if thing.kind in CALLS]):
        return list(things)
    others = sum(call.count for call in calls[1:])
    branches = sorted({code for call in calls for code in call.branches})
    line = replace(calls[0], others=others, branches=branches)
    return [line, *(thing for thing in things if thing not in calls)]


def by_urgency(things: Iterable[Thing]) -> list[Thing]:
    return sorted(things, key=lambda thing: get_args(Kind).index(thing.kind))


def may_do(thing: Thing, scopes: Collection[str]) -> bool:
    return all(scope in scopes for scope in SCOPES_OF_ACTIONS[thing.remedy or thing.kind].split())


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
