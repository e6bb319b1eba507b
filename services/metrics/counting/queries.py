"""Reads counters.

The queries use Core tables, because the ORM classes make them twice as slow.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from functools import cache
from typing import Any, cast

from sqlalchemy import ColumnElement, Select, Table, and_, bindparam, func, or_, select
from sqlalchemy.orm import Session

from infra.programme.current import PROGRAMME
from services.metrics.counting.counters import FIRST_TASK, ROLES, STOCKS, DayCounter, YearCounter

Measures = dict[str, int]
YEAR = cast("Table", YearCounter.__table__).c
DAY = cast("Table", DayCounter.__table__).c

DECIDING_KINDS = [
    key for key, kind in PROGRAMME.activity_kinds.items() if kind.decides or kind.board_only
]
OF_DECISION_MEETINGS = frozenset(
    f"{name}.{kind}" for name in ("activities", "participants", "guests") for kind in DECIDING_KINDS
)
"""The counters of formal meetings, which goals and prefix queries (`activities.`) leave out."""


def matches(measure: str, names: Collection[str]) -> bool:
    """Return whether `names` has the measure or, unless it counts formal meetings, its prefix."""
    if measure in names:
        return True
    return measure[: measure.find(".") + 1] in names and measure not in OF_DECISION_MEETINGS


def ratio(part: int, whole: int) -> float | None:
    """Return `part / whole` rounded to six decimals, or None if `whole` is 0."""
    return round(part / whole, 6) if whole else None


def values_in_year(
    session: Session,
    units: Sequence[str],
    year: int,
    *,
    stocks: Collection[str] = STOCKS,
    flows: bool = True,
) -> dict[str, Measures]:
    """Return the year's counter values by unit and measure.

    `stocks` names the running totals to return, as of the end of the year. With `flows`, the year's
    sums of the measures that are not running totals are returned too, except for `first_task.*`.
    """
    values: dict[str, Measures] = {unit: defaultdict(int) for unit in units}
    query = _values_in_year(frozenset(stocks), flows)
    for unit, measure, value in session.execute(query, {"units": units, "year": year}):
        values[unit][measure] = int(value)
    return values


def changes_after(
    session: Session,
    units: Sequence[str],
    measures: Collection[str],
    day: date,
    last: date | None = None,
) -> list[tuple[str, str, int]]:
    """Return (unit, measure, change) for the named counters, from `day` until `last`.

    Changes on `day` itself are not included. `last` defaults to the end of that year.
    """
    parameters = {"units": units, "measures": sorted(measures), "day": day}
    rows = session.execute(_changes_after(), parameters | {"last": last or date(day.year, 12, 31)})
    return [(unit, measure, int(value)) for unit, measure, value in rows]


def year_sums(
    session: Session, units: Sequence[str], measures: Sequence[str], year: int
) -> dict[str, int]:
    """Return each unit's sum of these counters for the year, or a running total at its end."""
    year_condition = YEAR.year <= year if STOCKS.issuperset(measures) else YEAR.year == year
    measures_condition = or_(*(_measure_condition(measure) for measure in measures))
    query = select(YEAR.unit, func.sum(YEAR.value)).group_by(YEAR.unit)
    rows = session.execute(query.where(YEAR.unit.in_(units), year_condition, measures_condition))
    return {unit: int(total) for unit, total in rows}


def day_sums(
    session: Session, units: Collection[str], measures: Sequence[str], first: date, last: date
) -> dict[str, dict[date, int]]:
    """Return each unit's sums of these counters, for the days from `first` to `last` with data."""
    measures_condition = or_(*(_measure_condition(measure, DAY.measure) for measure in measures))
    query = select(DAY.unit, DAY.day, func.sum(DAY.value)).group_by(DAY.unit, DAY.day)
    query = query.where(DAY.unit.in_(units), DAY.day.between(first, last), measures_condition)
    sums: dict[str, dict[date, int]] = defaultdict(dict)
    for unit, day, total in session.execute(query):
        sums[unit][day] = int(total)
    return sums


def first_year_with(session: Session, unit: str, measures: Sequence[str]) -> int | None:
    measures_condition = or_(*(_measure_condition(measure) for measure in measures))
    query = select(func.min(YEAR.year)).where(YEAR.unit == unit, YEAR.value > 0, measures_condition)
    return cast("int | None", session.scalar(query))


def first_tasks(session: Session, unit: str, year: int) -> Measures:
    conditions = (YEAR.unit == unit, YEAR.year == year, _measure_condition(FIRST_TASK))
    return {row.measure: row.value for row in session.execute(select(*YEAR).where(*conditions))}


# These statements are cached because building them takes as long as running them.
@cache
def _values_in_year(stocks: frozenset[str], flows: bool) -> Select[Any]:
    year = bindparam("year", type_=YEAR.year.type)
    parts = []
    if flows:
        flow_condition = and_(
            YEAR.measure.not_in(STOCKS), ~_measure_condition(FIRST_TASK), ~_measure_condition(ROLES)
        )
        parts.append(and_(YEAR.year == year, flow_condition))
    if stocks:
        parts.append(and_(YEAR.year <= year, YEAR.measure.in_(stocks)))
    units_condition = YEAR.unit.in_(bindparam("units", expanding=True))
    sums = select(YEAR.unit, YEAR.measure, func.sum(YEAR.value)).group_by(YEAR.unit, YEAR.measure)
    return sums.where(units_condition, or_(*parts))


@cache
def _changes_after() -> Select[Any]:
    units_condition = DAY.unit.in_(bindparam("units", expanding=True))
    measures_condition = DAY.measure.in_(bindparam("measures", expanding=True))
    day_conditions = (DAY.day > bindparam("day"), DAY.day <= bindparam("last"))
    sums = select(DAY.unit, DAY.measure, func.sum(DAY.value)).group_by(DAY.unit, DAY.measure)
    return sums.where(units_condition, measures_condition, *day_conditions)


def _measure_condition(
    measure: str, column: ColumnElement[str] = YEAR.measure
) -> ColumnElement[bool]:
    """Return the SQL condition for a measure's name, or for a prefix if it ends with a dot."""
    if not measure.endswith("."):
        return column == measure
    excluded = [
        meeting_measure
        for meeting_measure in OF_DECISION_MEETINGS
        if meeting_measure.startswith(measure)
    ]
    prefix_condition = column.startswith(measure, autoescape=True)
    return and_(prefix_condition, column.not_in(excluded)) if excluded else prefix_condition
