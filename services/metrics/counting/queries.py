"""Reads counters.

A measure is the name of one stored number, and the tables hold its changes. Suppose that a branch
has these yearly rows:

    measure               2025    2026
    conversations.door      40       7     a flow: its value in 2026 is 7
    members                100      -3     a stock: its value in 2026 is 97

Some functions take "patterns". A pattern is a measure's full name, or a prefix that ends with a
dot, such as `conversations.` for the conversations in all arenas.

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
"""One unit's values by measure."""

YEAR = cast("Table", YearCounter.__table__).c
DAY = cast("Table", DayCounter.__table__).c

DECIDING_KINDS = [
    key for key, kind in PROGRAMME.activity_kinds.items() if kind.decides or kind.board_only
]
OF_DECISION_MEETINGS = frozenset(
    f"{name}.{kind}" for name in ("activities", "participants", "guests") for kind in DECIDING_KINDS
)
"""The measures of decision meetings and board meetings, which no prefix matches.

These meetings must not count towards the goal for activities. The pattern `activities.` therefore
leaves them out, and only their full names find them.
"""


def matches(measure: str, patterns: Collection[str]) -> bool:
    """Return whether one of the patterns selects the measure."""
    if measure in patterns:
        return True
    if measure in OF_DECISION_MEETINGS:
        return False
    first_word, dot, _ = measure.partition(".")
    return bool(dot) and f"{first_word}." in patterns


def ratio(part: int, whole: int) -> float | None:
    """Return `part / whole` rounded to six decimals, or None if `whole` is 0."""
    return round(part / whole, 6) if whole else None


def values_in_year(
    session: Session,
    units: Sequence[str],
    year: int,
    *,
    stocks: Collection[str] = STOCKS,
    with_flows: bool = True,
) -> dict[str, Measures]:
    """Return the year's counter values by unit and measure.

    `stocks` has the full names of the stocks to read, as of the end of the year. The default lacks
    `roles.*`. `with_flows` adds every flow except `first_task.*`, which `first_tasks` reads.
    """
    values: dict[str, Measures] = {unit: defaultdict(int) for unit in units}
    query = _values_in_year(frozenset(stocks), with_flows)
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
    """Return (unit, measure, change) for measures given by full name, from `day` until `last`.

    Changes on `day` itself are not included. `last` defaults to the end of that year.
    """
    parameters = {"units": units, "measures": sorted(measures), "day": day}
    rows = session.execute(_changes_after(), parameters | {"last": last or date(day.year, 12, 31)})
    return [(unit, measure, int(value)) for unit, measure, value in rows]


def year_sums(
    session: Session, units: Sequence[str], patterns: Sequence[str], year: int
) -> dict[str, int]:
    """Return each unit's total of the matching measures in the year.

    Pass either only flows, or only names from STOCKS, which are read as of the end of the year.
    """
    are_stocks = STOCKS.issuperset(patterns)
    year_condition = YEAR.year <= year if are_stocks else YEAR.year == year
    measures_condition = or_(*(_pattern_condition(pattern) for pattern in patterns))
    query = select(YEAR.unit, func.sum(YEAR.value)).group_by(YEAR.unit)
    rows = session.execute(query.where(YEAR.unit.in_(units), year_condition, measures_condition))
    return {unit: int(total) for unit, total in rows}


def day_sums(
    session: Session, units: Collection[str], patterns: Sequence[str], first: date, last: date
) -> dict[str, dict[date, int]]:
    """Return each unit's total of the matching measures, for each day that has data."""
    measures_condition = or_(*(_pattern_condition(pattern, DAY.measure) for pattern in patterns))
    query = select(DAY.unit, DAY.day, func.sum(DAY.value)).group_by(DAY.unit, DAY.day)
    query = query.where(DAY.unit.in_(units), DAY.day.between(first, last), measures_condition)
    sums: dict[str, dict[date, int]] = defaultdict(dict)
    for unit, day, total in session.execute(query):
        sums[unit][day] = int(total)
    return sums


def first_year_with(session: Session, unit: str, patterns: Sequence[str]) -> int | None:
    measures_condition = or_(*(_pattern_condition(pattern) for pattern in patterns))
    query = select(func.min(YEAR.year)).where(YEAR.unit == unit, YEAR.value > 0, measures_condition)
    return cast("int | None", session.scalar(query))


def first_tasks(session: Session, unit: str, year: int) -> Measures:
    """Return the year's `first_task.<n>`: the members who took a task n days after joining."""
    conditions = (YEAR.unit == unit, YEAR.year == year, _pattern_condition(FIRST_TASK))
    return {row.measure: row.value for row in session.execute(select(*YEAR).where(*conditions))}


# These statements are cached because building them takes as long as running them.
@cache
def _values_in_year(stocks: frozenset[str], with_flows: bool) -> Select[Any]:
    year = bindparam("year", type_=YEAR.year.type)
    parts = []
    if with_flows:
        flow_condition = and_(
            YEAR.measure.not_in(STOCKS), ~_pattern_condition(FIRST_TASK), ~_pattern_condition(ROLES)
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


def _pattern_condition(
    pattern: str, column: ColumnElement[str] = YEAR.measure
) -> ColumnElement[bool]:
    """Return the SQL condition that selects the same measures as `matches` does."""
    if not pattern.endswith("."):
        return column == pattern
    excluded = [measure for measure in OF_DECISION_MEETINGS if measure.startswith(pattern)]
    prefix_condition = column.startswith(pattern, autoescape=True)
    return and_(prefix_condition, column.not_in(excluded)) if excluded else prefix_condition
