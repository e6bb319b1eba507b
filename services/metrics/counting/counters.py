"""Stores the counters by day and by year.

A "measure" is the name of one stored number, such as `members` or `conversations.door`. The tables
hold changes. A flow, such as conversations, is read as the sum of one year's changes. A stock, such
as members, is read as the sum of all changes so far.

An increment counts for its unit, and for the ancestors that the unit had on that day. When a unit
moves, its stocks follow it, but its flows stay. For example, a branch gains 10 members and logs 4
conversations on 5 January, and moves from North to South on 1 March. The districts get these rows:

    unit     measure               day          value
    North    conversations.door    5 January        4
    North    members               5 January       10
    North    members               1 March        -10
    South    members               1 March         10
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import BigInteger, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, increment_all
from infra.programme.counters import COUNTERS, Kind
from services.metrics.counting.measures import Measure, claim_measure
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed
from services.metrics.counting.unit_history import UnitHistory

ROLES = "roles."
"""Prefix of the measures `roles.<role>.<level>`, which count the units where a role is filled."""

_DECLARED_STOCKS = {
    measure
    for counter in COUNTERS.values()
    if counter.kind is Kind.STOCK
    for measure in counter.measures
    if measure != ROLES  # This is a prefix, and not the full name of a measure.
}

STOCKS = frozenset(
    {
        *_DECLARED_STOCKS,
        # Leader education is a share of those who hold an office now, so its numbers are stocks.
        "leader_education.due",
        "leader_education.met",
        "leader_education.took_part",
        "lapsed",
    }
)
"""The full names of all stocks except `roles.*`, whose names vary. `is_stock` covers both."""

CONFERENCE = claim_measure("conference")
"""The number of units that attended the party's yearly conference."""

FIRST_TASK = "first_task."
"""Prefix of the counters `first_task.<n>`: members who first took a task n days after joining."""


class DayCounter(Base):
    """A daily counter for one unit and measure.

    The `own` column counts only the unit itself. The `value` column also includes its descendants.
    """

    __tablename__ = "day_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(80), primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)
    own: Mapped[int] = mapped_column(BigInteger)


class YearCounter(Base):
    """A yearly counter that covers a unit's whole subtree."""

    __tablename__ = "year_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(80), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)


class Verification(Base):
    """A single row with the result of the latest complete run of `samtal verify`."""

    __tablename__ = "verification"

    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    verified_at: Mapped[datetime] = mapped_column(UtcDateTime)
    differences: Mapped[int]


class Increment(NamedTuple):
    """A positive or negative change to one measure, for one unit on one day."""

    unit: str
    measure: Measure
    day: date
    amount: int


UNITS_PER_BATCH = 300

CounterSums = dict[tuple[str, str, date], int]
"""Amounts by unit, measure and day."""


def is_stock(measure: str) -> bool:
    return measure in STOCKS or measure.startswith(ROLES)


def reversed_increments(increments: Iterable[Increment]) -> list[Increment]:
    return [increment._replace(amount=-increment.amount) for increment in increments]


def add_increments(session: Session, history: UnitHistory, increments: Iterable[Increment]) -> None:
    """Add each increment to the counters of its unit and of that unit's ancestors.

    The ancestors are looked up as of the increment's date. The `history` argument must be up to
    date in this transaction. The order of increments does not matter.
    """
    own: CounterSums = defaultdict(int)
    for unit, measure, day, amount in increments:
        own[unit, measure, day] += amount
    _write(session, _spread_to_ancestors(history, own), own)
    _note_changed_scoreboards(session, history, own)


def _note_changed_scoreboards(session: Session, history: UnitHistory, own: CounterSums) -> None:
    """Invalidate the cached scoreboards that these sums can change."""
    for unit, day in {(unit, day) for unit, _, day in own}:
        # If the unit has moved since `day`, its new district's scoreboard changes even for a flow,
        # because a target can be "more than last year, for the units that the district has now".
        note_changed(session, *history.path(unit, day))
        for change in history.path_changes(unit, after=day):
            note_changed(session, *change.gained)
    # The first unit to attend the conference changes every scoreboard, because until then no
    # unit is shown as behind on it.
    if any(measure == CONFERENCE for _, measure, _ in own):
        note_changed(session, ALL_UNITS)


def move_units(session: Session, before: UnitHistory, after: UnitHistory, units: set[str]) -> None:
    """Correct the ancestors' counters after these units have moved in the tree.

    The counts of the units and their descendants are subtracted from the old ancestors and added to
    the new ancestors.
    """
    affected = sorted({code for unit in units for code in before.below(unit) | after.below(unit)})
    for start in range(0, len(affected), UNITS_PER_BATCH):
        own = _own_sums(session, affected[start : start + UNITS_PER_BATCH])
        sums = _spread_to_ancestors(after, own)
        for key, amount in _spread_to_ancestors(before, own).items():
            sums[key] -= amount
        _write(session, sums, {})


def _spread_to_ancestors(history: UnitHistory, own: CounterSums) -> CounterSums:
    """Return what the units' own sums add to the units themselves and to their ancestors."""
    sums: CounterSums = defaultdict(int)
    for (unit, measure, day), amount in own.items():
        for code in history.path(unit, day):
            sums[code, measure, day] += amount
        if is_stock(measure):
            for change in history.path_changes(unit, after=day):
                for code in change.lost:
                    sums[code, measure, change.day] -= amount
                for code in change.gained:
                    sums[code, measure, change.day] += amount
    return sums


def _write(session: Session, sums: CounterSums, own: CounterSums) -> None:
    """Add `sums` to the `value` of the daily and yearly rows, and `own` to the daily `own`."""
    days = []
    years: dict[tuple[str, str, int], int] = defaultdict(int)
    for (unit, measure, day), value in sums.items():
        unit_value = own.get((unit, measure, day), 0)
        if value or unit_value:
            row = {"unit": unit, "measure": measure, "day": day, "value": value, "own": unit_value}
            days.append(row)
            years[unit, measure, day.year] += value
    increment_all(session, DayCounter, days, "value", "own")
    # Write zero totals too, because this table is used to look up which measures a unit has.
    rows = [
        {"unit": unit, "measure": measure, "year": year, "value": value}
        for (unit, measure, year), value in years.items()
    ]
    increment_all(session, YearCounter, rows, "value")


def _own_sums(session: Session, units: Sequence[str]) -> CounterSums:
    query = select(DayCounter.unit, DayCounter.measure, DayCounter.day, DayCounter.own).where(
        DayCounter.unit.in_(units), DayCounter.own != 0
    )
    return {(unit, measure, day): own for unit, measure, day, own in session.execute(query)}
