"""Tests that goals follow from the programme's list, and the counters do not."""

from datetime import date
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest

from infra.core.errors import Invalid
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.counters import Kind, available_counts
from infra.programme.current import PROGRAMME
from services.metrics.counting.panel_answers import PanelCount
from services.metrics.goals import statuses
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.queries import list_changes, list_targets
from services.metrics.goals.targets.schemas import ChangesQuery
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.reports.annual_report import build_annual_report
from services.metrics.trends.series import goal_series
from tests.metrics.factories import (
    TODAY,
    added_goals,
    deliver,
    increment,
    new_goal,
    role_started,
    scoreboard,
    start_units,
)
from tests.metrics.feeds import Metrics

LAST_YEAR = date(2025, 3, 1)


def count(metrics: Metrics, amounts: dict[str, int], day: date = LAST_YEAR) -> None:
    with metrics.database.transaction() as session:
        for measure, amount in amounts.items():
            increment(session, "1001", measure, day, amount)


def test_goal_breakdown_includes_only_its_own_measures() -> None:
    goal = new_goal("activities.study_circle")
    measures = {"activities.social": 12, "activities.study_circle": 3}
    assert goal.value(measures) == 3
    assert goal.split(measures) == {"study_circle": 3}


def test_deaths_are_listed_but_not_counted_as_departures() -> None:
    goal = GOALS["members_left"]
    measures = {"left.unpaid": 2, "left.death": 1}
    assert goal.value(measures) == 2
    assert goal.split(measures) == {"death": 1, "unpaid": 2}


@pytest.mark.parametrize(
    ("today", "share"),
    [(date(2025, 12, 29), 1), (date(2026, 1, 5), 1), (date(2026, 1, 6), 0.25)],
)
def test_uncalled_newcomer_counts_only_after_their_week(
    metrics: Metrics, monkeypatch: pytest.MonkeyPatch, today: date, share: float
) -> None:
    monkeypatch.setattr(clock, "today", lambda: today)
    start_units(metrics)
    joined = date(2025, 12, 29)
    goal = GOALS["members_welcomed"]
    count(metrics, {"welcome_call.due": 4, "welcome_call.met": 1}, joined)

    with metrics.database.read_only() as session:
        tree = load_tree(session)
        (month,) = goal_series(session, tree, goal, "SE", (joined, joined, "month"), today).points
        (result,) = GoalReader(session, tree, Period(2025, today)).goals(["SE"], goal)["SE"]
    assert scoreboard(metrics, "1001", 2025, today)[goal.key].value == share
    assert month.value == share
    assert result.value == share
    assert scoreboard(metrics, "1001", 2026, today)[goal.key].split == {}


def test_completed_courses_are_compared_with_the_year_before(metrics: Metrics) -> None:
    start_units(metrics)
    count(metrics, {"courses.academy": 2})
    count(metrics, {"courses.academy": 1, "courses.member_education": 2}, TODAY)

    result = scoreboard(metrics, "north")["courses_completed"]
    with metrics.database.read_only() as session:
        goal = GOALS[result.key]
        span = (LAST_YEAR, TODAY, "month")
        points = goal_series(session, load_tree(session), goal, "north", span, TODAY).points
    assert result.value == 3
    assert result.target == 3
    assert result.status == "met"
    assert points[0].total == 2
    assert points[-1].total == 3


@pytest.mark.parametrize(
    ("unit", "keys"),
    [
        (
            "1001",
            {"welcome_officers", "programme_officers", "union_leaders", "conference_attendance"},
        ),
        ("north", set()),
    ],
)
def test_only_a_single_officer_or_attendance_is_yes_or_no(
    metrics: Metrics, unit: str, keys: set[str]
) -> None:
    assert {key for key, goal in scoreboard(metrics, unit).items() if goal.yes_or_no} == keys


def test_added_goals_show_history_from_existing_counters(metrics: Metrics) -> None:
    start_units(metrics)
    count(metrics, {"conversations.workplace": 5, "conversations.door": 7, "recruited.digital": 2})
    count(metrics, {"activities.annual_meeting": 1, "courses.academy": 3, "guests.social": 4})
    for unit in ("1001", "1001-c"):
        deliver(metrics, role_started(uuid4(), unit, "union_committee", LAST_YEAR))
    expected = {
        "conversations.workplace": 5,
        "recruited.digital": 2,
        "activities.annual_meeting": 1,
        "courses.academy": 3,
        "guests": 4,
    }
    clubs = new_goal("roles.union_committee", "clubs", levels=["club"])
    with added_goals(clubs, new_goal("conversations", "twin"), *map(new_goal, expected)):
        goals = scoreboard(metrics, "north", 2025)
    assert {key: goals[key].value for key in expected} == expected
    assert goals["clubs"].value == 1
    assert goals["clubs"].target == 1
    assert goals["twin"].value == goals["conversations"].value == 12


