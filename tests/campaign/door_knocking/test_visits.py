"""Tests for logging visits. Each door counts once per round."""

from dataclasses import replace
from datetime import timedelta
from uuid import uuid4

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from sqlalchemy import func, select

from infra.database import Database
from infra.localisation import clock
from services.campaign.areas.models import Visit
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.models import Conversation
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    START,
    door_states,
    log_batch,
    make_area_with_doors,
    make_assigned_area,
    make_past_assignment,
    next_doors,
    published_conversations,
    published_visit_counts,
    round_totals,
    visit_request,
)
from tests.support.example_counts import examples


def test_logged_visits_are_reflected_in_doors_and_daily_counts(
    any_database: Database,
) -> None:
    area_id = make_assigned_area(any_database)
    other = make_assigned_area(any_database)
    sent = [
        visit_request(area_id, "a", "no_answer"),
        visit_request(area_id, "b", "return_later"),
        # This visit is after midnight in Stockholm.
        visit_request(area_id, "b", "conversation", 8),
        visit_request(other, "a", "declined"),
    ]

    assert log_batch(any_database, *sent) == [True] * 4

    assert door_states(any_database, area_id) == {
        "a": (1, 1, "no_answer"),
        "b": (2, 1, "conversation"),
    }
    assert published_visit_counts(any_database, area_id) == [
        ("2026-03-02", 1, 0, 1, 0),
        ("2026-03-03", 0, 0, 0, 1),
    ]
    assert published_visit_counts(any_database, other) == [("2026-03-02", 0, 1, 0, 0)]
    assert round_totals(any_database, area_id) == [(1, 2, 1, 1)]
    assert round_totals(any_database, other) == [(1, 1, 1, 0)]


def test_replayed_visits_are_stored_once(any_database: Database) -> None:
    area_id = make_assigned_area(any_database)
    first = visit_request(area_id, "a", "return_later")
    then = visit_request(area_id, "a", "conversation", 2)

    assert log_batch(any_database, then) == [True]
    assert log_batch(any_database, first, then, first) == [True, False, False]
    assert log_batch(any_database, then, first) == [False, False]
    assert log_batch(any_database, replace(first, outcome="declined")) == [set()]

    assert door_states(any_database, area_id) == {"a": (1, 1, "conversation")}
    assert published_visit_counts(any_database, area_id) == [
        ("2026-03-02", 0, 0, 0, 1),
        ("2026-03-02", 0, 0, 1, 0),
    ]
    assert round_totals(any_database, area_id) == [(1, 1, 1, 1)]


def test_revisited_door_counts_once(any_database: Database) -> None:
    area_id = make_assigned_area(any_database)
    sent = [
        visit_request(area_id, "a", "no_answer"),
        visit_request(area_id, "a", "no_answer", 2),
        visit_request(area_id, "a", "conversation", 3),
    ]

    assert log_batch(any_database, *sent[:1]) == [True]
    assert log_batch(any_database, *sent) == [False, True, True]
    assert round_totals(any_database, area_id) == [(1, 1, 1, 1)]
    assert next_doors(any_database, area_id) == []


def test_door_can_have_only_one_conversation_per_round(database: Database) -> None:
    area_id = make_assigned_area(database)
    two = [visit_request(area_id, "a", "conversation", hour) for hour in (2, 1)]

    assert log_batch(database, *two) == [True, {"door"}]
    assert log_batch(database, two[1], visit_request(area_id, "a", "declined", 3)) == [
        {"door"},
        True,
    ]
    assert round_totals(database, area_id) == [(1, 1, 1, 1)]
    assert len(published_conversations(database)) == 1


def test_conversation_is_final_outcome_regardless_of_visit_timestamps(
    database: Database,
) -> None:
    area_id = make_assigned_area(database)

    assert log_batch(database, visit_request(area_id, "a", "return_later", 2)) == [True]
    assert log_batch(database, visit_request(area_id, "a", "conversation", 1.9)) == [True]

    assert door_states(database, area_id) == {"a": (1, 1, "conversation")}
    assert next_doors(database, area_id) == []


def test_late_visit_counts_towards_its_original_round(
    any_database: Database,
) -> None:
    with any_database.transaction() as session:
        area_id = make_area_with_doors(session, current=2)
        make_past_assignment(session, area_id)
        make_past_assignment(session, area_id, START + DAY, round=2)

    assert log_batch(any_database, visit_request(area_id, "a", "declined", 25)) == [True]
    assert log_batch(any_database, visit_request(area_id, "a", "no_answer", 1)) == [True]
    assert log_batch(any_database, visit_request(area_id, "a", "conversation", 2)) == [True]

    assert door_states(any_database, area_id) == {"a": (1, 2, "declined")}
    assert round_totals(any_database, area_id) == [(1, 1, 1, 1), (2, 1, 1, 0)]


def test_visit_with_conversation_creates_one_report(database: Database) -> None:
    area_id = make_assigned_area(database)
    sent = visit_request(area_id, "a", "conversation", 8)
    log_batch(database, sent)
    log_batch(database, sent)

    with database.transaction() as session:
        (result,) = session.scalars(select(Conversation))
        assert result.unit == "1280"
        assert result.arena == "door"
        assert result.count == 1
        assert str(result.held_on) == "2026-03-03"
        assert result.logged_by == "7"
        void_conversation(session, result.id, "mistake")
    assert [data["conversation_id"] for data in published_conversations(database)] == [
        str(result.id)
    ]
    assert log_batch(database, sent) == [False]
    assert round_totals(database, area_id) == [(1, 1, 1, 0)]


