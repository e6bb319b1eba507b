"""Tests what the annual report says, above all about what is missing."""

from datetime import date
from uuid import uuid4

import pytest

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.counting.panel_answers import PanelCount
from services.metrics.goals.first_year import first_year
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.reports.annual_report import build_annual_report
from services.metrics.reports.schemas import AnnualReport, AnnualReportGoal
from tests.metrics.factories import (
    ONCE,
    TODAY,
    deliver,
    fulfilled,
    increment,
    registered,
    start_units,
)
from tests.metrics.feeds import Metrics

pytestmark = pytest.mark.slow

MARCH = date(2025, 3, 10)
OCTOBER = date(2025, 10, 10)


def count(metrics: Metrics, *increments: tuple[str, str, date, int]) -> None:
    with metrics.database.transaction() as session:
        for arguments in increments:
            increment(session, *arguments)


def report_of(metrics: Metrics, unit: str, year: int = 2025) -> AnnualReport:
    with metrics.database.read_only() as session:
        return build_annual_report(session, load_tree(session), unit, Period(year, TODAY))


def goals_of(report: AnnualReport) -> dict[str, AnnualReportGoal]:
    return {goal.key: goal for goal in report.goals}


def test_period_has_the_goals_of_each_year_with_data(metrics: Metrics) -> None:
    count(metrics, *(("1001", "conversations.door", date(y, 5, 1), y) for y in (2022, 2024, 2025)))
    with metrics.database.read_only() as session:
        report = build_annual_report(
            session, load_tree(session), "north", Period(2025, TODAY), since=2021
        )
    earlier = [report_of(metrics, "north", year).goals for year in (2022, 2024)]
    assert report.earlier_goals == earlier[0] + earlier[1]
    values = {goal.year: goal.value for goal in report.earlier_goals if goal.key == "conversations"}
    assert values == {2022: 2022, 2024: 2024}
    assert report.goals == report_of(metrics, "north").goals


def test_unreported_figures_are_null_and_never_missed(metrics: Metrics) -> None:
    count(
        metrics,
        ("1001-a", "activities.social", MARCH, 2),
        ("1002", "members", MARCH, 5),
        ("1002", "member_education.due", MARCH, 4),
    )
    with metrics.database.transaction() as session:
        for key in ("conversations", "members_recruited"):
            set_target(session, GOALS[key], 2025, "north", 100, local=False, author="anna")
    report = report_of(metrics, "north")
    goals = goals_of(report)
    assert goals["conversations"].value is None
    assert goals["conversations"].status == "not_reported"
    assert goals["member_education_offered"].value is None
    assert goals["member_education_offered"].status == "not_reported"
    assert goals["members_recruited"].value == 0
    assert goals["members_recruited"].status == "missed"
    assert goals["digital_introduction_offered"].value is None
    assert goals["digital_introduction_offered"].status == "no_target"
    assert report.figures["guests"] is None
    assert [month.values["local_activities"] for month in report.months] == [
        None,
        None,
        2,
        *[None] * 9,
    ]
    assert [(unit.unit, unit.values["local_activities"]) for unit in report.units] == [
        ("1001", 2),
        ("1002", None),
    ]


def test_report_marks_targets_that_their_parts_exceed(metrics: Metrics) -> None:
    with metrics.database.transaction() as session:
        for key, whole in {"conversations": 9, "members_recruited": 10}.items():
            for unit, target in {"north": whole, "1001": 6, "1002": 4}.items():
                set_target(session, GOALS[key], 2025, unit, target, local=False, author="anna")
    goals = report_of(metrics, "north").goals
    assert [goal.key for goal in goals if goal.parts_exceed_target] == ["conversations"]


def test_coverage_counts_each_open_branch_once(metrics: Metrics) -> None:
    count(
        metrics,
        ("1001-a", "activities.social", MARCH, 2),
        ("1001", "conversations.door", MARCH, 9),
        ("1002", "conversations.door", MARCH, 3),
        ("1002", "conversations.door", MARCH, -3),
    )
    deliver(metrics, registered("1002", 2, open=False, valid_from="2026-02-01"))
    assert vars(report_of(metrics, "SE").coverage) == {
        "branches": 2,
        "anything": 1,
        "conversations": 1,
        "activities": 1,
        "courses": 0,
    }
    assert report_of(metrics, "SE", 2026).coverage.branches == 1


