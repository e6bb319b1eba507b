"""Tests reading the goal board as of a past date."""

from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation import units
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from infra.localisation import clock
from services.metrics.counting.counters import Increment, add_increments
from services.metrics.counting.unit_history import load_history
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.use_cases import set_target
from tests.metrics.client import Client
from tests.metrics.counting.histories import (
    DAYS,
    UNITS,
    apply_unit_events,
    histories,
    model_path,
    unit_event,
)
from tests.support.databases import new_database
from tests.support.example_counts import max_examples

CONVERSATIONS = GOALS["conversations"]
SPLIT = "conversations.door"


def fill(session: Session, increments: list[Increment], places: list[Event[UnitData]]) -> None:
    """Store the unit events and increments in an empty database."""
    apply_unit_events(session, places)
    add_increments(session, load_history(session), increments)


def recount(
    increments: list[Increment], history: list[Event[UnitData]], unit: str, day: date
) -> tuple[int, int]:
    """Return the expected year-to-date conversations and the member count on `day`."""
    conversations = 0
    members = 0
    for at, measure, on, amount in increments:
        if measure == SPLIT and date(day.year, 1, 1) <= on <= day:
            conversations += amount * (unit in model_path(history, at, on))
        if measure == "members" and on <= day:
            members += amount * (unit in model_path(history, at, day))
    return conversations, members


@pytest.mark.slow
@max_examples(40)
@given(histories(), st.dates(DAYS[0], DAYS[-1] + timedelta(days=3)))
def test_goal_board_is_correct_for_any_past_date(
    history: tuple[list[Any], list[Any]], day: date
) -> None:
    increments, arrivals = history
    places = [arrival for arrival in arrivals if isinstance(arrival, Event)]
    with TemporaryDirectory() as folder:
        database = new_database(f"sqlite:///{Path(folder)}/metrics.db", "metrics")
        with database.transaction() as session:
            fill(session, increments, places)
        with database.read_only() as session:
            period = Period(day.year, day, cut_off_at_day=True)
            reader = GoalReader(session, units.load_tree(session), period)
            for unit in UNITS:
                result = {goal.key: goal.value for goal in reader.scoreboard(unit).goals}
                conversations, members = recount(increments, places, unit, day)
                assert result["conversations"] == conversations
                assert result["members_total"] == members
                below = reader.breakdown(CONVERSATIONS, unit)
                for child in below.children:
                    assert child.value == recount(increments, places, child.unit, day)[0]
        database.close()


@pytest.fixture
def filled_session(database: Database) -> Iterator[Session]:
    """A database session with one branch's conversations from February, May and October 2025."""
    with database.transaction() as session:
        days = ((date(2025, 2, 1), 100), (date(2025, 5, 1), 20), (date(2025, 10, 1), 300))
        increments = [Increment("1001", SPLIT, day, amount) for day, amount in days]
        fill(session, increments, [unit_event("1001", 1, None, DAYS[0])])
        set_target(session, CONVERSATIONS, 2025, "1001", 365, local=False, author="a")
        yield session


def test_status_and_expected_value_depend_on_as_of_date(filled_session: Session) -> None:
    tree = units.load_tree(filled_session)
    member = Increment("1001", "members", date(2020, 1, 1), 1)
    add_increments(filled_session, load_history(filled_session), [member])

    def check_goal(day: date, *, value: int, expected: int, status: str) -> None:
        scoreboard = GoalReader(
            filled_session, tree, Period(2025, day, cut_off_at_day=True)
        ).scoreboard("1001")
        goal = next(result for result in scoreboard.goals if result.key == "conversations")
        assert goal.split.get("door", 0) == goal.value
        assert scoreboard.as_of == day
        assert goal.value == value
        assert goal.expected == expected
        assert goal.status == status

    check_goal(date(2025, 1, 31), value=0, expected=31, status="behind")
    check_goal(date(2025, 4, 10), value=100, expected=100, status="on_pace")
    check_goal(date(2025, 5, 1), value=120, expected=121, status="behind")
    check_goal(date(2025, 12, 31), value=420, expected=365, status="met")


def test_day_counter_query_uses_index(filled_session: Session) -> None:
    condition = "unit IN ('a', 'b') AND measure IN ('c', 'd') AND day > '2025-01-01'"
    plan = filled_session.execute(
        text(f"EXPLAIN QUERY PLAN SELECT * FROM day_counter WHERE {condition}")
    )
    assert "unit=? AND measure=? AND day>?" in str(plan.all())


@pytest.mark.parametrize("path", ["/goals", "/goals/members_total", "/goals/conversations"])
def test_default_year_is_taken_from_requested_date(client: Client, path: str) -> None:
    result = client.get(f"{path}?as_of=2021-03-04").json()
    assert result["year"] == 2021
    assert result["as_of"] == "2021-03-04"


def test_breakdown_accepts_as_of_date(client: Client) -> None:
    path = "/goals/members_total/breakdown?as_of=2021-03-04"
    result = client.get(path).json()
    assert result["year"] == 2021
    assert len(result["children"]) == 26


def test_as_of_date_can_be_today(client: Client) -> None:
    path = f"/goals?as_of={clock.today().isoformat()}"
    assert client.get(path).status_code == 200


@pytest.mark.parametrize(
    "path", ["/goals", "/goals/members_total", "/goals/conversations/breakdown"]
)
@pytest.mark.parametrize(
    "asked",
    [
        "as_of=2999-01-01",
        "as_of=1999-12-31",
        "as_of=2025-02-29",
        "as_of=yesterday",
        "as_of=2025-1-1",
        "as_of=",
        "as_of=2025-12-31&year=2026",
        "as_of=2025-12-31&year=2024",
    ],
)
def test_invalid_as_of_date_returns_422(client: Client, path: str, asked: str) -> None:
    response = client.get(f"{path}?{asked}")
    assert response.status_code == 422
    assert list(response.json()["errors"]) == ["as_of"]
