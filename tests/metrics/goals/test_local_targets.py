"""A unit that has no other target is judged by the one that it set for itself."""

from datetime import date

import pytest

from infra.contracts.weeks import WeekRequest
from infra.domain.organisation.units import load_tree
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.queries import list_targets
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.reports.annual_report import build_annual_report
from services.metrics.reports.week import describe_week
from services.metrics.trends.series import goal_series
from tests.metrics.factories import increment, scoreboard
from tests.metrics.feeds import Metrics

RECRUITED = GOALS["members_recruited"]
BRANCH = "1001"
YEAR = 2027
TODAY = date(YEAR, 7, 2)
PERIOD = Period(YEAR, TODAY)


@pytest.fixture(autouse=True)
def branch_with_local_target(metrics: Metrics) -> None:
    """The branch has recruited 2 of its own 12, and its district has not divided its 100."""
    with metrics.database.transaction() as session:
        increment(session, BRANCH, "members", date(2020, 3, 1), 30)
        increment(session, BRANCH, "recruited.union", TODAY, 2)
        set_target(session, RECRUITED, YEAR, BRANCH, 12, local=True, author="anna")
        set_target(session, RECRUITED, YEAR, "north", 100, local=False, author="bo")


def test_unit_is_judged_by_its_only_target(metrics: Metrics) -> None:
    goal = scoreboard(metrics, BRANCH, YEAR, TODAY)[RECRUITED.key]

    assert goal.target == 12
    assert goal.target_from == "local"
    assert goal.status == "behind"


@pytest.mark.parametrize(
    ("year", "assigned", "target", "origin"),
    [
        (YEAR, 4, 4, "set"),
        (YEAR - 1, 4, 4, "carried_over"),
        pytest.param(YEAR, 0, 12, "local", id="zero is no target"),
    ],
)
def test_assigned_target_takes_precedence(
    metrics: Metrics, year: int, assigned: int, target: int, origin: str
) -> None:
    with metrics.database.transaction() as session:
        set_target(session, RECRUITED, year, BRANCH, assigned, local=False, author="bo")

    goal = scoreboard(metrics, BRANCH, YEAR, TODAY)[RECRUITED.key]

    assert goal.target == target
    assert goal.target_from == origin


def test_default_target_takes_precedence(metrics: Metrics) -> None:
    activities = GOALS["local_activities"]
    with metrics.database.transaction() as session:
        increment(session, BRANCH, "activities.social", date(YEAR - 1, 3, 1), 27)
        set_target(session, activities, YEAR, BRANCH, 5, local=True, author="anna")

    assert scoreboard(metrics, BRANCH, YEAR, TODAY)[activities.key].target == 28


def test_local_target_is_no_part_of_the_target_above(metrics: Metrics) -> None:
    with metrics.database.read_only() as session:
        reader = GoalReader(session, load_tree(session), PERIOD)
        breakdown = reader.breakdown(RECRUITED, "north")
        of_district = {item.key: item for item in list_targets(reader, "north")}
        of_branch = {item.key: item for item in list_targets(reader, BRANCH)}

    assert breakdown.children[0].target == 12
    assert breakdown.own_part.target == 100
    assert of_district[RECRUITED.key].remainder == 100
    assert of_branch[RECRUITED.key].target is None


def test_chart_report_and_weekly_advice_use_the_local_target(metrics: Metrics) -> None:
    with metrics.database.read_only() as session:
        tree = load_tree(session)
        series = goal_series(session, tree, RECRUITED, BRANCH, (TODAY, TODAY, "day"), TODAY)
        report = build_annual_report(session, tree, BRANCH, PERIOD)
        week = describe_week(GoalReader(session, tree, PERIOD), WeekRequest(unit=BRANCH))

    assert series.points[0].expected == 6.02
    assert {goal.key: goal.target for goal in report.goals}[RECRUITED.key] == 12
    assert [pace.target for pace in week.items] == [12]
