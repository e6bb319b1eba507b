"""The rules that make a unit's to-do list for the week. They read no database and no clock.

`list_to_dos` takes the `Facts` that the other services have reported about a unit, and returns
the lines of the list. Each line is a `ToDo`. For example, four new members have waited for their
welcome call since 2 March, and nothing is planned. On 12 March, the branch's list is:

    ToDo(kind="call_newcomers", count=4, day=2 March, is_undone=True)    # waited over a week
    ToDo(kind="plan_activity", day=<the day of the last activity>)

- *Waiting people* are those for whom an officer must do something, such as call them or decide on
  their application. They are counted by the kind of to-do.
- `is_undone` means overdue. The unit above can list its units' overdue to-dos.
- A *remedy* is what to do about a goal that is behind: `knock` on doors, `talk` to voters
  elsewhere, `plan` an activity or `teach` a course.

Each rule is a function that returns one line, or None if it has nothing to suggest.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from math import ceil
from typing import get_args

from infra.contracts.weeks import (
    WEEKLY_COUNTERS,
    Calendar,
    GoalPace,
    Group,
    PeopleFacts,
    Remedy,
    TrainingWeek,
    UnreportedSessions,
)
from infra.programme.current import PROGRAMME
from services.mail.to_do.to_dos import CALLS, Kind, ToDo, by_urgency

WEEK = timedelta(days=7)
COURSE_NOTICE = timedelta(days=60)
"""A course is suggested this long before the deadline to offer it, even with no free seats."""

PLANNING_HORIZON = timedelta(days=30)
BEHIND_SHARE = 0.9
"""A goal counts as falling behind when its value is below this share of today's expected value."""

MIN_WEEKS_TO_CATCH_UP = 4
"""Catching up on a goal is suggested only if at least this many weeks of the year remain."""
PLAIN_WAITING_KINDS: Collection[Kind] = (
    *CALLS,
    "decide_applications",
    "reinstate_members",
    "remind_of_fee",
)
"""The kinds of to-do that are listed whenever somebody is waiting.

People also wait for `end_lapses` and `offer_course`, but those have further conditions.
"""

REMEDY_OF_KIND: Mapping[Kind, Remedy] = {"plan_activity": "plan", "plan_course": "teach"}
"""The kinds that ask for the same work as a remedy."""


@dataclass(frozen=True, kw_only=True)
class Facts:
    """What the other services report about a unit. Unknown values are None or empty.

    A `Group` has a `count`, and in `first_on` the earliest day of what it counts. A `Calendar` has
    the days of a unit's last and next activity. A "local" unit is one below the districts.
    """

    today: date
    people: PeopleFacts | None = None
    """The unit's waiting people, vacant roles and expired terms of office."""
    nearby_training: TrainingWeek | None = None
    """Only for a local unit. Its `seats` are in the closest course session with room, if any."""
    calendar: Calendar | None = None
    """Only for a local unit."""
    branches: Sequence[Calendar] = ()
    """Only for a district or the party: the calendars of its branches."""
    unanswered_consultations: Group | None = None
    """The consultations that the board must answer, with the first deadline."""
    proposals: Group | None = None
    """The proposals that await an outcome, with the Monday of the oldest one's week."""
    goals: Sequence[GoalPace] = ()
    targets_year: int | None = None
    """The year for which it is time to set targets."""
    unreported_activities: Group | None = None
    """The activities that have ended without a report."""
    unreported_sessions: UnreportedSessions | None = None
    waiting_counts: Mapping[str, int] = field(default_factory=dict)
    """The to-dos that have only a count, and so are never overdue: {"merge_duplicates": 3}."""
    branches_without_officer: Mapping[str, list[str]] = field(default_factory=dict)
    """By kind of to-do, the branches that have no officer for it, so that this unit must do it."""
    is_too_early_to_end: bool = False
    """Whether some lapsed member has not yet had 30 days to pay after the last reminder."""

    @property
    def has_no_members(self) -> bool:
        """Whether the unit has no members."""
        return self.people is not None and self.people.unit in self.people.without_members