def test_imported_register_gives_earlier_years_no_report(metrics: Metrics) -> None:
    joined = date(2024, 5, 1)
    count(
        metrics,
        ("1001", "members", joined, 7),
        ("1001", "recruited.import", joined, 7),
        ("1001", "member_education.due", joined, 7),
        ("1001", "first_task.30", joined, 1),
        ("1001", "commitments.branch", joined, 1),
    )
    empty = report_of(metrics, "1001", 2024)
    assert empty.has_data is False
    assert empty.years == []
    assert empty.months == []
    assert {(goal.value, goal.status) for goal in empty.goals} == {(None, "not_reported")}
    this_year = report_of(metrics, "1001", 2026)
    assert [(year.last_day, year.values["members_total"]) for year in this_year.years] == [
        (TODAY, 7)
    ]
    assert len(this_year.months) == TODAY.month
    assert not report_of(metrics, "1001", 2027).has_data
    assert not report_of(metrics, "south", 2026).has_data


def test_moved_branch_is_explained_in_both_districts(metrics: Metrics) -> None:
    start_units(metrics)
    deliver(metrics, registered("1001", 2, parent="south", valid_from="2025-06-01"))
    days = ((date(2024, 3, 1), 1), (MARCH, 3), (OCTOBER, 5))
    count(metrics, *(("1001", "conversations.door", day, amount) for day, amount in days))
    for unit, conversations in (("north", 3), ("south", 5), ("1001", 8), ("SE", 8)):
        report = report_of(metrics, unit)
        assert goals_of(report)["conversations"].value == conversations
        assert [tuple(vars(move).values()) for move in report.moves] == [
            ("1001", "1001", date(2025, 6, 1), "north", "south")
        ]
    assert report_of(metrics, "1002").moves == []
    before = report_of(metrics, "north", 2024)
    assert before.moves == []
    assert [unit.unit for unit in before.units] == ["1001", "1002"]
    assert goals_of(before)["programme_officers"].target == 2


def test_moved_club_is_listed_by_its_branches_but_not_above_them(metrics: Metrics) -> None:
    deliver(metrics, registered("1001-c", 2, parent="1002", valid_from="2025-06-01"))

    units = ("1001-c", "1001", "1002", "north", "SE")
    listing = [unit for unit in units if report_of(metrics, unit).moves]

    assert listing == ["1001-c", "1001", "1002"]


@pytest.mark.parametrize(("members", "branches"), [(0, 1), (5, 2)])
def test_commitments_are_counted_for_started_branches_at_year_end(
    metrics: Metrics, members: int, branches: int
) -> None:
    count(metrics, ("1001-a", "members", MARCH, 1), ("1002", "members", MARCH, members))
    deliver(metrics, fulfilled("1001", ONCE, MARCH), fulfilled("1002", ONCE, TODAY))
    count(metrics, ("1001", "conversations.door", MARCH, 1))
    (commitment,) = (
        listed_commitment
        for listed_commitment in report_of(metrics, "north").commitments
        if listed_commitment.key == ONCE
    )
    (local,) = (level for level in commitment.levels if level.level == "branch")
    assert local.fulfilled == 1
    assert local.units == branches


def test_panel_shows_years_last_wave_without_small_groups(metrics: Metrics) -> None:
    count(metrics, ("1001", "conversations.door", MARCH, 1))
    with metrics.database.transaction() as session:
        for day, good in ((MARCH, 10), (OCTOBER, 30), (TODAY, 40)):
            wave = {"goal": "voice_matters", "wave_id": uuid4(), "closed_on": day}
            session.add(PanelCount(unit="SE", answers=40, good=good, shown=True, **wave))
            session.add(PanelCount(unit="north", answers=4, good=3, shown=False, **wave))
    party, small = (goals_of(report_of(metrics, unit))["voice_matters"] for unit in ("SE", "north"))
    assert party.wave is not None
    assert party.value == 0.75
    assert party.baseline == 0.25
    assert party.wave.closed_on == OCTOBER
    assert small.wave is not None
    assert small.value is None
    assert small.split == {}
    assert small.wave.answers is None


def test_first_year_ignores_an_imported_register(metrics: Metrics) -> None:
    def first() -> int:
        with metrics.database.read_only() as session:
            return first_year(session)

    long_ago = date(2003, 3, 10)
    count(metrics, ("1001", "members", long_ago, 9), ("1001", "recruited.import", long_ago, 9))
    assert first() == clock.today().year
    count(metrics, ("1001", "own.leaflets", date(2023, 3, 10), 1))
    assert first() == 2023
    count(metrics, ("1001", "conversations.door", date(2022, 3, 10), 1))
    assert first() == 2022
    with metrics.database.transaction() as session:
        set_target(session, GOALS["conversations"], 2021, "SE", 5, local=False, author="test")
    assert first() == 2021
