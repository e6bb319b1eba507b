"""The rules that suggest a unit's actions for the week. They read no database and no clock."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from math import ceil
from typing import Literal
from uuid import UUID

from infra.domain.correspondence.weeks import (
    WEEKLY_COUNTERS,
    Calendar,
    GoalPace,
    Group,
    NearestSeats,
    PeopleFacts,
    Remedy,
    Seats,
)
from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.vocabulary import LEADERSHIP
from infra.validation.fields import UnitCode
from services.mail.this_week.year_turn import Chore

Kind = Literal[
    "check_expelled",
    "freeze_report",
    "set_targets",
    "call_newcomers",
    "call_prospects",
    "invite_to_course",
    "plan_course",
    "offer_course",
    "fill_role",
    "confirm_board",
    "confirm_boards_below",
    "confirm_departure",
    "remind_of_fee",
    "end_lapses",
    "answer_consultation",
    "handle_proposals",
    "plan_activity",
    "support_branches",
    "catch_up",
]
Source = Literal["membership", "campaign", "training", "metrics"]


@dataclass(frozen=True, kw_only=True)
class Thing:
    """An action that a unit is advised to take this week, with the figures behind it.

    `count` is usually a number of people. For `support_branches` it is a number of branches, and
    for `catch_up` it is how many are needed each week to reach `goal`. `day` is the action's key
    date, such as a deadline, and `year` is the year of the report or the targets.

    `is_undone` means overdue: the action has waited for more than a week, or is past its deadline.
    `may_act` says whether one of the reader's roles allows it.
    """

    kind: Kind
    count: int = 0
    day: date | None = None
    year: int | None = None
    role: str | None = None
    member_id: UUID | None = None
    branches: list[UnitCode] = field(default_factory=list)
    seats: Seats | None = None
    goal: GoalPace | None = None
    remedy: Remedy | None = None
    is_undone: bool = False
    may_act: bool = False


@dataclass(frozen=True, kw_only=True)
class WeekResponse:
    """A unit's suggested actions, the most urgent first. The services in `missing` did not answer.

    `not_started` is true for a unit without members. `chores` are those of the turn of the year,
    which only a leader gets, and only while every service answers.
    """

    things: list[Thing]
    chores: list[Chore]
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

RESPONSIBILITIES_OF_ACTIONS: Mapping[Kind | Remedy, Collection[str]] = {
    "check_expelled": ("register",),
    "freeze_report": (LEADERSHIP,),
    "set_targets": (LEADERSHIP,),
    "call_newcomers": ("welcome",),
    "call_prospects": ("welcome",),
    "invite_to_course": ("training",),
    "plan_course": ("training",),
    "offer_course": ("training",),
    "fill_role": (LEADERSHIP,),
    "confirm_board": (LEADERSHIP,),
    "confirm_boards_below": (LEADERSHIP,),
    "confirm_departure": (LEADERSHIP,),
    "remind_of_fee": ("fees", "register"),
    "end_lapses": ("register",),
    "answer_consultation": ("campaigns",),
    "handle_proposals": ("campaigns",),
    "plan_activity": ("activities", "union"),
    "support_branches": (LEADERSHIP,),
    "call": ("welcome",),
    "knock": ("campaigns", "union"),
    "talk": ("campaigns", "union"),
    "plan": ("activities", "union"),
    "teach": ("training",),
}
"""Maps each kind of suggested action to the permission sets (responsibilities) that allow it."""

MAILED_ABOVE_BRANCHES: Collection[Kind] = (
    *("freeze_report", "set_targets", "answer_consultation", "handle_proposals"),
    *("confirm_board", "confirm_boards_below", "confirm_departure"),
)
"""The only actions that Monday's mail tells the leaders of the party and the districts about."""


@dataclass(frozen=True, kw_only=True)
class Facts:
    """The data about a unit from which its suggested actions for the week are derived.

    A calendar has the dates of a unit's last and next activity. A district or the party has its
    branches' calendars in `branches`. Other units have their own `calendar`, and the closest course
    with free seats in `nearest`. Unknown values are None or empty.
    """

    today: date
    people: PeopleFacts | None = None
    nearest: NearestSeats | None = None
    calendar: Calendar | None = None
    branches: Sequence[Calendar] = ()
    unanswered: Group | None = None
    proposals: Group | None = None
    goals: Sequence[GoalPace] = ()
    targets_year: int | None = None
    report_year: int | None = None

    @property
    def not_started(self) -> bool:
        return self.people is not None and self.people.unit in self.people.without_members


def check_expelled(facts: Facts) -> Thing | None:
    """Suggest checking the members who may be the same person as an expelled member."""
    count = facts.people.like_expelled if facts.people else 0
    return Thing(kind="check_expelled", count=count) if count else None


def freeze_report(facts: Facts) -> Thing | None:
    """Suggest freezing the annual report of the year that has just ended."""
    return Thing(kind="freeze_report", year=facts.report_year) if facts.report_year else None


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


def confirm_departure(facts: Facts) -> Thing | None:
    """Ask the chair about role holders whose scheduled departure is due."""
    if not facts.people or not (leaving := facts.people.leaving):
        return None
    return Thing(
        kind="confirm_departure",
        count=leaving.count,
        day=leaving.first_on,
        member_id=facts.people.leaving_id,
        is_undone=leaving.first_on + WEEK < facts.today,
    )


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
    confirm_departure,
    freeze_report,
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
"""The rules, the most urgent first."""


def things_to_do(facts: Facts) -> list[Thing]:
    """Return a unit's suggested actions. A unit without members is only told to call prospects."""
    rules = (call_prospects,) if facts.not_started else RULES
    return [thing for rule in rules if (thing := rule(facts))]


def sort_for_roles(things: Sequence[Thing], roles: Collection[str]) -> list[Thing]:
    """Set `may_act` on the actions that these roles allow, and put those actions first.

    Only those who keep the register get `check_expelled`. Another officer could use its count to
    test who has been expelled.
    """
    responsibilities = {
        responsibility for role in roles for responsibility in PROGRAMME.responsibilities_of(role)
    }
    marked = []
    for thing in things:
        sufficient = RESPONSIBILITIES_OF_ACTIONS[thing.remedy or thing.kind]
        may_act = not responsibilities.isdisjoint(sufficient)
        if may_act or thing.kind != "check_expelled":
            marked.append(replace(thing, may_act=may_act))
    return sorted(marked, key=lambda thing: not thing.may_act)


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
