"""Metrics' part of the weekly suggestions to a unit's officers.

All year, it has the progress on the main goals. From January to April, it also says whether last
year's annual report is there to read, and whether the unit has divided its targets.
"""

from infra.contracts.weeks import (
    WEEKLY_COUNTERS,
    GoalPace,
    GoalPaces,
    WeekRequest,
    yearly_steps_end_on,
)
from services.metrics.goals.programme import goals_of
from services.metrics.goals.schemas import GoalResponse
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets import queries
from services.metrics.reports.years import has_last_report


def describe_week(reader: GoalReader, request: WeekRequest) -> GoalPaces:
    """`reader` must be for the current year, viewed from today."""
    today = reader.period.day
    unit = request.unit
    has_yearly_steps = today <= yearly_steps_end_on(today)
    has_report = has_yearly_steps and has_last_report(reader.session, reader.tree, unit, today)
    if not queries.is_set_up(reader):
        return GoalPaces(items=[], has_last_report=has_report)
    has_divided = (
        queries.has_divided_targets(reader, unit, today.year) if has_yearly_steps else None
    )
    targets_year = queries.year_to_set_targets(reader, unit)
    return GoalPaces(
        items=[] if request.skip_branch_work else _main_goal_paces(reader, unit),
        targets_year=targets_year,
        has_last_report=has_report,
        has_divided_targets=has_divided,
    )


def _main_goal_paces(reader: GoalReader, unit: str) -> list[GoalPace]:
    paces = []
    for goal in goals_of(reader.tree.check_known(unit).kind, reader.period.year):
        if goal.main and goal.counter in WEEKLY_COUNTERS:
            (result,) = reader.goals([unit], goal)[unit]
            if result.target and result.status != "too_early":
                paces.append(_pace_of(result))
    return paces


def _pace_of(goal: GoalResponse) -> GoalPace:
    return GoalPace(
        key=goal.key,
        counts=goal.counts,
        value=max(0, int(goal.value or 0)),
        target=int(goal.target or 0),
        expected=int(goal.expected or 0),
        carried_from=goal.carried_from,
    )
