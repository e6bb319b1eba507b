"""Writes the follow-up report: goals and trends, without a zero for what nobody reported."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from infra.organisation.tree import ROOT, Tree
from infra.validation.schema import from_attributes
from services.metrics.counting.counters import load_history
from services.metrics.counting.queries import values_in_year
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, Kind
from services.metrics.goals.schemas import GoalResponse
from services.metrics.reports import schemas, subtree
from services.metrics.trends.panel_waves import panel_waves
from services.metrics.trends.series import StepReader, cut_into_steps

EARLIER_YEARS = 3
KEY_FIGURES = ("members_total", "members_recruited", "conversations", "local_activities")

FROM_REGISTER = ("members_total", "members_recruited", "members_left")
"""Goals in which zero is a fact. In the others, it only says that nobody reported anything."""


def write_report(
    session: Session, tree: Tree, unit: str, period: Period, *, lagging: bool = False
) -> schemas.Report:
    history = load_history(session)
    reader = GoalReader(session, subtree.tree_on(tree, history, period.as_of), period)
    board, has_data = reader.board(unit), _has_data(reader, unit)
    return schemas.Report(
        unit=unit,
        name=board.name,
        year=period.year,
        as_of=period.as_of,
        has_data=has_data,
        lagging=lagging,
        coverage=subtree.coverage(reader, unit),
        moves=subtree.moves(tree, history, unit, period),
        goals=[_goal(reader, unit, goal, has_data=has_data) for goal in board.goals],
        figures={key: _figure(key, value) for key, value in board.counters.items()},
        years=_years(reader, unit),
        months=_months(reader, unit) if has_data else [],
        units=_units(reader, unit) if has_data else [],
        commitments=subtree.commitments(reader, unit) if has_data else [],
    )


def _has_data(reader: GoalReader, unit: str) -> bool:
    """Return whether the party used Samtal in the year, and the unit had anything to count.

    An imported register gives members and posts to earlier years, but lacks those who had left.
    """
    year, this_year = reader.period.year, reader.period.day.year
    if year > this_year:
        return False
    flows = values_in_year(reader.session, [ROOT], year, stocks=())[ROOT]
    reported = tuple(subtree.REPORTED_MEASURES.values())
    was_used = year == this_year or any(flows[name] for name in flows if name.startswith(reported))
    return was_used and any(reader.measures([unit])[unit].values())


def _reported(key: str, value: float | None) -> float | None:
    return value if value or key in FROM_REGISTER else None


def _figure(key: str, value: float | None) -> float | None:
    # A median of no days is a measurement.
    return value if key == "days_to_first_task" else _reported(key, value)


def _goal(
    reader: GoalReader, unit: str, goal: GoalResponse, *, has_data: bool
) -> schemas.ReportGoal:
    is_exceeded = subtree.parts_exceed_target(reader, unit, GOALS[goal.key])
    result = from_attributes(schemas.ReportGoal, goal, wave=None, parts_exceed_target=is_exceeded)
    if has_data and goal.kind == Kind.PANEL.value:
        waves = panel_waves(reader.session, reader.tree, GOALS[goal.key], unit).waves
        closed = [wave for wave in waves if wave.closed_on <= reader.period.as_of]
        if closed:
            return replace(result, wave=closed[-1])
    is_share_of_nobody = goal.kind == Kind.SHARE.value and goal.value is None
    if has_data and (is_share_of_nobody or _reported(goal.key, goal.value) is not None):
        return result
    split = goal.split if has_data else {}
    return replace(result, value=None, status=schemas.NOT_REPORTED, split=split)


def _key_figures(measures: Mapping[str, int]) -> dict[str, float | None]:
    return {key: _reported(key, GOALS[key].value(measures)) for key in KEY_FIGURES}


def _years(reader: GoalReader, unit: str) -> list[schemas.ReportPeriod]:
    """Return the report's year and the years before it, without those that lack data."""
    years = []
    for year in range(reader.period.year - EARLIER_YEARS, reader.period.year + 1):
        of_year = replace(reader, period=Period(year, reader.period.day))
        if _has_data(of_year, unit):
            figures = _key_figures(of_year.measures([unit])[unit])
            years.append(schemas.ReportPeriod(last_day=of_year.period.as_of, **figures))
    return years


def _months(reader: GoalReader, unit: str) -> list[schemas.ReportPeriod]:
    last = reader.period.as_of
    months = cut_into_steps(date(last.year, 1, 1), last, "month")
    series = StepReader(reader.session, unit, months, last)
    values = {key: series.values(GOALS[key]) for key in KEY_FIGURES}
    return [
        schemas.ReportPeriod(
            last_day=month.last, **{key: _reported(key, values[key][index].value) for key in values}
        )
        for index, month in enumerate(months)
    ]


def _units(reader: GoalReader, unit: str) -> list[schemas.ReportUnit]:
    """Return the units one level down. A closed unit is left out unless it has figures."""
    nodes = reader.units_below(unit, None)
    measures = reader.measures([node.code for node in nodes])
    figures = {node.code: _key_figures(measures[node.code]) for node in nodes}
    return [
        schemas.ReportUnit(unit=node.code, name=node.name, **figures[node.code])
        for node in nodes
        if node.open or any(figures[node.code].values())
    ]
