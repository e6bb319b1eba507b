"""Counts the commitments (duties set by the party) that each unit has fulfilled.

A yearly commitment counts until the end of its year. Other commitments never expire, but
all stop counting when the unit closes.

Events can arrive in any order. `apply_commitments` therefore subtracts all that the units counted
before the events, and adds all that they count afterwards.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import MAXYEAR, date

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, increment_all
from infra.domain.organisation.commitments import CATALOGUE, LEVELS, applies_to
from infra.events.event import Event
from services.metrics.counting.counters import DayCounter, Increment, reversed_increments
from services.metrics.counting.intervals import Interval, UnitStates, interval_steps, unit_states
from services.metrics.counting.measures import MeasureFamily
from services.metrics.counting.schemas import CommitmentData, ReopenedData

COMMITMENTS = MeasureFamily("commitments.")


class CountedCommitment(Base):
    """The net change on one day in whether a unit has fulfilled a commitment (a duty).

    Each fulfilment adds 1 to `count`, and each undone fulfilment subtracts 1.
    """

    __tablename__ = "counted_commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    # The day of the fulfilment or of the reopening.
    fulfilled_on: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int] = mapped_column(server_default="1")


def apply_commitments(
    session: Session, events: Sequence[Event[CommitmentData | ReopenedData]]
) -> list[Increment]:
    """Store events about units' commitments, and return the changes to the counters.

    Commitments that the party has not configured are stored too. The caller must have locked the
    units.
    """
    counts: Counter[tuple[str, str, date]] = Counter()
    for event in events:
        data = event.data
        if isinstance(data, CommitmentData):
            counts[data.unit, data.key, data.fulfilled_on] += 1
        else:
            counts[data.unit, data.key, data.reopened_on] -= 1
    if not counts:
        return []
    advisory_lock(session, AdvisoryLock.COMMITMENT_COUNTS)
    units = unit_states(session, {unit for unit, _, _ in counts})
    before = fulfilled_commitments(session, units)
    rows = [
        {"unit": unit, "key": key, "fulfilled_on": day, "count": count}
        for (unit, key, day), count in counts.items()
    ]
    increment_all(session, CountedCommitment, rows, "count")
    return [*reversed_increments(before), *fulfilled_commitments(session, units)]


def recount_commitments(session: Session) -> list[Increment]:
    """Return the counter corrections needed after the party redefined units' commitments.

    The caller must have locked the units.
    """
    advisory_lock(session, AdvisoryLock.COMMITMENT_COUNTS)
    units = unit_states(session, session.scalars(select(CountedCommitment.unit).distinct()).all())
    counted = select(DayCounter.unit, DayCounter.measure, DayCounter.day, DayCounter.own).where(
        DayCounter.unit.in_(units),
        DayCounter.measure.in_({COMMITMENTS.of(level) for level in LEVELS}),
    )
    before = [Increment._make(row) for row in session.execute(counted)]
    return [*reversed_increments(before), *fulfilled_commitments(session, units)]


def fulfilled_commitments(session: Session, units: UnitStates) -> list[Increment]:
    """Return counter changes: +1 when a commitment is fulfilled, and -1 when it stops counting."""
    counts: dict[tuple[str, str], dict[date, int]] = defaultdict(dict)
    query = select(
        CountedCommitment.unit,
        CountedCommitment.key,
        CountedCommitment.fulfilled_on,
        CountedCommitment.count,
    ).where(CountedCommitment.unit.in_(units))
    for unit, key, day, count in session.execute(query):
        if applies_to(key, units[unit].kind):
            counts[unit, key][day] = count

    increments = []
    for (unit, key), by_day in counts.items():
        state = units[unit]
        measure = COMMITMENTS.of(state.kind)
        # `until` ends an interval early if the unit closes.
        intervals = [(first, state.until(end)) for first, end in _intervals(key, by_day)]
        for day, amount in interval_steps(intervals):
            increments.append(Increment(unit, measure, day, amount))
    return increments


def open_commitments(session: Session, unit: str, unit_kind: str, day: date) -> list[str]:
    """Return the keys of the commitments that the unit has not fulfilled on `day`."""
    fulfilled = fulfilled_on_day(session, [unit], day)
    return [key for key in CATALOGUE if applies_to(key, unit_kind) and (unit, key) not in fulfilled]


def fulfilled_on_day(session: Session, units: Collection[str], day: date) -> set[tuple[str, str]]:
    """Return (unit, key) for each commitment that is fulfilled on `day`."""
    counts: dict[tuple[str, str], dict[date, int]] = defaultdict(dict)
    rows = select(CountedCommitment.__table__).where(CountedCommitment.unit.in_(units))
    for unit, key, changed_on, count in session.execute(rows):
        if key in CATALOGUE:
            counts[unit, key][changed_on] = count
    return {
        (unit, key) for (unit, key), by_day in counts.items() if _is_fulfilled(key, by_day, day)
    }


def _is_fulfilled(key: str, counts: Mapping[date, int], day: date) -> bool:
    intervals = _intervals(key, counts)
    return any(first <= day and (end is None or day < end) for first, end in intervals)


def _intervals(key: str, counts: Mapping[date, int]) -> Iterator[Interval]:
    """Yield the date intervals during which the commitment `key` is fulfilled.

    `counts` maps each day to fulfilments minus undone fulfilments. The commitment is fulfilled
    while the running total is positive. For a yearly commitment, the total resets every year.

    For example, {1 March: +1, 1 May: -1, 1 June: +1} gives 1 March to 1 May, and then 1 June to
    None (no end), or to 1 January for a yearly commitment. An interval excludes its end.
    """
    days = sorted(counts)
    next_days = [*days[1:], None]
    total = 0
    for day, next_day in zip(days, next_days, strict=True):
        total += counts[day]
        if total > 0:
            ends = [end for end in (_expiry(key, day), next_day) if end is not None]
            yield day, min(ends, default=None)
        if CATALOGUE[key].yearly and next_day and next_day.year != day.year:
            total = 0


def _expiry(key: str, fulfilled_on: date) -> date | None:
    if not CATALOGUE[key].yearly or fulfilled_on.year == MAXYEAR:
        return None
    return date(fulfilled_on.year + 1, 1, 1)
