"""Counts what happens in units. Facts fulfil commitments, and show that a unit is active."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import date
from typing import Any

from sqlalchemy import ScalarSelect, func, or_, select
from sqlalchemy.orm import Session

from infra.database import advisory_lock, increment_all, upsert_all
from infra.events.event import Event
from infra.organisation.commitments import CATALOGUE, level_of
from infra.organisation.tree import ROOT
from infra.organisation.units import Unit
from services.membership.assignments.models import Assignment
from services.membership.commitments.models import FactChange, FactCount

Fact = tuple[str, str, date]
"""The unit, what happened, and the day."""

SIGNS_OF_LIFE = ("conversation", "activity", "course")

ROLES_OF_FACT = {
    "programme_officer": ("programme_officer",),
    "union_leader": ("union_leader",),
    "role_outside_board": (
        "mentor",
        "activity_leader",
        "volunteer_organisation",
        "volunteer_campaign",
        "volunteer_administration",
        "local",
    ),
}
"""Facts that hold while a member has one of these roles. They are read from the assignments."""

DIVIDED_GOALS = ("members_recruited", "members_total", "conversations")
"""The goals of which a district has a target only if it was given one."""


EVER = date.max.year
"""The year by whose end every fact has happened."""

FACTS_LOCK = 20191109


def count_facts(session: Session, facts: Iterable[Fact], change: int = 1) -> None:
    """Count each fact. To take facts back, count them with a `change` of -1."""
    counts = Counter(facts)
    rows = [
        {"unit": unit, "fact": fact, "day": day, "count": count * change}
        for (unit, fact, day), count in counts.items()
    ]
    # Two batches that change the same units would wait for each other.
    advisory_lock(session, FACTS_LOCK)
    changed = _without_repeats(session, set(counts)) if counts and change > 0 else counts
    increment_all(session, FactCount, rows, "count")
    note_changes(session, {(unit, year) for unit, _, day in changed for year in (day.year, EVER)})


def _without_repeats(session: Session, facts: set[Fact]) -> set[Fact]:
    """Leave out the latest day's facts that already count, since they fulfil nothing new."""
    query = select(FactCount.unit, FactCount.fact, FactCount.day).where(
        FactCount.unit.in_({unit for unit, _, _ in facts}),
        FactCount.fact.in_({fact for _, fact, _ in facts}),
        FactCount.day == max(day for _, _, day in facts),
        FactCount.count > 0,
    )
    return facts - {(unit, fact, day) for unit, fact, day in session.execute(query)}


def note_changes(session: Session, changes: Collection[tuple[str, int]]) -> None:
    """Have the commitments of these units and years published; EVER for those that are not yearly.

    The rows stay locked until the commit, so that the job reads what this transaction writes.
    """
    rows = [{"unit": unit, "year": year} for unit, year in changes]
    upsert_all(session, FactChange, rows, "year")


def held_facts(fact: str, events: Iterable[Event]) -> Iterator[Fact]:
    """`fact` is what a unit held or attended."""
    for event in events:
        yield event.data["unit"], fact, event.data["held_on"]


def activity_facts(events: Iterable[Event]) -> Iterator[Fact]:
    """An activity whose attendance was corrected counts again. It is never undone."""
    for event in events:
        unit, day = event.data["unit"], event.data["held_on"]
        yield unit, "activity", day
        yield unit, f"activity.{event.data['kind']}", day
        if event.data["open"]:
            yield unit, "open_activity", day


def course_facts(events: Iterable[Event]) -> Iterator[Fact]:
    for event in events:
        unit, day = event.data["unit"], event.data["completed_on"]
        yield unit, "course", day
        yield unit, f"course.{event.data['kind']}", day


def breakdown_facts(events: Iterable[Event]) -> Iterator[Fact]:
    for event in events:
        yield event.data["unit"], "district_target", _within_year(event.day, event.data["year"])


def target_facts(session: Session, events: Iterable[Event]) -> Iterator[Fact]:
    """A district with a target shows that the party has broken down the goals of that year.

    So do events from before `target_broken_down` was published.
    """
    districts = set(session.scalars(select(Unit.code).where(Unit.kind == "district")))
    for event in events:
        data = event.data
        has_target = data["goal"] in DIVIDED_GOALS and data["status"] != "no_target"
        if has_target and data["unit"] in districts:
            yield ROOT, "district_target", _within_year(event.day, data["year"])


def fulfilled_by_facts(
    session: Session, units: Sequence[str], year: int
) -> Iterator[tuple[str, str, date]]:
    """The unit, key and first day of each commitment that facts fulfil at the end of the year."""
    first, last = date(year, 1, 1), date(year, 12, 31)
    days = []
    for kind in CATALOGUE.values():
        if kind.fact in ROLES_OF_FACT:
            days.append(_held_since(ROLES_OF_FACT[kind.fact], last).label(kind.key))
        elif kind.fact is not None:
            since = first if kind.yearly else date.min
            days.append(_first_day(kind.fact, since, last).label(kind.key))
    query = select(Unit.code, Unit.kind, *days).where(Unit.code.in_(units))
    rows: Iterable[Any] = session.execute(query)
    for unit, unit_kind, *first_days in rows:
        for label, day in zip(days, first_days, strict=True):
            if day is not None and level_of(label.name, unit_kind) is not None:
                yield unit, label.name, day


def last_end(session: Session, unit: str, key: str) -> date | None:
    """The last day on which a member's role that fulfils the commitment ended."""
    roles = ROLES_OF_FACT.get(CATALOGUE[key].fact or "", ())
    query = select(func.max(Assignment.ended_on))
    return session.scalar(query.where(Assignment.unit == unit, Assignment.role.in_(roles)))


def last_day(fact: str, since: date) -> ScalarSelect[date]:
    """The last day after `since` on which something happened in the `Unit` of the outer query."""
    query = select(func.max(FactCount.day)).where(
        FactCount.unit == Unit.code,
        FactCount.fact == fact,
        FactCount.day > since,
        FactCount.count > 0,
    )
    return query.scalar_subquery()


def _within_year(day: date, year: int) -> date:
    """The day, or the nearest one in the year: goals can be set before it, or after."""
    return min(max(day, date(year, 1, 1)), date(year, 12, 31))


def _first_day(fact: str, since: date, until: date) -> ScalarSelect[date]:
    query = select(func.min(FactCount.day)).where(
        FactCount.unit == Unit.code,
        FactCount.fact == fact,
        FactCount.day.between(since, until),
        FactCount.count > 0,
    )
    return query.scalar_subquery()


def _held_since(roles: Sequence[str], day: date) -> ScalarSelect[date]:
    query = select(func.min(Assignment.started_on)).where(
        Assignment.unit == Unit.code,
        Assignment.role.in_(roles),
        Assignment.started_on <= day,
        or_(Assignment.ended_on.is_(None), Assignment.ended_on > day),
    )
    return query.scalar_subquery()
