"""Lists a unit's chores at the turn of the year, and says which of them are done."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Literal
from uuid import UUID

from infra.domain.correspondence.weeks import Calendars, GoalPaces, PeopleOfUnits, year_turn_ends_on

RUNNING_TERM = timedelta(days=183)
"""A term that ends sooner than this after the annual meeting was up for election there."""


@dataclass(frozen=True, kw_only=True)
class Chore:
    """One of a unit's yearly chores.

    `day` is when the report was frozen, or the day of the annual meeting, whose id is
    `activity_id`. `count` is the number of lapsed memberships.
    """

    kind: Literal["report", "targets", "lapses", "meeting", "board"]
    is_done: bool
    day: date | None = None
    activity_id: UUID | None = None
    count: int = 0


def list_chores(
    today: date, people: PeopleOfUnits, calendars: Calendars, goals: GoalPaces
) -> list[Chore]:
    """Return the chores that apply to a unit from January to April, in the order of doing them.

    The unit is the first one in `people`. The rest of the year has no chores.
    """
    if today > year_turn_ends_on(today):
        return []
    chores = []
    if report := goals.last_report:
        chores.append(Chore(kind="report", is_done=bool(report.frozen_on), day=report.frozen_on))
    if goals.has_divided_targets is not None:
        chores.append(Chore(kind="targets", is_done=goals.has_divided_targets))
    if lapsed := people.items[0].lapsed:
        chores.append(Chore(kind="lapses", is_done=False, count=lapsed.count))
    elif people.records_fees:
        chores.append(Chore(kind="lapses", is_done=True))
    return [*chores, *_election(today, people.first_term_ends_on, calendars)]


def _election(today: date, term_ends_on: date | None, calendars: Calendars) -> list[Chore]:
    """Return the annual meeting and the new board, unless nothing suggests a spring election."""
    meeting = calendars.annual_meeting
    if meeting is None:
        if term_ends_on is None or term_ends_on > year_turn_ends_on(today):
            return []
        return [Chore(kind="meeting", is_done=False), Chore(kind="board", is_done=False)]
    has_new_terms = term_ends_on is not None and term_ends_on > meeting.day + RUNNING_TERM
    return [
        Chore(kind="meeting", is_done=meeting.is_held, day=meeting.day, activity_id=meeting.id),
        Chore(kind="board", is_done=has_new_terms and meeting.day <= today),
    ]
