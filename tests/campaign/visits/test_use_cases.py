"""Tests for logging visits. Each household counts once per round."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from sqlalchemy import func, select

from infra import clock
from infra.database import Database
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.void import void_conversation
from services.campaign.visits.models import Visit
from tests.campaign.visits.sample_visits import (
    DAY,
    HOUR,
    START,
    area,
    assign,
    assigned,
    doors,
    logged,
    made,
    made_on_server,
    next_doors,
    published,
    reported,
    rounds,
    visit,
)
from tests.example_counts import examples
from tests.servers import PostgresServer


@pytest.fixture(scope="module")
def server(databases: PostgresServer) -> Iterator[Database]:
    """Yield a PostgreSQL campaign database shared by this module's tests."""
    made = made_on_server(databases, "campaign_visits")
    yield made
    made.close()


@pytest.fixture
def alone(tmp_path: Path) -> Iterator[Database]:
    """Yield a campaign database on SQLite."""
    database = made(tmp_path)
    yield database
    database.close()


@pytest.fixture(params=["alone", "server"])
def database(request: pytest.FixtureRequest) -> Database:
    """Run the test on SQLite and on PostgreSQL, where other tests' areas also exist."""
    result: Database = request.getfixturevalue(request.param)
    return result


def test_visits_update_households_and_publish_daily_counts(
    database: Database,
) -> None:
    area_id, other = assigned(database), assigned(database)
    sent = [
        visit(area_id, "a", "no_answer"),
        visit(area_id, "b", "return_later"),
        # This visit is after midnight in Stockholm.
        visit(area_id, "b", "conversation", 8),
        visit(other, "a", "declined"),
    ]

    assert logged(database, *sent) == [True] * 4

    assert doors(database, area_id) == {"a": (1, 1, "no_answer"), "b": (2, 1, "conversation")}
    assert published(database, area_id) == [
        ("2026-03-02", 1, 0, 1, 0),
        ("2026-03-03", 0, 0, 0, 1),
    ]
    assert published(database, other) == [("2026-03-02", 0, 1, 0, 0)]
    assert rounds(database, area_id) == [(1, 2, 1, 1)]
    assert rounds(database, other) == [(1, 1, 1, 0)]


def test_replayed_visits_are_stored_once(database: Database) -> None:
    area_id = assigned(database)
    first, then = visit(area_id, "a", "return_later"), visit(area_id, "a", "conversation", 2)

    assert logged(database, then) == [True]
    assert logged(database, first, then, first) == [True, False, False]
    assert logged(database, then, first) == [False, False]
    assert logged(database, replace(first, outcome="declined")) == [set()]

    assert doors(database, area_id) == {"a": (1, 1, "conversation")}
    assert published(database, area_id) == [("2026-03-02", 0, 0, 0, 1), ("2026-03-02", 0, 0, 1, 0)]
    assert rounds(database, area_id) == [(1, 1, 1, 1)]


def test_revisited_household_counts_once(database: Database) -> None:
    area_id = assigned(database)
    sent = [
        visit(area_id, "a", "no_answer"),
        visit(area_id, "a", "no_answer", 2),
        visit(area_id, "a", "conversation", 3),
    ]

    assert logged(database, *sent[:1]) == [True]
    assert logged(database, *sent) == [False, True, True]
    assert rounds(database, area_id) == [(1, 1, 1, 1)]
    assert next_doors(database, area_id) == []


def test_second_conversation_at_household_in_round_is_rejected(alone: Database) -> None:
    area_id = assigned(alone)
    two = [visit(area_id, "a", "conversation", hour) for hour in (2, 1)]

    assert logged(alone, *two) == [True, {"household"}]
    assert logged(alone, two[1], visit(area_id, "a", "declined", 3)) == [{"household"}, True]
    assert rounds(alone, area_id) == [(1, 1, 1, 1)]
    assert len(reported(alone)) == 1


def test_conversation_overrides_return_later_despite_slow_clock(alone: Database) -> None:
    area_id = assigned(alone)

    assert logged(alone, visit(area_id, "a", "return_later", 2)) == [True]
    assert logged(alone, visit(area_id, "a", "conversation", 1.9)) == [True]

    assert doors(alone, area_id) == {"a": (1, 1, "conversation")}
    assert next_doors(alone, area_id) == []


def test_late_visit_counts_in_round_of_its_assignment(
    database: Database,
) -> None:
    with database.transaction() as session:
        area_id = area(session, current=2)
        assign(session, area_id)
        assign(session, area_id, START + DAY, round=2)

    assert logged(database, visit(area_id, "a", "declined", 25)) == [True]
    assert logged(database, visit(area_id, "a", "no_answer", 1)) == [True]
    assert logged(database, visit(area_id, "a", "conversation", 2)) == [True]

    assert doors(database, area_id) == {"a": (1, 2, "declined")}
    assert rounds(database, area_id) == [(1, 1, 1, 1), (2, 1, 1, 0)]


