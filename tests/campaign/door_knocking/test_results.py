"""Tests for the results of a day at the doors."""

from datetime import date
from uuid import uuid4

import pytest

from infra.database import Database
from infra.domain.organisation import units
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.campaign.areas.summaries import get_area_summary
from services.campaign.door_knocking.device_void import void_day
from services.campaign.door_knocking.results import DoorResultsResponse, door_results
from services.campaign.door_knocking.schemas import DeviceVoidRequest, TallyRequest
from services.campaign.door_knocking.tallies import log_tally
from tests.campaign.factories.conversations import make_conversation
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    START,
    log_batch,
    make_assigned_area,
    visit_request,
)

ON = START.date()

pytestmark = [pytest.mark.frozen(now=START + 10 * HOUR), pytest.mark.slow]


def results(database: Database, day: date | None = ON, unit: str = "1280") -> DoorResultsResponse:
    with database.read_only() as session:
        return door_results(session, load_tree(session), unit, day)


def play_canvass(database: Database) -> DeviceVoidRequest:
    """Report door by door, as a tally and without an area. Return what voids the first phone."""
    visited = make_assigned_area(database, assignee="a")
    log_batch(
        database,
        visit_request(visited, "1", "conversation", topics=["skola"]),
        visit_request(visited, "2", "no_answer"),
        # After midnight in Stockholm, but not in UTC.
        visit_request(visited, "3", "declined", hours=7.5),
    )
    tallied = make_assigned_area(database, 20, assignee="b", mode="tally")
    tally = TallyRequest(id=uuid4(), on=ON, no_answer=4, declined=3, return_later=2, conversation=1)
    with database.transaction() as session:
        log_tally(session, load_tree(session), get_area_summary(session, tallied), tally)
        make_conversation(session, held_on=ON, logged_by=None, count=5, topics=["vård"])
        make_conversation(session, held_on=ON, arena="phone", logged_by=None)
    return DeviceVoidRequest(unit="1280", logged_by="a", on=ON)


def test_day_sums_visits_tallies_and_reports_without_an_area(database: Database) -> None:
    play_canvass(database)

    day = results(database)

    assert day.doors == 12
    assert day.no_answer == 5
    assert day.declined == 3
    assert day.return_later == 2
    assert day.conversations == 7
    rows = [(r.logged_by, r.doors, r.conversations, len(r.areas)) for r in day.reporters]
    assert rows == [(None, 0, 5, 0), ("a", 2, 1, 1), ("b", 10, 1, 1)]
    assert results(database, ON + DAY).declined == 1
    assert results(database, unit="1281").reporters == []


def test_results_are_the_same_on_postgresql(postgresql: Database) -> None:
    play_canvass(postgresql)

    day = results(postgresql, None)

    assert day.on == ON
    assert day.doors == 12
    assert day.conversations == 7


def test_topics_appear_and_leave_only_at_midnight(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    def topics_on(days_later: int) -> list[tuple[str, int]]:
        monkeypatch.setattr(clock, "now", lambda: START + 10 * HOUR + days_later * DAY)
        return [
            (topic_count.topic, topic_count.conversations)
            for topic_count in results(database).topics
        ]

    request = play_canvass(database)
    assert topics_on(0) == []
    assert topics_on(1) == [("vård", 5), ("skola", 1)]

    with database.transaction() as session:
        void_day(session, units.load_tree(session), request)

    assert [reporter.logged_by for reporter in results(database).reporters] == [None, "b"]
    assert topics_on(1) == [("vård", 5), ("skola", 1)]
    assert topics_on(2) == [("vård", 5)]


def test_latest_day_is_the_default_and_names_its_neighbours(database: Database) -> None:
    assert results(database, None).on == clock.today()
    make_assigned_area(database)
    with database.transaction() as session:
        make_conversation(session, held_on=ON - 5 * DAY)
        make_conversation(session, held_on=ON - 2 * DAY, arena="phone", logged_by=None)

    latest = results(database, None)
    first = results(database, ON - 5 * DAY)

    assert latest.earlier == ON - 5 * DAY
    assert latest.on == ON
    assert latest.later is None
    assert first.earlier is None
    assert first.later == ON


def test_default_day_is_today_once_today_has_a_conversation(database: Database) -> None:
    with database.transaction() as session:
        make_conversation(session, held_on=clock.today() - DAY)
        make_conversation(session, held_on=clock.today())

    assert results(database, None).on == clock.today()
