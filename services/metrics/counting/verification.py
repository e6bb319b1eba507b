"""Compares the stored counters with a count of the records, for `samtal verify`."""

import heapq
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import date
from itertools import groupby
from operator import attrgetter
from typing import Any, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.events.fast_validation import loader_of
from services.metrics.counting import goal_rules, schemas
from services.metrics.counting.counters import DayCounter, Increment, UnitHistory, YearCounter

STREAMED = {"yield_per": 5000}

Sums = Counter[tuple[str, str, str]]
"""Numbers by unit, measure and period."""

COMPARED_EVENTS: dict[str, type] = {
    "membership.member_joined.v1": schemas.JoinedData,
    "membership.member_left.v1": schemas.LeftData,
    "membership.member_transferred.v1": schemas.TransferredData,
    "membership.member_merged.v1": schemas.MergedData,
    "membership.membership_voided.v1": schemas.VoidedMembershipData,
    "campaign.conversation_logged.v1": schemas.ConversationData,
    "campaign.conversation_voided.v1": schemas.ConversationData,
    "training.course_completed.v1": schemas.CourseData,
    "training.course_completion_voided.v1": schemas.CourseData,
}
"""The events that change the compared counters, with the classes of their data."""


class Difference(NamedTuple):
    unit: str
    measure: str
    period: str
    counted: int
    recorded: int


def increments_of(event: Event[Any]) -> Iterable[Increment]:
    """Validate an event in COMPARED_EVENTS and return its increments. Other events have none."""
    if event.type not in COMPARED_EVENTS:
        return []
    data = loader_of(COMPARED_EVENTS[event.type])(event.data)
    if isinstance(data, schemas.MergedData):
        return goal_rules.member_merged(data)
    return goal_rules.RULES[event.type](data)


def find_differences(
    session: Session, history: UnitHistory, prefix: str, records: Iterable[Increment]
) -> Iterator[Difference]:
    """Yield every stored number of the measures with this prefix that differs from the records.

    `records` must be sorted by day, because only one day at a time is held in memory.
    """
    days = select(DayCounter.__table__).where(DayCounter.measure.startswith(prefix))
    stored: Iterable[Any] = session.execute(
        days.order_by(DayCounter.day), execution_options=STREAMED
    )
    recorded_years: Sums = Counter()
    by_day = attrgetter("day")
    for day, rows in groupby(heapq.merge(stored, records, key=by_day), by_day):
        counted: Sums = Counter()
        recorded: Sums = Counter()
        year = str(day.year)
        subtree_label = str(day)
        own_label = f"{day}, without the units below"
        for row in rows:
            if isinstance(row, Increment):
                recorded[row.unit, row.measure, own_label] += row.amount
                for unit in history.path(row.unit, day):
                    recorded[unit, row.measure, subtree_label] += row.amount
                    recorded_years[unit, row.measure, year] += row.amount
            else:
                counted[row.unit, row.measure, own_label] = row.own
                counted[row.unit, row.measure, subtree_label] = row.value
        yield from _compare(counted, recorded)
    years = session.execute(
        select(YearCounter.__table__).where(YearCounter.measure.startswith(prefix))
    )
    counted = Counter({(row.unit, row.measure, str(row.year)): row.value for row in years})
    yield from _compare(counted, recorded_years)


def find_member_differences(
    session: Session, history: UnitHistory, members: Iterable[tuple[str, int]]
) -> list[Difference]:
    """Compare each unit's number of members with `members`, which are numbers by home unit.

    The counters are summed over all days, so the result depends on no date and no clock.
    """
    measure = goal_rules.MEMBERS
    own = "now, without the units below"
    totals = {"now, by the days": DayCounter.value, "now, by the years": YearCounter.value}
    counted: Sums = Counter()
    for label, column in (totals | {own: DayCounter.own}).items():
        table = column.class_
        query = select(table.unit, func.sum(column)).where(table.measure == measure)
        sums = session.execute(query.group_by(table.unit))
        counted.update({(unit, measure, label): int(n) for unit, n in sums})
    recorded: Sums = Counter()
    for unit, count in members:
        recorded[unit, measure, own] += count
        for code in history.path(unit, date.max):
            recorded.update({(code, measure, label): count for label in totals})
    return _compare(counted, recorded)


def _compare(counted: Sums, recorded: Sums) -> list[Difference]:
    keys = [key for key in counted.keys() | recorded.keys() if counted[key] != recorded[key]]
    return [Difference(*key, counted[key], recorded[key]) for key in sorted(keys)]