def check_expelled(facts: Facts) -> ToDo | None:
    """Suggest checking the members who may be the same person as an expelled member."""
    count = facts.people.like_expelled if facts.people else 0
    return ToDo(kind="check_expelled", count=count) if count else None


def report_activities(facts: Facts) -> ToDo | None:
    """Suggest reporting the activities that have ended."""
    ended = facts.unreported_activities
    if not ended:
        return None
    return ToDo(kind="report_activities", count=ended.count, day=ended.first_on)


def record_completions(facts: Facts) -> ToDo | None:
    """Suggest recording who completed the course sessions that have ended."""
    ended = facts.unreported_sessions
    if not ended:
        return None
    return ToDo(kind="record_completions", count=ended.count, day=ended.first_on, sessions=ended)


def set_targets(facts: Facts) -> ToDo | None:
    """Suggest setting the new year's targets, and dividing them among the units below."""
    return ToDo(kind="set_targets", year=facts.targets_year) if facts.targets_year else None


def suggest_for_waiting_people(facts: Facts, kind: Kind) -> ToDo | None:
    """Suggest a to-do of this kind, if anybody is waiting for it. It is overdue after a week."""
    waiting = facts.people.waiting_people.get(kind) if facts.people else None
    if not waiting:
        return None
    return ToDo(
        kind=kind,
        count=waiting.count,
        day=waiting.first_on,
        branches=facts.branches_without_officer.get(kind, []),
        is_undone=waiting.first_on + WEEK < facts.today,
    )


def end_lapses(facts: Facts) -> ToDo | None:
    """Suggest ending the lapsed memberships, once all of those members have had time to pay."""
    return None if facts.is_too_early_to_end else suggest_for_waiting_people(facts, "end_lapses")


def offer_course(facts: Facts) -> ToDo | None:
    """Suggest offering member education to the new members who are owed an offer.

    - `invite_to_course`: a session near a local unit has room.
    - `plan_course`: no such session has room, and the first deadline is within 60 days.
    - `offer_course`: the deadline is within 60 days, but nothing is known of nearby sessions. That
      is so for a district or the party, and when the training service is down.
    """
    owed = suggest_for_waiting_people(facts, "offer_course")
    if not owed or not owed.day:
        return None
    deadline = owed.day  # Other kinds have the day on which the wait began.
    owed = replace(owed, is_undone=deadline < facts.today)
    if facts.nearby_training and facts.nearby_training.seats:
        return replace(owed, kind="invite_to_course", seats=facts.nearby_training.seats)
    if deadline > facts.today + COURSE_NOTICE:
        return None
    return replace(owed, kind="plan_course") if facts.nearby_training else owed


def fill_role(facts: Facts) -> ToDo | None:
    """Suggest filling a vacant officer role, if some members have volunteered to help."""
    people = facts.people
    if not people or not people.vacancies or not people.willing:
        return None
    # The role could be filled from the day on which there was both a volunteer and a vacancy.
    fillable_since = max(people.willing.first_on, people.vacated_on or date.min)
    role = people.vacancies[-1]  # A line names only one role: the last in alphabetical order.
    is_undone = fillable_since + WEEK < facts.today
    return ToDo(kind="fill_role", count=people.willing.count, role=role, is_undone=is_undone)


def confirm_board(facts: Facts) -> ToDo | None:
    """Ask the chair to confirm or replace the board, if any of its terms has expired."""
    if not facts.people or not facts.people.expired_terms:
        return None
    expired = facts.people.expired_terms
    is_undone = expired.first_on + WEEK < facts.today
    return ToDo(
        kind="confirm_board", count=expired.count, day=expired.first_on, is_undone=is_undone
    )


def confirm_boards_below(facts: Facts) -> ToDo | None:
    """Ask the unit above to see to the boards whose terms have expired."""
    if not facts.people or not facts.people.expired_boards:
        return None
    units = facts.people.expired_boards
    return ToDo(kind="confirm_boards_below", count=len(units), branches=units)


def answer_consultation(facts: Facts) -> ToDo | None:
    """Ask the board to answer the results of its consultations."""
    owed = facts.unanswered_consultations
    if not owed:
        return None
    is_late = owed.first_on < facts.today
    return ToDo(kind="answer_consultation", count=owed.count, day=owed.first_on, is_undone=is_late)


