"""Tests goal time series by day, week and month, including year boundaries."""

from datetime import date, timedelta

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.formats.csv import lines
from infra.programme.tree import Node, Tree
from services.metrics.goals.programme import GOALS
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.trends.schemas import PointResponse
from services.metrics.trends.series import MAX_POINTS, cut_into_steps, goal_series, series_table
from tests.metrics.factories import increment

TODAY = date(2026, 2, 3)
TREE = Tree(
    [
        Node("SE", "Partiet", "party", None, None, True, date(2000, 1, 1)),
        Node("1280", "Malmö", "branch", "SE", None, True, date(2000, 1, 1)),
    ]
)


def count(session: Session, *increments: tuple[str, str, int], unit: str = "1280") -> None:
    """Add (measure, day, amount) increments to the unit's counters."""
    for measure, day, amount in increments:
        increment(session, unit, measure, date.fromisoformat(day), amount)


def points(
    session: Session, key: str, first: str, last: str, step: str = "day", unit: str = "1280"
) -> list[PointResponse]:
    """Return the points of a goal's time series."""
    span = (date.fromisoformat(first), date.fromisoformat(last), step)
    return goal_series(session, TREE, GOALS[key], unit, span, TODAY).points


def test_conversation_series_has_running_total_that_resets_yearly(session: Session) -> None:
    count(
        session,
        ("conversations.door", "2025-12-01", 40),
        ("conversations.door", "2025-12-31", 2),
        ("conversations.phone", "2025-12-31", 3),
        ("conversations.door", "2026-01-02", 7),
        ("recruited.digital", "2026-01-02", 99),
    )
    series = points(session, "conversations", "2025-12-30", "2026-01-02")
    assert [(p.label, p.value, p.total) for p in series] == [
        ("2025-12-30", 0, 40),
        ("2025-12-31", 5, 45),
        ("2026-01-01", 0, 0),
        ("2026-01-02", 7, 7),
    ]


def test_membership_series_includes_members_from_earlier_years(session: Session) -> None:
    count(
        session,
        ("members", "2019-05-05", 10),
        ("members", "2026-02-02", -1),
        ("members", "2026-02-05", 3),
    )
    series = points(session, "members_total", "2026-02-01", "2026-02-06")
    assert [p.value for p in series] == [10, 9, 9, None, None, None]
    week = points(session, "members_total", "2026-02-02", "2026-02-08", "week")
    assert [p.value for p in week] == [9]


def test_percentage_series_includes_numerator_and_denominator(session: Session) -> None:
    count(
        session,
        ("member_education.due", "2026-01-05", 3),
        ("member_education.met", "2026-01-05", 2),
    )
    series = points(session, "member_education_offered", "2026-01-01", "2026-02-28", "month")
    assert [(p.label, p.due, p.met_count, p.value) for p in series] == [
        ("2026-01", 3, 2, 0.666667),
        ("2026-02", 0, 0, None),
    ]
    assert [p.expected for p in series] == [1, 1]


def test_weekly_steps_are_iso_weeks_within_requested_range() -> None:
    steps = cut_into_steps(date(2026, 12, 30), date(2027, 1, 5), "week")
    assert [(s.label, s.first.isoformat(), s.last.isoformat()) for s in steps] == [
        ("2026-W53", "2026-12-30", "2027-01-03"),
        ("2027-W01", "2027-01-04", "2027-01-05"),
    ]


def test_month_steps_handle_leap_years() -> None:
    steps = cut_into_steps(date(2024, 2, 10), date(2024, 3, 1), "month")
    assert [(s.label, s.first.day, s.last.day) for s in steps] == [
        ("2024-02", 10, 29),
        ("2024-03", 1, 1),
    ]


def test_series_includes_expected_value_for_future_steps(session: Session) -> None:
    set_target(session, GOALS["members_recruited"], 2026, "1280", 365, local=False, author="a")
    series = points(session, "members_recruited", "2025-12-31", "2026-12-31", "month")
    assert [p.expected for p in series[:3]] == [None, 31, 59]
    assert series[-1].expected == 365
    assert series[-1].value is None


def test_series_is_limited_to_max_points(session: Session) -> None:
    first = date(2015, 1, 1)
    last = first + timedelta(days=MAX_POINTS - 1)
    assert len(points(session, "conversations", str(first), str(last))) == MAX_POINTS
    with pytest.raises(Invalid) as refused:
        cut_into_steps(first, last + timedelta(days=1), "day")
    assert str(MAX_POINTS) in str(refused.value.errors)


def test_range_ending_before_its_start_is_refused() -> None:
    with pytest.raises(Invalid) as refused:
        cut_into_steps(date(2026, 1, 2), date(2026, 1, 1), "day")
    assert list(refused.value.errors or {}) == ["from"]


def test_series_can_end_on_last_supported_day() -> None:
    assert [s.label for s in cut_into_steps(date(2100, 12, 31), date(2100, 12, 31), "month")] == [
        "2100-12"
    ]


def test_series_csv_has_one_line_per_point(session: Session) -> None:
    count(session, ("conversations.door", "2026-01-02", 7))
    span = (date(2026, 1, 1), date(2026, 1, 2), "day")
    series = goal_series(session, TREE, GOALS["conversations"], "1280", span, TODAY)
    assert lines(series_table(series)).decode().split("\r\n") == [
        "label,from,to,value,total,due,met_count,expected",
        "2026-01-01,2026-01-01,2026-01-01,0,0,,,",
        "2026-01-02,2026-01-02,2026-01-02,7,7,,,",
        "",
    ]