def test_visit_cannot_add_door_to_full_area(any_database: Database) -> None:
    area_id = make_assigned_area(any_database, 2)
    sent = [visit_request(area_id, name, "no_answer") for name in "abc"]

    assert log_batch(any_database, *sent) == [True, True, {"area_id"}]
    assert log_batch(any_database, visit_request(area_id, "d", "no_answer")) == [{"area_id"}]
    assert list(door_states(any_database, area_id)) == ["a", "b"]


def test_visit_time_must_fall_within_an_assignment(database: Database) -> None:
    with database.transaction() as session:
        area_id = make_area_with_doors(session, 10)
        other = make_area_with_doors(session)
        mine = make_past_assignment(session, area_id)
        released = make_past_assignment(
            session, area_id, START + DAY, ended_at=START + DAY + 2 * HOUR
        )
        counted = make_past_assignment(session, area_id, START + 2 * DAY, mode="tally")
        theirs = make_past_assignment(session, other)

    def sent(hours: float, assignment_id: object = None) -> object:
        made = visit_request(area_id, str(uuid4()), "no_answer", hours, assignment_id=assignment_id)
        return log_batch(database, made)[0]

    assert sent(0) is True
    assert sent(23.9, mine) is True
    assert sent(25, released) is True
    # A phone's clock may be off by up to ten minutes in either direction.
    assert sent(-0.1) is True
    assert sent(26.1) is True
    assert sent(24.1, mine) is True
    assert sent(24.9, released) is True
    assert sent(-0.2) == {"visited_at"}
    assert sent(26.2) == {"visited_at"}
    assert sent(24.2, mine) == {"visited_at"}
    assert sent(1, released) == {"visited_at"}
    assert sent(1, theirs) == {"assignment_id"}
    assert sent(1, uuid4()) == {"assignment_id"}
    assert sent(49) == {"visited_at"}
    assert sent(49, counted) == {"assignment_id"}


def test_visit_with_invalid_time_or_area_is_rejected(database: Database) -> None:
    with database.transaction() as session:
        closed = make_area_with_doors(session, unit="0181")
        make_past_assignment(session, closed)
    area_id = make_assigned_area(database, until=clock.now() + DAY, ended_at=None)
    ahead = clock.now() + timedelta(minutes=15)

    assert log_batch(
        database,
        visit_request(area_id, "a", "declined", visited_at=ahead),
        visit_request(closed, "a", "declined"),
        visit_request(uuid4(), "a", "declined"),
        visit_request(area_id, "a", "declined", visited_at=clock.now() + timedelta(minutes=9)),
    ) == [{"visited_at"}, {"area_id"}, {"area_id"}, True]


def test_visit_is_dated_today_when_phone_clock_runs_ahead(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_assigned_area(database)
    monkeypatch.setattr(clock, "now", lambda: START + 6.9 * HOUR)

    assert log_batch(database, visit_request(area_id, "a", "conversation", 7)) == [True]

    assert published_visit_counts(database, area_id) == [("2026-03-02", 0, 0, 0, 1)]
    assert [data["held_on"] for data in published_conversations(database)] == ["2026-03-02"]


OUTCOMES_AT_THE_END = (None, "no_answer", "declined", "conversation")
STORIES = st.lists(
    st.tuples(st.integers(0, 2), st.sampled_from(OUTCOMES_AT_THE_END)), min_size=1, max_size=5
)


@pytest.mark.property_test
@given(stories=STORIES, data=st.data())
@settings(
    max_examples=examples(25),
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.function_scoped_fixture],
)
def test_door_state_is_independent_of_arrival_order_and_replays(
    database: Database, stories: list[tuple[int, str | None]], data: st.DataObject
) -> None:
    """Each item in `stories` describes the visits to one door.

    An item is (number of `return_later` visits, final outcome or None).
    """
    area_id = make_assigned_area(database, len(stories))
    histories = [["return_later"] * n + ([last] if last else []) for n, last in stories]
    sent = [
        visit_request(area_id, str(door), outcome, 1 + hour)
        for door, story in enumerate(histories)
        for hour, outcome in enumerate(story)
    ]
    again = data.draw(st.lists(st.sampled_from(sent), max_size=5)) if sent else []
    order = data.draw(st.permutations(sent + again))
    cut = data.draw(st.integers(0, len(order)))

    results = [*log_batch(database, *order[:cut]), *log_batch(database, *order[cut:])]

    assert results.count(True) == len(sent)
    assert results.count(False) == len(again)
    last = {str(door): story[-1] for door, story in enumerate(histories) if story}
    assert {name: state[2] for name, state in door_states(database, area_id).items()} == last
    opened = [story for story in histories if story and story != ["no_answer"]]
    spoken = [story for story in histories if "conversation" in story]
    counts = [(1, len(last), len(opened), len(spoken))] if last else []
    assert round_totals(database, area_id) == counts
    with database.read_only() as session:
        stored_count = session.scalar(
            select(func.count()).select_from(Visit).where(Visit.id.in_(v.id for v in sent))
        )
    assert stored_count == len(sent)
