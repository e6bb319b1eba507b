"""Finds the commitments that units have fulfilled without an officer recording it.

The programme can name a "fact" that fulfils a commitment. A fact is either a filled role, such as
"role.chair", or something that `activity_counts.py` counts by day, such as "open_activity".
"""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ScalarSelect, func, or_, select
from sqlalchemy.orm import Session

from infra.domain.organisation.commitments import (
    CATALOGUE,
    applies_to,
)
from infra.domain.organisation.units import Unit
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import TASK_ROLES
from services.membership.organisation.activity_counts import FactCount
from services.membership.roles.models import HeldRole

ROLES_OF_FACT = {
    **{f"role.{role}": (role,) for role in PROGRAMME.roles},
    "role_outside_board": TASK_ROLES,
}
"""Maps each fact of the form "the unit has filled a role" to the roles that satisfy it."""


class Fulfilment(NamedTuple):
    unit: str
    key: str
    """The commitment's key."""
    first_day: date


def find_automatic_fulfilments(
    session: Session, units: Sequence[str], year: int
) -> Iterator[Fulfilment]:
    """Yield the commitments that the units had fulfilled automatically at the end of `year`."""
    year_start = date(year, 1, 1)
    year_end = date(year, 12, 31)
    # The query has one row for each unit, and one column for each commitment.
    day_columns = {}
    for kind in CATALOGUE.values():
        if kind.fact in ROLES_OF_FACT:
            day_columns[kind.key] = _held_since(ROLES_OF_FACT[kind.fact], year_end)
        elif kind.fact is not None:
            since = year_start if kind.yearly else date.min
            day_columns[kind.key] = _first_day(kind.fact, since, year_end)
    labelled = [column.label(key) for key, column in day_columns.items()]
    query = select(Unit.code, Unit.kind, *labelled).where(Unit.code.in_(units))
    rows: Iterable[Any] = session.execute(query)
    for unit, unit_kind, *first_days in rows:
        for key, first_day in zip(day_columns, first_days, strict=True):
            if first_day is not None and applies_to(key, unit_kind):
                yield Fulfilment(unit, key, first_day)


def find_last_role_end(session: Session, unit: str, key: str) -> date | None:
    """Return when a role that fulfils the unit's commitment `key` last ended, or None."""
    roles: Sequence[str] = ()  # The programme may have removed the commitment, or it needs no role.
    kind = CATALOGUE.get(key)
    if kind is not None and kind.fact in ROLES_OF_FACT:
        roles = ROLES_OF_FACT[kind.fact]
    query = select(func.max(HeldRole.ended_on)).where(~HeldRole.voided)
    return session.scalar(query.where(HeldRole.unit == unit, HeldRole.role.in_(roles)))


def _first_day(fact: str, since: date, until: date) -> ScalarSelect[date]:
    query = select(func.min(FactCount.day)).where(
        FactCount.unit == Unit.code,
        FactCount.fact == fact,
        FactCount.day.between(since, until),
        FactCount.count > 0,
    )
    return query.scalar_subquery()


def _held_since(roles: Sequence[str], day: date) -> ScalarSelect[date]:
    """Build a subquery for the earliest start of the unit's `roles` that are held on `day`.

    A voided role never matches, because it ends on the day on which it starts.
    """
    query = select(func.min(HeldRole.started_on)).where(
        HeldRole.unit == Unit.code,
        HeldRole.role.in_(roles),
        HeldRole.started_on <= day,
        or_(HeldRole.ended_on.is_(None), HeldRole.ended_on > day),
    )
    return query.scalar_subquery()