def test_visit_creates_one_conversation_report_that_can_be_voided(alone: Database) -> None:
    area_id = assigned(alone)
    sent = visit(area_id, "a", "conversation", 8)
    logged(alone, sent)
    logged(alone, sent)

    with alone.transaction() as session:
        (result,) = session.scalars(select(Conversation))
        assert (result.unit, result.arena, result.count) == ("1280", "door", 1)
        assert (str(result.held_on), result.logged_by) == ("2026-03-03", "volontär 7")
        void_conversation(session, result.id, "mistake")
    assert [data["conversation_id"] for data in reported(alone)] == [str(result.id)]
    assert logged(alone, sent) == [False]
    assert rounds(alone, area_id) == [(1, 1, 1, 0)]


def test_visits_add_new_households_up_to_area_limit(database: Database) -> None:
    area_id = assigned(database, 2)
    sent = [visit(area_id, name, "no_answer") for name in "abc"]

    assert logged(database, *sent) == [True, True, {"area_id"}]
    assert logged(database, visit(area_id, "d", "no_answer")) == [{"area_id"}]
    assert list(doors(database, area_id)) == ["a", "b"]


def test_visit_must_fall_within_an_assignment(alone: Database) -> None:
    with alone.transaction() as session:
        area_id, other = area(session, 10), area(session)
        mine = assign(session, area_id)
        released = assign(session, area_id, START + DAY, ended_at=START + DAY + 2 * HOUR)
        counted = assign(session, area_id, START + 2 * DAY, mode="tally")
        theirs = assign(session, other)

    def sent(hours: float, assignment_id: object = None) -> object:
        made = visit(area_id, str(uuid4()), "no_answer", hours, assignment_id=assignment_id)
        return logged(alone, made)[0]

    assert [sent(0), sent(23.9, mine), sent(25, released)] == [True, True, True]
    # A phone's clock may be off by up to ten minutes in either direction.
    assert [sent(-0.1), sent(26.1), sent(24.1, mine), sent(24.9, released)] == [True] * 4
    assert [sent(-0.2), sent(26.2), sent(24.2, mine), sent(1, released)] == [{"visited_at"}] * 4
    assert [sent(1, theirs), sent(1, uuid4())] == [{"assignment_id"}] * 2
    assert [sent(49), sent(49, counted)] == [{"visited_at"}, {"assignment_id"}]


def test_visit_rejects_future_time_unknown_area_and_closed_unit(alone: Database) -> None:
    with alone.transaction() as session:
        closed = area(session, unit="0181")
        assign(session, closed)
    area_id = assigned(alone, until=clock.now() + DAY, ended_at=None)
    ahead = clock.now() + timedelta(minutes=15)

    assert logged(
        alone,
        visit(area_id, "a", "declined", visited_at=ahead),
        visit(closed, "a", "declined"),
        visit(uuid4(), "a", "declined"),
        visit(area_id, "a", "declined", visited_at=clock.now() + timedelta(minutes=9)),
    ) == [{"visited_at"}, {"area_id"}, {"area_id"}, True]


def test_fast_clock_near_midnight_does_not_date_visit_tomorrow(
    alone: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = assigned(alone)
    monkeypatch.setattr(clock, "now", lambda: START + 6.9 * HOUR)

    assert logged(alone, visit(area_id, "a", "conversation", 7)) == [True]

    assert published(alone, area_id) == [("2026-03-02", 0, 0, 0, 1)]
    assert [data["held_on"] for data in reported(alone)] == ["2026-03-02"]


OUTCOMES_AT_THE_END = (None, "no_answer", "declined", "conversation")
STORIES = st.lists(
    st.tuples(st.integers(0, 2), st.sampled_from(OUTCOMES_AT_THE_END)), min_size=1, max_size=5
)


@pytest.mark.tried
@given(stories=STORIES, data=st.data())
@settings(
    max_examples=examples(25),
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.function_scoped_fixture],
)
def test_household_state_is_independent_of_arrival_order_and_replays(
    alone: Database, stories: list[tuple[int, str | None]], data: st.DataObject
) -> None:
    """Each story is one door: a number of `return_later` visits, then an optional outcome."""
    area_id = assigned(alone, len(stories))
    histories = [["return_later"] * n + ([last] if last else []) for n, last in stories]
    sent = [
        visit(area_id, str(door), outcome, 1 + hour)
        for door, story in enumerate(histories)
        for hour, outcome in enumerate(story)
    ]
    again = data.draw(st.lists(st.sampled_from(sent), max_size=5)) if sent else []
    order = data.draw(st.permutations(sent + again))
    cut = data.draw(st.integers(0, len(order)))

    results = [*logged(alone, *order[:cut]), *logged(alone, *order[cut:])]

    assert results.count(True) == len(sent)
    assert results.count(False) == len(again)
    last = {str(door): story[-1] for door, story in enumerate(histories) if story}
    assert {name: state[2] for name, state in doors(alone, area_id).items()} == last
    opened = [story for story in histories if story and story != ["no_answer"]]
    spoken = [story for story in histories if "conversation" in story]
    counts = [(1, len(last), len(opened), len(spoken))] if last else []
    assert rounds(alone, area_id) == counts
    with alone.read_only() as session:
        stored_count = session.scalar(
            select(func.count()).select_from(Visit).where(Visit.id.in_(v.id for v in sent))
        )
    assert stored_count == len(sent)
