"""Builds the annual report, which is the printable account of a unit's goals for a year.

The report starts from the unit's scoreboard, which is the data behind the goal board: its goals,
and its figures, which are numbers without a target. The key figures are the few goals that the
report also breaks down by year, by month and by unit. A panel goal is measured by surveying
members, and a wave is one round of that survey. A goal's split is its value by category, such as
conversations by arena, and each category is called a part.

A number that nobody reported is null, and not 0. For example, a branch without conversation reports
may well have talked to voters, so its goal is `not_reported` instead of `missed`. Numbers from the
member register need no reporting, so their zeros are real.

The report shows the organisation as it was at the end of its year. The argument `tree` is today's
tree of units, whereas `reader.tree` is the tree on the report's last day.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.programme.counters import COUNTERS, Kind
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.metrics.counting.unit_history import load_history
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, Goal, goals_of
from services.metrics.goals.schemas import GoalResponse
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.reports import schemas, subtree
from services.metrics.reports.years import has_data_in_year
from services.metrics.trends.panel_waves import panel_waves
from services.metrics.trends.schemas import WaveResponse
from services.metrics.trends.series import cut_into_steps
from services.metrics.trends.step_values import StepReader

EARLIER_YEARS = 3


def build_annual_report(
    session: Session,
    tree: Tree,
    unit: str,
    period: Period,
    *,
    since: int | None = None,
    lagging: bool = False,
) -> schemas.AnnualReport:
    """Build a unit's annual report. With `since`, add the goals of each year from then on.

    `lagging` is passed on to the report, and says that some events have not been counted yet.
    """
    since = since or period.year
    if since > period.year:
        raise invalid("first_year", "The year is after `year`. Use that year or an earlier one.")
    history = load_history(session)
    reader = GoalReader(session, subtree.tree_on(tree, history, period.as_of), period)
    scoreboard = reader.scoreboard(unit)
    has_data = has_data_in_year(reader, unit)
    key_figures = _key_figures(tree.check_known(unit).kind, period.year)
    return schemas.AnnualReport(
        unit=unit,
        name=scoreboard.name,
        year=period.year,
        first_year=since,
        as_of=period.as_of,
        made_on=period.day,
        has_data=has_data,
        has_panel=any(goal.kind is Kind.PANEL for goal in goals_of("party", period.year)),
        lagging=lagging,
        coverage=subtree.coverage(reader, unit),
        moves=subtree.moves(tree, history, unit, period),
        goals=[_report_goal(reader, unit, goal, has_data=has_data) for goal in scoreboard.goals],
        earlier_goals=_earlier_goals(reader, tree, unit, since),
        figures={
            key: _figure_if_reported(key, value) for key, value in scoreboard.counters.items()
        },
        key_figures=[goal.key for goal in key_figures],
        years=_figures_by_year(reader, unit, key_figures),
        months=_figures_by_month(reader, unit, key_figures) if has_data else [],
        units=_figures_by_child_unit(reader, unit, key_figures) if has_data else [],
        commitments=subtree.commitments(reader, unit) if has_data else [],
    )


def _value_if_reported(goal: Goal, value: float | None) -> float | None:
    """Turn zero into None ("not reported"), unless the goal is counted from the register."""
    if value:
        return value
    is_zero_real = COUNTERS[goal.counter].from_register
    return value if is_zero_real else None


def _figure_if_reported(key: str, value: float | None) -> float | None:
    """Turn zero into None ("not reported"), except for a median, where 0 days is a real result."""
    if key == "days_to_first_task":
        return value
    return value or None


def _report_goal(
    reader: GoalReader, unit: str, response: GoalResponse, *, has_data: bool
) -> schemas.AnnualReportGoal:
    """Turn a scoreboard's goal into a goal in the report, with its texts and its latest survey."""
    goal = GOALS[response.key]
    split = response.split if has_data else {}
    result = from_attributes(
        schemas.AnnualReportGoal,
        response,
        year=reader.period.year,
        name=goal.name,
        meaning=goal.meaning or {},
        split=split,
        part_names={key: name for key, name in _part_names(goal).items() if key in split},
        wave=None,
        parts_exceed_target=subtree.parts_exceed_target(reader, unit, goal),
    )
    if not has_data:
        return _as_not_reported(result)
    wave = _latest_wave(reader, unit, goal, response)
    if wave is not None:
        return replace(result, wave=wave)
    if _lacks_reports(goal, response):
        return _as_not_reported(result)
    return result


