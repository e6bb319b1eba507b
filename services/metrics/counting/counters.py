"""The counters by day and by year.

An increment counts for its unit, and for the ancestors that the unit had on that day.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import BigInteger, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, increment_all, insert_ignore
from infra.domain.organisation.unit_history import Place, resolve_places
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from infra.programme.counters import COUNTERS, Kind
from services.metrics.counting.board_versions import ALL_UNITS, note_changed
from services.metrics.counting.measures import Measure, claim_measure

ROLES = "roles."
"""Prefix of the measures `roles.<role>.<level>`, which count the units where a role is filled."""

STOCKS = frozenset(
    {
        name
        for counter in COUNTERS.values()
        if counter.kind is Kind.STOCK
        for name in counter.measures
    }
    | {"leader_education.due", "leader_education.on_time", "leader_education.took_part"}
    | {"lapsed"}
) - {ROLES}
"""Measures that are running totals (stocks), such as the number of members.

The measures of roles are stocks too. All others are flows, which start from zero each year.
"""

CONFERENCE = claim_measure("conference")
"""Counts attending units. The first one shows every board that the conference has been held."""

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


class UnitVersion(Base):
    """Records a unit's parent from the date `valid_from` onwards."""

    __tablename__ = "metrics_unit_version"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]


UNITS_PER_BATCH = 300

CounterSums = dict[tuple[str, str, date], int]
Share = tuple[str, date, int]


def is_stock(measure: str) -> bool:
    return measure in STOCKS or measure.startswith(ROLES)


def reversed_increments(increments: Iterable[Increment]) -> list[Increment]:
    return [increment._replace(amount=-increment.amount) for increment in increments]


def add_increments(
    session: Session, history: "UnitHistory", increments: Iterable[Increment]
) -> None:
    """Add each increment to the counters of its unit and of that unit's ancestors.

    The ancestors are looked up as of the increment's date. The `history` argument must be up to
    date in this transaction. The order of increments does not matter.
    """
    own: CounterSums = defaultdict(int)
    for unit, measure, day, amount in increments:
        own[unit, measure, day] += amount
    _write(session, _spread(history, own), own)
    # Later ancestors are included, as for a stock, because past results can set their targets.
    for unit, day in {(unit, day) for unit, _, day in own}:
        note_changed(session, *(code for code, _, _ in history.spread(unit, day, 0, stock=True)))
    if any(measure == CONFERENCE for _, measure, _ in own):
        note_changed(session, ALL_UNITS)


def move_units(
    session: Session, before: "UnitHistory", after: "UnitHistory", units: set[str]
) -> None:
    """Correct the ancestors' counters after these units have moved in the tree.

    The counts of the units and their descendants are subtracted from the old ancestors and added to
    the new ancestors.
    """
    affected = sorted({code for unit in units for code in before.below(unit) | after.below(unit)})
    for start in range(0, len(affected), UNITS_PER_BATCH):
        own = _own_sums(session, affected[start : start + UNITS_PER_BATCH])
        sums = _spread(after, own)
        for key, amount in _spread(before, own).items():
            sums[key] -= amount
        _write(session, sums, {})


def _spread(history: "UnitHistory", own: CounterSums) -> CounterSums:
    sums: CounterSums = defaultdict(int)
    for (unit, measure, day), amount in own.items():
        for ancestor, on, share in history.spread(unit, day, amount, stock=is_stock(measure)):
            sums[ancestor, measure, on] += share
    return sums


def _write(session: Session, sums: CounterSums, own: CounterSums) -> None:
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


