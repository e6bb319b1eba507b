"""No goal is met only because of lapsed members, and unsettled departures are provisional."""

from dataclasses import replace
from datetime import date

import pytest

from infra.domain.organisation.units import load_tree
from services.metrics.goals.lapses import status_without_lapsed
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.reports.annual_report import build_annual_report
from tests.metrics.factories import TODAY, deliver, increment, scoreboard
from tests.metrics.feeds import Metrics

pytestmark = pytest.mark.slow

MEMBERS = GOALS["members_total"]
LEFT = GOALS["members_left"]
LAST_YEAR = TODAY.year - 1


def count(metrics: Metrics, year: int, unrenewed: int, lapsed: int) -> None:
    changes = {"unit": "1001", "month": f"{year}-01-01", "unrenewed": unrenewed, "lapsed": lapsed}
    deliver(metrics, ("lapses_counted", changes))


@pytest.fixture(autouse=True)
def _targets(metrics: Metrics) -> None:
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", date(2020, 3, 1), 100)
        set_target(session, MEMBERS, TODAY.year, "north", 91, local=False, author="test")
        for year in (LAST_YEAR, TODAY.year):
            set_target(session, LEFT, year, "north", 9, local=False, author="test")


@pytest.mark.parametrize(
    ("lapsed", "statuses"), [(0, ["met", "met"]), (9, ["met", "met"]), (10, ["behind", "missed"])]
)
def test_status_treats_lapsed_members_as_having_left(
    metrics: Metrics, lapsed: int, statuses: list[str]
) -> None:
    count(metrics, LAST_YEAR, lapsed, lapsed)

    members = scoreboard(metrics, "north")[MEMBERS.key]
    left = scoreboard(metrics, "north", LAST_YEAR)[LEFT.key]
    assert [members.status, left.status] == statuses
    assert members.value == 100
    assert members.lapsed == lapsed
    assert left.value == 0
    assert left.lapsed == lapsed
    with metrics.database.read_only() as session:
        reader = GoalReader(session, load_tree(session), Period(TODAY.year, TODAY))
        assert reader.goals(["north"], MEMBERS)["north"] == [members]


def test_lapsed_members_who_moved_in_lower_members_but_are_no_departures(metrics: Metrics) -> None:
    changes = {"unit": "1001", "month": f"{TODAY.year}-01-01", "unrenewed": 0, "lapsed": 0}
    deliver(metrics, ("lapses_counted", {**changes, "lapsed_moved": 4}))

    goals = scoreboard(metrics, "north")
    assert goals[MEMBERS.key].lapsed == 4
    assert goals[LEFT.key].lapsed == 0


def test_departures_are_provisional_until_the_year_is_settled(metrics: Metrics) -> None:
    def provisional() -> list[bool]:
        years = (LAST_YEAR - 1, LAST_YEAR, TODAY.year)
        return [scoreboard(metrics, "north", year)[LEFT.key].provisional for year in years]

    assert provisional() == [False, False, False]
    count(metrics, LAST_YEAR, 5, 0)
    assert provisional() == [False, True, False]
    count(metrics, LAST_YEAR, 0, 5)
    assert provisional() == [False, True, True]
    count(metrics, LAST_YEAR, -5, -5)
    assert provisional() == [False, False, False]


def test_past_day_is_judged_without_those_who_had_paid_for_it(metrics: Metrics) -> None:
    changes = {"unit": "1001", "month": f"{LAST_YEAR}-12-01", "unrenewed": 10, "lapsed": 10}
    deliver(metrics, ("lapses_counted", changes))
    with metrics.database.read_only() as session:
        lapsed = [
            GoalReader(session, load_tree(session), Period(LAST_YEAR, day, cut_off_at_day=True))
            .scoreboard("north")
            .lapsed
            for day in (date(LAST_YEAR, 11, 30), date(LAST_YEAR, 12, 31))
        ]

    assert lapsed == [0, 10]


def test_breakdown_gives_each_unit_its_members_and_lapses(metrics: Metrics) -> None:
    count(metrics, LAST_YEAR, 19, 19)
    with metrics.database.read_only() as session:
        reader = GoalReader(session, load_tree(session), Period(TODAY.year, date(TODAY.year, 6, 1)))
        children = {child.unit: child for child in reader.breakdown(MEMBERS, "SE").children}

    north = children["north"]
    assert north.members == 100
    assert north.lapsed == 19
    assert north.status == "behind"


def test_annual_report_keeps_the_marks(metrics: Metrics) -> None:
    count(metrics, TODAY.year, 5, 2)
    with metrics.database.read_only() as session:
        period = Period(TODAY.year, TODAY)
        report = build_annual_report(session, load_tree(session), "north", period)

    marked = {g.key: (g.lapsed, g.provisional) for g in report.goals if g.lapsed or g.provisional}
    assert marked == {MEMBERS.key: (2, False), LEFT.key: (2, True)}


@pytest.mark.parametrize(("lapsed_in_year", "status"), [(4, "met"), (5, "missed")])
def test_growth_is_judged_without_lapsed_members_in_both_years(
    lapsed_in_year: int, status: str
) -> None:
    measures = {"members": 105, "lapsed": 20, "lapsed_in_year": lapsed_in_year}
    goal = replace(MEMBERS, must_grow=True)
    period = Period(LAST_YEAR, TODAY)

    assert status_without_lapsed(goal, measures, 101, "year_before", period) == status
