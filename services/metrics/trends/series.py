"""Time series of a goal. The period is cut into days, weeks or months, each giving one point."""

from collections.abc import Sequence
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.programme.counters import Kind
from infra.programme.tree import Tree
from services.metrics.goals.pace import Period, expected_value
from services.metrics.goals.programme import Goal
from services.metrics.goals.targets.effective import effective_targets
from services.metrics.trends.schemas import PointResponse, SeriesResponse
from services.metrics.trends.step_values import ONE_DAY, Step, StepReader

MAX_POINTS = 3_660  # ten years of daily points
COLUMNS = ("label", "from", "to", "value", "total", "due", "met_count", "expected")
"""The header of the exported table. It must follow the order of `PointResponse`'s fields."""


def goal_series(
    session: Session, tree: Tree, goal: Goal, unit: str, span: tuple[date, date, str], today: date
) -> SeriesResponse:
    """Return a goal's time series, with one point per day, week or month.

    The `span` argument is (first day, last day, step). The step is "day", "week" or "month". Future
    points have no value, with one exception: a course offer counts on its deadline, so an offer
    that was made in May and is due in October already shows in October's point.

    A point's values depend on the goal's kind:

        flow     The step's sum, and the year-to-date `total`. A ceiling has the same values.
        stock    The value at the end of the step.
        share    The share, with its denominator (`due`) and numerator (`met_count`).
    """
    tree.check_known(unit)
    if goal.kind is Kind.PANEL:
        raise invalid("key", "This goal is measured by the panel. Use `GET /goals/{key}/waves`.")
    first, last, length = span
    steps = cut_into_steps(first, last, length)
    targets = {}
    for year in range(first.year, last.year + 1):
        of_year = effective_targets(session, tree, [unit], Period(year, today), [goal])
        judged = of_year.judged_target(goal, unit)
        targets[year] = judged.value if judged else None
    values_of_steps = StepReader(session, unit, steps, today).values(goal)
    points = []
    for step, values in zip(steps, values_of_steps, strict=True):
        year = step.last.year
        target = None if tree.is_closed_on(unit, step.last) else targets[year]
        point = PointResponse(
            label=step.label,
            first=step.first,
            last=step.last,
            expected=expected_value(goal, target, year, step.last) if target else None,
            **values._asdict(),
        )
        points.append(point)
    return SeriesResponse(
        key=goal.key, unit=unit, first=first, last=last, step=length, points=points
    )


def series_table(series: SeriesResponse) -> list[Sequence[Any]]:
    """Return a header, and one row per point."""
    return [COLUMNS, *(tuple(vars(point).values()) for point in series.points)]


def cut_into_steps(first: date, last: date, length: str) -> list[Step]:
    if first > last:
        raise invalid("from", "Must not be after `to`.")
    steps: list[Step] = []
    step_first = first
    while step_first <= last:
        if len(steps) == MAX_POINTS:
            raise invalid("to", f"Must give at most {MAX_POINTS} points.")
        label, end = _step_of(step_first, length)
        steps.append(Step(label, step_first, min(end, last)))
        step_first = steps[-1].last + ONE_DAY
    return steps


def _step_of(day: date, length: str) -> tuple[str, date]:
    """Return the label and the last day of the step that contains `day`."""
    if length == "day":
        return day.isoformat(), day
    if length == "week":
        year, week, weekday = day.isocalendar()
        return f"{year}-W{week:02}", day + timedelta(days=7 - weekday)
    next_month = (day.replace(day=1) + timedelta(days=31)).replace(day=1)
    return f"{day:%Y-%m}", next_month - ONE_DAY
