"""Compares the stored counters with a count of the records, for `samtal verify`.

The records are the other services' own rows, such as campaign's conversation reports, and they are
the truth. The command passes them in as increments. Events that metrics has not handled yet would
show up as differences, so the command first subtracts their `increments_of` from the records.
"""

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
from services.metrics.counting.counters import DayCounter, Increment, YearCounter
from services.metrics.counting.unit_history import UnitHistory

STREAMED = {"yield_per": 5000}

Sums = Counter[tuple[str, str, str]]
"""Numbers by unit, measure and period. The period is a label that the command prints."""

NOW_BY_DAYS = "now, by the days"
NOW_BY_YEARS = "now, by the years"
NOW_OWN = "now, without the units below"

COMPARED_EVENTS: dict[str, type] = {
    "membership.member_joined.v1": schemas.JoinedData,
    "membership.member_left.v1": schemas.LeftData,
    "membership.member_transferred.v1": schemas.TransferredData,
    "membership.member_merged.v1": schemas.MergedData,
    "membership.membership_voided.v1": schemas.VoidedMembershipData,
    "campaign.conversation_logged.v1": schemas.ConversationData,
    "campaign.conversation_voided.v1": schemas.ConversationData,
    "campaign.counter_report_logged.v1": schemas.CounterReportData,
    "campaign.counter_report_voided.v1": schemas.CounterReportData,
    "training.course_completed.v1": schemas.CourseData,
    "training.course_completion_voided.v1": schemas.CourseData,
}
"""The events that change the compared counters, with the classes of their data."""


class Difference(NamedTuple):
    unit: str
    measure: str
    period: str
    counted: int
    """What the stored counter says."""
    recorded: int
    """What the counter should say, according to the records."""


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
    counter_rows: Iterable[Any] = session.execute(
        days.order_by(DayCounter.day), execution_options=STREAMED
    )
    recorded_years: Sums = Counter()
    for day, day_counters, day_records in _pair_by_day(counter_rows, records):
        subtree_label = str(day)
        own_label = f"{day}, without the units below"
        counted: Sums = Counter()
        for row in day_counters:
            counted[row.unit, row.measure, own_label] = row.own
            counted[row.unit, row.measure, subtree_label] = row.value
        recorded: Sums = Counter()
        for record in day_records:
            recorded[record.unit, record.measure, own_label] += record.amount
            for unit in history.path(record.unit, day):
                recorded[unit, record.measure, subtree_label] += record.amount
                recorded_years[unit, record.measure, str(day.year)] += record.amount
        yield from _compare(counted, recorded)
    years = session.execute(
        select(YearCounter.__table__).where(YearCounter.measure.startswith(prefix))
    )
    counted = Counter({(row.unit, row.measure, str(row.year)): row.value for row in years})
    yield from _compare(counted, recorded_years)


def _pair_by_day(
    counter_rows: Iterable[Any], records: Iterable[Increment]
) -> Iterator[tuple[date, list[Any], list[Increment]]]:
    """Read two streams that are sorted by day, and yield each day with its items from both."""
    by_day = attrgetter("day")
    for day, group in groupby(heapq.merge(counter_rows, records, key=by_day), by_day):
        rows = list(group)
        day_counters = [row for row in rows if not isinstance(row, Increment)]
        day_records = [row for row in rows if isinstance(row, Increment)]
        yield day, day_counters, day_records


def find_member_differences(
    session: Session, history: UnitHistory, members: Iterable[tuple[str, int]]
) -> list[Difference]:
    """Compare each unit's number of members with `members`, which are numbers by home unit.

    The counters are summed over all days, so the result depends on no date and no clock.
    """
    measure = goal_rules.MEMBERS
    counted: Sums = Counter()
    for label, table, column in (
        (NOW_BY_DAYS, DayCounter, DayCounter.value),
        (NOW_BY_YEARS, YearCounter, YearCounter.value),
        (NOW_OWN, DayCounter, DayCounter.own),
    ):
        query = select(table.unit, func.sum(column)).where(table.measure == measure)
        for unit, total in session.execute(query.group_by(table.unit)):
            counted[unit, measure, label] = int(total)
    recorded: Sums = Counter()
    for unit, count in members:
        recorded[unit, measure, NOW_OWN] += count
        for code in history.path(unit, date.max):
            recorded[code, measure, NOW_BY_DAYS] += count
            recorded[code, measure, NOW_BY_YEARS] += count
    return _compare(counted, recorded)


def _compare(counted: Sums, recorded: Sums) -> list[Difference]:
    keys = [key for key in counted.keys() | recorded.keys() if counted[key] != recorded[key]]
    return [Difference(*key, counted[key], recorded[key]) for key in sorted(keys)]
