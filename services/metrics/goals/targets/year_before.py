"""Computes last year's results for the units as they are now, for goals that must grow."""

from collections import Counter
from collections.abc import Sequence
from datetime import date, timedelta
from typing import NamedTuple

from sqlalchemy.orm import Session

from infra.domain.organisation.units import VersionCache
from services.metrics.counting.queries import day_sums, year_sums
from services.metrics.counting.unit_history import load_history
from services.metrics.counting.unit_merges import MergedUnit
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import Goal

ONE_DAY = timedelta(days=1)
UNIT_HISTORY = VersionCache(load_history)


class Handover(NamedTuple):
    """A move or a merge: after `last_day`, what `unit` had counts for `gainers`, not `losers`."""

    last_day: date
    unit: str
    losers: tuple[str, ...]
    gainers: tuple[str, ...]


def results_to_exceed(
    session: Session, goal: Goal, units: Sequence[str], period: Period, merges: Sequence[MergedUnit]
) -> dict[str, int]:
    """Return last year's result by unit, corrected so that no merge or move looks like growth.

    A unit that takes over another unit also takes over its result from last year. For a yearly sum,
    what the other unit did earlier this year is subtracted, because it does not count in the value.
    """
    year = period.year
    first = date(year if goal.stocks else year - 1, 1, 1)
    handovers = _handovers(session, first, period.as_of, merges)
    moved = {handover.unit for handover in handovers}
    results = year_sums(session, [*units, *moved], goal.measures, year - 1)
    if not handovers:
        return results
    days = {} if goal.stocks else day_sums(session, moved, goal.measures, first, period.as_of)
    corrections = Counter[str]()
    for last_day, unit, losers, gainers in handovers:
        amount = corrections[unit] + (results.get(unit, 0) if goal.stocks else 0)
        for day, count in days.get(unit, {}).items():
            if day <= last_day:
                amount += count if day.year < year else -count
        corrections.subtract(dict.fromkeys(losers, amount))
        corrections.update(dict.fromkeys(gainers, amount))
    return {unit: max(0, results.get(unit, 0) + corrections[unit]) for unit in units}


def _handovers(
    session: Session, first: date, last: date, merges: Sequence[MergedUnit]
) -> list[Handover]:
    """Return the period's moves and merges in order. A merged unit's children move before it."""
    history = UNIT_HISTORY.get(session)
    handovers = []
    for merge in merges:
        day = merge.merged_on
        unit = merge.unit
        if day >= first:
            old = history.path(unit, day)[1:]
            new = history.path(merge.successor, day)
            handovers.append(Handover(day, unit, old, new))
    for day, unit in history.moves(first, last):
        old = history.path(unit, day - ONE_DAY)[1:]
        new = history.path(unit, day)[1:]
        handovers.append(Handover(day - ONE_DAY, unit, old, new))
    return sorted(handovers, key=lambda handover: handover.last_day)