def handle_proposals(facts: Facts) -> ToDo | None:
    """Suggest giving the waiting proposals an outcome, within the period for a board's answer."""
    waiting = facts.proposals
    if not waiting:
        return None
    # Only the week in which the oldest proposal arrived is known, so count from that week's end.
    deadline = waiting.first_on + WEEK + timedelta(PROGRAMME.board_answer_days)
    is_undone = deadline < facts.today
    return ToDo(kind="handle_proposals", count=waiting.count, is_undone=is_undone)


def plan_activity(facts: Facts) -> ToDo | None:
    """Suggest planning an activity, if nothing is planned for the next 30 days."""
    if not facts.calendar or not _has_nothing_planned(facts.calendar, facts.today):
        return None
    is_undone = _was_idle_last_week(facts.calendar, facts)
    return ToDo(kind="plan_activity", day=facts.calendar.last_on, is_undone=is_undone)


def support_branches(facts: Facts) -> ToDo | None:
    """Suggest supporting the branches that have members, but no planned or recent activity."""
    unplanned = [branch for branch in facts.branches if _has_nothing_planned(branch, facts.today)]
    idle = [branch.unit for branch in unplanned if _was_idle_last_week(branch, facts)]
    if not idle:
        return None
    return ToDo(kind="support_branches", count=len(idle), branches=idle, is_undone=True)


def catch_up(facts: Facts) -> ToDo | None:
    """Suggest how much to do each week to catch up on the main goal that is furthest behind."""
    behind = [goal for goal in facts.goals if goal.value < goal.expected * BEHIND_SHARE]
    weeks_left = (date(facts.today.year, 12, 31) - facts.today) / WEEK
    if not behind or weeks_left < MIN_WEEKS_TO_CATCH_UP:
        return None
    goal = min(behind, key=lambda candidate: candidate.value / candidate.expected)
    per_week = ceil((goal.target - goal.value) / weeks_left)
    return ToDo(kind="catch_up", count=per_week, goal=goal, remedy=_remedy_for(goal))


RULES_FOR_UNITS_WITH_MEMBERS = (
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


def list_to_dos(facts: Facts) -> list[ToDo]:
    """Return a unit's to-dos, the most urgent first.

    Even a unit without members can have waiting people, such as its first applicant.
    """
    rules = () if facts.has_no_members else RULES_FOR_UNITS_WITH_MEMBERS
    results = [rule(facts) for rule in rules]
    results += [suggest_for_waiting_people(facts, kind) for kind in PLAIN_WAITING_KINDS]
    results.append(end_lapses(facts))
    to_dos = [to_do for to_do in results if to_do]
    waiting_kinds = [kind for kind in get_args(Kind) if facts.waiting_counts.get(kind)]
    to_dos += [ToDo(kind=kind, count=facts.waiting_counts[kind]) for kind in waiting_kinds]
    return by_urgency(_drop_repeated_remedy(to_dos))


def _drop_repeated_remedy(to_dos: Sequence[ToDo]) -> list[ToDo]:
    """Leave out "catch up by planning an activity" if "plan an activity" is listed, and so on."""
    listed = {REMEDY_OF_KIND[to_do.kind] for to_do in to_dos if to_do.kind in REMEDY_OF_KIND}
    return [to_do for to_do in to_dos if to_do.remedy not in listed]


def _remedy_for(goal: GoalPace) -> Remedy:
    # `counts` names a counter or a part of one, such as "recruited" or "conversations.workplace".
    counter, _, part = goal.counts.partition(".")
    is_away_from_doors = counter == "conversations" and part not in ("", "door")
    return "talk" if is_away_from_doors else WEEKLY_COUNTERS[counter]


def _has_nothing_planned(calendar: Calendar, today: date) -> bool:
    return calendar.next_on is None or calendar.next_on > today + PLANNING_HORIZON


def _was_idle_last_week(calendar: Calendar, facts: Facts) -> bool:
    """Whether the unit held no activity in the last week. False if it is new or has no members."""
    people = facts.people
    if people and calendar.unit in (*people.without_members, *people.just_started):
        return False
    return calendar.last_on is None or calendar.last_on + WEEK < facts.today
