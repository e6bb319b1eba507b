"""Helpers for date intervals and unit closing dates."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import date
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import Unit

Interval = tuple[date, date | None]
"""A date range with an inclusive start and an exclusive end. None means no end."""


def interval_steps(intervals: Iterable[Interval]) -> Iterator[tuple[date, int]]:
    """Yield (day, +1) for each interval start and (day, -1) for each end.

    Overlapping intervals are merged first. Empty and inverted intervals are ignored.
    """
    changes: Counter[date] = Counter()
    for first, end in intervals:
        if end is None or first < end:
            changes[first] += 1
            if end is not None:
                changes[end] -= 1
    active = 0
    for day in sorted(changes):
        before = active
        active = active + changes[day]
        if (before > 0) != (active > 0):
            yield day, 1 if active else -1


class UnitState(NamedTuple):
    kind: str
    closed_on: date | None

    def until(self, end: date | None) -> date | None:
        """Return the earlier of `end` and the unit's closing date, or None if neither is set."""
        return min((day for day in (end, self.closed_on) if day is not None), default=None)


UnitStates = Mapping[str, UnitState]


def unit_states(session: Session, units: Collection[str]) -> UnitStates:
    """Return each unit's kind and closing date, by code. Unknown units are omitted."""
    query = select(Unit.code, Unit.kind, Unit.open, Unit.valid_from).where(Unit.code.in_(units))
    return {
        code: UnitState(kind, None if is_open else valid_from)
        for code, kind, is_open, valid_from in session.execute(query)
    }
