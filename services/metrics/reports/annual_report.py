"""Builds the annual report from goals and trends.

A number that nobody reported is null, and not 0. For example, a branch without conversation reports
may well have talked to voters, so its goal is `not_reported` instead of `missed`. Numbers from the
member register need no reporting, so their zeros are real.

The report shows the organisation as it was at the end of its year. `tree` is always today's tree,
from which `subtree.tree_on` derives the tree of that day for the `reader`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.counters import COUNTERS, Kind
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.programme.vocabulary import WELCOME_CALL
from infra.validation.schema import from_attributes
from services.metrics.counting.queries import first_year_with, matches, values_in_year
from services.metrics.counting.unit_history import load_history
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, Goal, goals_of
from services.metrics.goals.schemas import FIRST_YEAR, GoalResponse
from services.metrics.goals.targets.models import Target
from services.metrics.reports import schemas, subtree
from services.metrics.trends.panel_waves import panel_waves
from services.metrics.trends.schemas import WaveResponse
from services.metrics.trends.series import StepReader, cut_into_steps

EARLIER_YEARS = 3


def write_annual_report(
    session: Session,
    tree: Tree,
    unit: str,
    period: Period,
    *,
    since: int | None = None,
    lagging: bool = False,
) -> schemas.AnnualReport:
    """Build a unit's annual report. With `since`, add the goals of each year from then on."""
    since = since or period.year
    if since > period.year:
        raise invalid("first_year", "The year is after `year`. Use that year or an earlier one.")
    history = load_history(session)
    reader = GoalReader(session, subtree.tree_on(tree, history, period.as_of), period)
    board = reader.board(unit)
    has_data = _has_data(reader, unit)
    key_figures = _key_figures(tree.check_known(unit).kind, period.year)
    return schemas.AnnualReport(
        unit=unit,
        name=board.name,
        year=period.year,
        first_year=since,
        as_of=period.as_of,
        made_on=period.day,
        has_data=has_data,
        has_panel=any(goal.kind is Kind.PANEL for goal in goals_of("party", period.year)),
        lagging=lagging,
        coverage=subtree.coverage(reader, unit),
        moves=subtree.moves(tree, history, unit, period),
        goals=[_goal(reader, unit, goal, has_data=has_data) for goal in board.goals],
        earlier_goals=_earlier_goals(reader, tree, unit, since),
        figures={key: _figure_if_reported(key, value) for key, value in board.counters.items()},
        key_figures=[goal.key for goal in key_figures],
        years=_years(reader, unit, key_figures),
        months=_months(reader, unit, key_figures) if has_data else [],
        units=_units(reader, unit, key_figures) if has_data else [],
        commitments=subtree.commitments(reader, unit) if has_data else [],
    )


def first_year(session: Session) -> int:
    """Return the first year for which the party has any statistics.

    It is the earliest of the year in which Samtal was installed, the first year with a target, and
    the first year with reported data. Imported members' join dates do not count as data.
    """
    measures = [*subtree.REPORTED_MEASURES.values(), f"{WELCOME_CALL}.due"]
    years = [
        _year_of_installation(session),
        first_year_with(session, ROOT, measures),
        session.scalar(select(func.min(Target.year))),
    ]
    return max(FIRST_YEAR, min(year for year in years if year))


def _year_of_installation(session: Session) -> int:
    # The feed's single head row is created together with the service's database.
    return clock.day_of(session.scalars(select(FeedHead.created_at)).one()).year


def default_year(session: Session, tree: Tree, unit: str, today: date) -> int:
    """Return last year if it is January and the unit has a report for it, and else this year."""
    shows_last_year = today.month == 1 and has_last_report(session, tree, unit, today)
    return today.year - 1 if shows_last_year else today.year


def has_last_report(session: Session, tree: Tree, unit: str, today: date) -> bool:
    """Return whether the unit has anything to report for last year."""
    return _has_data(GoalReader(session, tree, Period(today.year - 1, today)), unit)


def _has_data(reader: GoalReader, unit: str) -> bool:
    """Return whether the party used Samtal in the report's year, and the unit has any figures.

    A year before the installation counts only if it has conversations, activities or courses.
    Members and roles do not show that, because an import adds them to earlier years too.
    """
    year = reader.period.year
    this_year = reader.period.day.year
    if year > this_year:
        return False
    flows = values_in_year(reader.session, [ROOT], year, stocks=())[ROOT]
    reported = tuple(subtree.REPORTED_MEASURES.values())
    installed_in = _year_of_installation(reader.session)
    was_installed = year >= min(installed_in, this_year)
    has_reported_work = any(count for name, count in flows.items() if matches(name, reported))
    was_used = was_installed or has_reported_work
    return was_used and any(reader.measures([unit])[unit].values())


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


def _goal(
    reader: GoalReader, unit: str, response: GoalResponse, *, has_data: bool
) -> schemas.AnnualReportGoal:
    """Turn a goal on the board into a goal in the report, with its texts and its latest survey."""
    goal = GOALS[response.key]
    split = response.split if has_data else {}
    result = from_attributes(
        schemas.AnnualReportGoal,
        response,
        year=reader.period.year,
        name=goal.name,
        meaning=goal.meaning or {},
        chapter=goal.chapter,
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
        if _has_data(year_reader, unit):
            goals += [
                _goal(year_reader, unit, goal, has_data=True)
                for goal in year_reader.board(unit).goals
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


def _values(goals: Sequence[Goal], measures: Mapping[str, int]) -> dict[str, float | None]:
    return {goal.key: _value_if_reported(goal, goal.value(measures)) for goal in goals}


def _years(
    reader: GoalReader, unit: str, goals: Sequence[Goal]
) -> list[schemas.AnnualReportPeriod]:
    """Return the figures of the report's year and earlier years, skipping years without data.

    Only the unit's own totals are read, so the reader's tree serves for all years.
    """
    years = []
    for year in range(reader.period.year - EARLIER_YEARS, reader.period.year + 1):
        year_reader = replace(reader, period=Period(year, reader.period.day))
        if _has_data(year_reader, unit):
            figures = _values(goals, year_reader.measures([unit])[unit])
            years.append(
                schemas.AnnualReportPeriod(last_day=year_reader.period.as_of, values=figures)
            )
    return years


def _months(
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


def _units(reader: GoalReader, unit: str, goals: Sequence[Goal]) -> list[schemas.AnnualReportUnit]:
    """Return the units one level down. A closed unit is left out unless it has figures."""
    nodes = reader.units_below(unit, kind=None)
    measures = reader.measures([node.code for node in nodes])
    figures = {node.code: _values(goals, measures[node.code]) for node in nodes}
    return [
        schemas.AnnualReportUnit(unit=node.code, name=node.name, values=figures[node.code])
        for node in nodes
        if node.open or any(figures[node.code].values())
    ]
