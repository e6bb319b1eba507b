"""Finds commitments that are fulfilled automatically, by events or by filled roles."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from typing import Any

from sqlalchemy import ScalarSelect, func, or_, select
from sqlalchemy.orm import Session

from infra.organisation.commitments import CATALOGUE, level_of
from infra.organisation.units import Unit
from services.membership.assignments.models import Assignment
from services.membership.facts.models import FactCount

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
"""For commitments that are fulfilled by filling a role, the roles that qualify.

These commitments are checked against assignments instead of event counts.
"""


def fulfilled_by_facts(
    session: Session, units: Sequence[str], year: int
) -> Iterator[tuple[str, str, date]]:
    """Yield (unit, commitment key, date) for each automatically fulfilled commitment.

    The result describes the state at the end of `year`. The date is the first day of fulfilment.
    """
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
    """Return the last end date of the unit's roles that fulfil this commitment.

    Returns None if no such role has ended.
    """
    roles = ROLES_OF_FACT.get(CATALOGUE[key].fact or "", ())
    query = select(func.max(Assignment.ended_on)).where(~Assignment.voided)
    return session.scalar(query.where(Assignment.unit == unit, Assignment.role.in_(roles)))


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