def _latest_wave(
    reader: GoalReader, unit: str, goal: Goal, response: GoalResponse
) -> WaveResponse | None:
    """Return the survey behind a panel goal's value. Other goals have none."""
    if goal.kind is not Kind.PANEL or response.status == "not_measured":
        return None
    waves = panel_waves(reader.session, reader.tree, goal, unit).waves
    closed = [wave for wave in waves if wave.closed_on <= reader.period.as_of]
    return closed[-1] if closed else None


def _lacks_reports(goal: Goal, response: GoalResponse) -> bool:
    """Return whether the goal's value is zero or missing because nobody reported anything."""
    if response.status == "not_measured":
        return False  # No survey was held in the year, which the status already says.
    if goal.kind is Kind.SHARE and response.value is None:
        return False  # Nobody was owed a call or an offer, so there was nothing to report.
    return _value_if_reported(goal, response.value) is None


def _as_not_reported(goal: schemas.AnnualReportGoal) -> schemas.AnnualReportGoal:
    return replace(goal, value=None, status=schemas.NOT_REPORTED)


def _earlier_goals(
    reader: GoalReader, tree: Tree, unit: str, since: int
) -> list[schemas.AnnualReportGoal]:
    """Return the goals of each earlier year, as they appear in that year's own annual report."""
    history = load_history(reader.session)
    goals: list[schemas.AnnualReportGoal] = []
    for year in range(since, reader.period.year):
        period = Period(year, reader.period.day)
        year_reader = GoalReader(
            reader.session, subtree.tree_on(tree, history, period.as_of), period
        )
        if has_data_in_year(year_reader, unit):
            goals += [
                _report_goal(year_reader, unit, goal, has_data=True)
                for goal in year_reader.scoreboard(unit).goals
            ]
    return goals


def _part_names(goal: Goal) -> Mapping[str, Mapping[str, str]]:
    if goal.counter in ("activities", "participants", "guests"):
        return {key: kind.name for key, kind in PROGRAMME.activity_kinds.items()}
    return PROGRAMME.course_kinds if goal.counter == "courses" else {}


def _key_figures(unit_kind: str, year: int) -> list[Goal]:
    """Return the goals that the report breaks down by month and by unit.

    These are the number of members and the goals marked `main`. Survey goals are left out because
    they have no monthly values, and goals about members leaving because not every reader may see
    them.
    """
    goals = goals_of(unit_kind, year)
    member_goals = [goal for goal in goals if goal.counts == "members"][:1]
    main = [goal for goal in goals if goal.main and goal.kind not in (Kind.PANEL, Kind.CEILING)]
    return member_goals + [goal for goal in main if goal not in member_goals]


def _reported_values(goals: Sequence[Goal], measures: Mapping[str, int]) -> dict[str, float | None]:
    return {goal.key: _value_if_reported(goal, goal.value(measures)) for goal in goals}


def _figures_by_year(
    reader: GoalReader, unit: str, goals: Sequence[Goal]
) -> list[schemas.AnnualReportPeriod]:
    """Return the figures of the report's year and earlier years, skipping years without data.

    Only the unit's own totals are read, so the reader's tree serves for all years.
    """
    years = []
    for year in range(reader.period.year - EARLIER_YEARS, reader.period.year + 1):
        year_reader = replace(reader, period=Period(year, reader.period.day))
        if has_data_in_year(year_reader, unit):
            figures = _reported_values(goals, year_reader.measures([unit])[unit])
            years.append(
                schemas.AnnualReportPeriod(last_day=year_reader.period.as_of, values=figures)
            )
    return years


def _figures_by_month(
    reader: GoalReader, unit: str, goals: Sequence[Goal]
) -> list[schemas.AnnualReportPeriod]:
    last = reader.period.as_of
    months = cut_into_steps(date(last.year, 1, 1), last, "month")
    series = StepReader(reader.session, unit, months, last)
    values = {goal.key: series.values(goal) for goal in goals}
    return [
        schemas.AnnualReportPeriod(
            last_day=month.last,
            values={
                goal.key: _value_if_reported(goal, values[goal.key][index].value) for goal in goals
            },
        )
        for index, month in enumerate(months)
    ]


def _figures_by_child_unit(
    reader: GoalReader, unit: str, goals: Sequence[Goal]
) -> list[schemas.AnnualReportUnit]:
    """Return the units one level down. A closed unit is left out unless it has figures."""
    nodes = reader.units_below(unit, kind=None)
    measures = reader.measures([node.code for node in nodes])
    figures = {node.code: _reported_values(goals, measures[node.code]) for node in nodes}
    return [
        schemas.AnnualReportUnit(unit=node.code, name=node.name, values=figures[node.code])
        for node in nodes
        if node.open or any(figures[node.code].values())
    ]