@pytest.mark.slow
def test_every_counter_has_scoreboard_series_and_report(metrics: Metrics) -> None:
    count(metrics, {"members": 3}, TODAY)
    goals = [
        new_goal(
            count_name, main=True, levels=["branch"] if count_name.startswith("roles.") else []
        )
        for count_name in available_counts(PROGRAMME)
    ]
    with added_goals(*goals), metrics.database.read_only() as session:
        tree = load_tree(session)
        report = build_annual_report(session, tree, "SE", Period(2026, TODAY))
        for goal in goals:
            if goal.kind is not Kind.PANEL:
                goal_series(session, tree, goal, "SE", (TODAY, TODAY, "day"), TODAY)
    assert {goal.key for goal in report.goals} >= set(available_counts(PROGRAMME))
    assert "left" not in report.key_figures


def test_goal_is_on_board_only_in_its_years(metrics: Metrics) -> None:
    goal = new_goal("conversations.phone", "calls", target=9, first_year=2026, last_year=2027)
    count(metrics, {"conversations.phone": 5})
    with added_goals(goal):
        years = [year for year in range(2025, 2029) if "calls" in scoreboard(metrics, "SE", year)]
    assert years == [2026, 2027]
    with metrics.database.read_only() as session:
        span = (LAST_YEAR, LAST_YEAR, "day")
        (point,) = goal_series(session, load_tree(session), goal, "SE", span, TODAY).points
    assert point.value == 5
    assert point.expected is None
    with pytest.raises(Invalid):
        goal.check_followed("party", 2028)


@pytest.mark.parametrize(
    ("counts", "decisions", "unit", "target"),
    [
        ("members", {"must_grow": True}, "north", 8),
        ("left", {"target": 40.0, "baseline": 100}, "SE", 40),
        ("left", {"baseline": 100}, "SE", 80),
        ("obligations.welcome_call", {"target": 0.9}, "1001", 0.9),
        ("panel.voice_matters", {}, "SE", 0.25),
        ("roles.treasurer", {"levels": ["district", "branch"]}, "north", 2),
    ],
)
def test_default_target_is_absent_in_year_without_target(
    metrics: Metrics, counts: str, decisions: dict[str, Any], unit: str, target: float
) -> None:
    count(metrics, {"members": 7}, date(2020, 1, 1))
    with metrics.database.transaction() as session:
        for day in (LAST_YEAR, date(2025, 9, 1)):
            wave = {"goal": "voice_matters", "wave_id": uuid4(), "closed_on": day}
            session.add(PanelCount(unit="SE", answers=40, good=10, shown=True, **wave))
    with added_goals(new_goal(counts, "new", years_without_target=[2025], **decisions)):
        without, usual = (scoreboard(metrics, unit, year)["new"] for year in (2025, 2026))
    assert without.target is None
    assert without.status == "no_target"
    assert usual.target == target


def test_removed_goal_leaves_no_targets_changes_or_statuses(metrics: Metrics) -> None:
    count(metrics, {"members": 3})
    with metrics.database.transaction() as session:
        tree = load_tree(session)
        for key in ("members_total", "conversations"):
            set_target(session, GOALS[key], 2026, "north", 5, local=False, author="anna")
        statuses.publish_changes(session, statuses.find_changes(session, tree, ["north"], TODAY))
    kept = {"conversations": GOALS["conversations"]}
    with patch.dict(GOALS, kept, clear=True), metrics.database.read_only() as session:
        reader = GoalReader(session, tree, Period(2026, TODAY))
        changes = list_changes(reader, ChangesQuery(unit="north")).items
        assert [change.goal for change in changes] == ["conversations"]
        assert [target.key for target in list_targets(reader, "north")] == ["conversations"]
        assert statuses.find_changes(session, tree, ["north"], TODAY) == []
        counts = reader.member_counts("north", None).children
    assert [(child.unit, child.members) for child in counts] == [("1001", 3), ("1002", 0)]