class UnitHistory:
    """The parent of every unit over time. Immutable and thread-safe."""

    def __init__(self, rows: Iterable[tuple[str, int, str | None, date]]) -> None:
        versions: dict[str, list[tuple[int, str | None, date]]] = defaultdict(list)
        for unit, version, parent, valid_from in rows:
            versions[unit].append((version, parent, valid_from))
        self._places = {unit: _places(unit_versions) for unit, unit_versions in versions.items()}
        self._parents: dict[str, set[str]] = defaultdict(set)
        self._children: dict[str, set[str]] = defaultdict(set)
        for unit, places in self._places.items():
            for place in places:
                if place.parent is not None:
                    self._parents[unit].add(place.parent)
                    self._children[place.parent].add(unit)
        self._fixed_paths: dict[str, tuple[str, ...] | None] = {}

    def path(self, unit: str, day: date) -> tuple[str, ...]:
        """Return the unit and its ancestors on `day`, stopping where the parent is unknown."""
        path: list[str] = []
        code: str | None = unit
        while code is not None and code not in path:
            path.append(code)
            code = self._parent(code, day)
        return tuple(path)

    def spread(self, unit: str, day: date, amount: int, *, stock: bool) -> Iterator[Share]:
        """Yield the counter changes, as (unit, day, amount), for a unit and its ancestors on `day`.

        Set `stock` if the measure is a running total. If the unit gets a new parent after `day`,
        extra changes then transfer the amount from the old ancestors to the new ones.
        """
        path = self._fixed_path(unit) or self.path(unit, day)
        yield from ((ancestor, day, amount) for ancestor in path)
        if stock and self._fixed_path(unit) is None:
            yield from self._moves(unit, day, amount, set(path))

    def moves(self, first: date, last: date) -> list[tuple[date, str]]:
        """Return the day and the unit of each change of parent in the period, in order."""
        return sorted(
            (place.valid_from, unit)
            for unit, places in self._places.items()
            for place in places[1:]
            if first <= place.valid_from <= last
        )

    def below(self, unit: str) -> set[str]:
        return _reachable(unit, self._children)

    def _parent(self, unit: str, day: date) -> str | None:
        parent = None
        for place in self._places.get(unit, ()):
            if place.valid_from > day:
                break
            parent = place.parent
        return parent

    def _fixed_path(self, unit: str) -> tuple[str, ...] | None:
        """Return the unit's path, or None if the unit or an ancestor has ever moved."""
        if unit not in self._fixed_paths:
            path = self.path(unit, date.max)
            places = [self._places.get(code, ()) for code in path]
            is_fixed = all(
                not unit_places or [p.valid_from for p in unit_places] == [date.min]
                for unit_places in places
            )
            self._fixed_paths[unit] = path if is_fixed else None
        return self._fixed_paths[unit]

    def _moves(self, unit: str, day: date, amount: int, path: set[str]) -> Iterator[Share]:
        ancestors = _reachable(unit, self._parents)
        days = {place.valid_from for code in ancestors for place in self._places.get(code, ())}
        for change in sorted(change for change in days if change > day):
            after = set(self.path(unit, change))
            yield from ((ancestor, change, -amount) for ancestor in path - after)
            yield from ((ancestor, change, amount) for ancestor in after - path)
            path = after


def store_unit_versions(session: Session, events: Iterable[Event[UnitData]]) -> set[str]:
    """Store the unit versions from events, and return the units that got a new version.

    The events may arrive in any order.
    """
    new_versions = [
        UnitVersion(
            unit=event.data.code,
            version=event.data.version,
            parent=event.data.parent,
            valid_from=event.data.valid_from,
        )
        for event in events
    ]
    return insert_ignore(session, UnitVersion, new_versions, returning="unit")


def load_history(session: Session) -> UnitHistory:
    query = select(
        UnitVersion.unit, UnitVersion.version, UnitVersion.parent, UnitVersion.valid_from
    )
    return UnitHistory(session.execute(query))


def _reachable(unit: str, neighbours: Mapping[str, set[str]]) -> set[str]:
    reached: set[str] = set()
    waiting = [unit]
    while waiting:
        code = waiting.pop()
        if code not in reached:
            reached.add(code)
            waiting.extend(neighbours.get(code, ()))
    return reached


def _places(versions: list[tuple[int, str | None, date]]) -> list[Place]:
    # A unit's first parent also applies to all days before the unit was registered.
    return resolve_places(
        Place(date.min if version == 1 else valid_from, parent)
        for version, parent, valid_from in sorted(versions, key=lambda row: row[0])
    )
