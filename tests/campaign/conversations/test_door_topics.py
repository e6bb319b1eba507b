"""Tests that topics are counted by area and day and cannot be traced to a door."""

from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from math import inf
from uuid import UUID, uuid4

import pytest
from sqlalchemy import inspect, select, text

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.campaign.areas.models import Visit
from services.campaign.conversations.corrections import correct_conversation
from services.campaign.conversations.models import Conversation, TopicCount
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.topic_counts import TopicMonthsQuery, list_topic_months
from services.campaign.door_knocking import device_void, void
from services.campaign.door_knocking.phone_reports import PhoneQueue, PhoneReport
from services.campaign.door_knocking.schemas import DeviceVoidRequest, VisitRequest
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    START,
    log_batch,
    make_assigned_area,
    submit_tally,
    tally_request,
    visit_request,
)

EVENING = START + 2 * HOUR
MIDNIGHT = datetime(2026, 3, 2, 23, tzinfo=UTC)
"""The first midnight after `EVENING`, in Stockholm time."""

SECOND = timedelta(seconds=1)
SetClock = Callable[[datetime], None]

pytestmark = [pytest.mark.frozen(now=EVENING), pytest.mark.slow]


@pytest.fixture
def at(monkeypatch: pytest.MonkeyPatch) -> SetClock:
    return lambda instant: monkeypatch.setattr(clock, "now", lambda: instant)


def talk(database: Database, area_id: UUID, door: str, *topics: str) -> VisitRequest:
    request = visit_request(area_id, door, "conversation", topics=list(topics))
    assert log_batch(database, request) == [True]
    return request


def counts(database: Database) -> dict[str, int]:
    march = date(2026, 3, 1)
    query = TopicMonthsQuery(unit="SE", first_day=march, last_day=march, limit=100, cursor=None)
    with database.read_only() as session:
        rows = list_topic_months(session, units.load_tree(session), query).items
    return {row.topic: row.conversations for row in rows}


def test_topic_counts_appear_at_midnight_in_stockholm(any_database: Database, at: SetClock) -> None:
    area_id = make_assigned_area(any_database)
    talk(any_database, area_id, "a", "skola", "vård")
    talk(any_database, area_id, "b", "skola")
    submit_tally(
        any_database,
        make_assigned_area(any_database, mode="tally"),
        tally_request(conversation=3, topics=["vård"]),
    )

    at(MIDNIGHT - SECOND)
    assert counts(any_database) == {}
    at(MIDNIGHT)
    assert counts(any_database) == {"skola": 2, "vård": 4}


def test_late_report_is_counted_the_day_after_arrival(any_database: Database, at: SetClock) -> None:
    area_id = make_assigned_area(any_database)
    talk(any_database, area_id, "a", "skola")
    at(EVENING + 3 * DAY)

    talk(any_database, area_id, "b", "skola", "vård")

    assert counts(any_database) == {"skola": 1}
    at(MIDNIGHT + 3 * DAY)
    assert counts(any_database) == {"skola": 2, "vård": 1}


def test_stored_topics_cannot_be_traced_to_a_door(any_database: Database) -> None:
    area_id = make_assigned_area(any_database)
    talk(any_database, area_id, "a", "skola")
    talk(any_database, area_id, "b", "klimat")
    talk(any_database, area_id, "c")
    submit_tally(
        any_database,
        make_assigned_area(any_database, mode="tally"),
        tally_request(topics=["skola"]),
    )

    with any_database.read_only() as session:
        dumps = {
            table: str(session.execute(text(f'SELECT * FROM "{table}"')).all())
            for table in inspect(session.connection()).get_table_names()
        }
        of_doors = select(Conversation.topic_group).where(Conversation.area_id == area_id)
        [group] = set(session.scalars(of_doors))
        topics = session.scalars(select(TopicCount.topic).where(TopicCount.topic_group == group))
        assert set(topics) == {"skola", "klimat"}
    assert {table for table, dump in dumps.items() if "skola" in dump} == {"topic_count"}


def test_replayed_visit_does_not_count_topics_again(any_database: Database, at: SetClock) -> None:
    sent = talk(any_database, make_assigned_area(any_database), "a", "skola")
    counted = make_assigned_area(any_database, mode="tally")
    numbers = tally_request(topics=["skola"])
    submit_tally(any_database, counted, numbers)

    for guess in (["skola"], ["vård"], []):
        assert log_batch(any_database, replace(sent, topics=guess)) == [False]
        assert not submit_tally(any_database, counted, replace(numbers, topics=guess)).is_new

    at(MIDNIGHT)
    assert counts(any_database) == {"skola": 2}


def test_voiding_one_visit_does_not_change_topic_counts(
    any_database: Database, at: SetClock
) -> None:
    area_id = make_assigned_area(any_database)
    spied_on = talk(any_database, area_id, "a", "skola")
    talk(any_database, area_id, "b", "vård")
    at(EVENING + DAY)

    with any_database.transaction() as session:
        stored, area = void.lock_report(session, Visit, spied_on.id)
        void.void_visits(session, {area.id: area}, [stored], "mistake")

    at(EVENING + 2 * DAY)
    assert counts(any_database) == {"skola": 1, "vård": 1}


def undo(database: Database, visit: VisitRequest, *topics: str) -> None:
    """Send a void from the visit's phone, with the topics that the phone still knows."""
    caller = Caller(subject="7", unit="1280", scopes=frozenset({"campaign:report"}), expires=inf)
    item = PhoneReport(
        id=uuid4(), unit="1280", made_at=clock.now(), voids=visit.id, topics=list(topics)
    )
    queue = PhoneQueue(caller, database, units.load_tree, lambda _: False)
    [result] = queue.store_part({0: item}, 1)
    assert result.problem is None


def test_undo_takes_its_topics_out_once(any_database: Database, at: SetClock) -> None:
    area_id = make_assigned_area(any_database)
    talk(any_database, area_id, "a", "skola")
    talk(any_database, area_id, "b")
    undone = talk(any_database, area_id, "c", "skola", "vård")

    for _ in range(2):
        undo(any_database, undone, "skola", "vård")

    at(MIDNIGHT)
    assert counts(any_database) == {"skola": 1}


def test_undo_leaves_a_sum_that_is_already_shown(any_database: Database, at: SetClock) -> None:
    area_id = make_assigned_area(any_database)
    talk(any_database, area_id, "a", "skola")
    undone = talk(any_database, area_id, "b", "vård")
    at(MIDNIGHT)

    undo(any_database, undone, "vård")

    at(MIDNIGHT + DAY)
    assert counts(any_database) == {"skola": 1, "vård": 1}


def test_topic_counts_no_more_conversations_than_are_left(
    any_database: Database, at: SetClock
) -> None:
    area_id = make_assigned_area(any_database)
    corrected, _, undone = (talk(any_database, area_id, door, "skola") for door in "abc")

    undo(any_database, undone, "skola")
    undo(any_database, corrected)

    at(MIDNIGHT)
    assert counts(any_database) == {"skola": 1}


def test_topics_from_voided_device_are_subtracted_the_next_day(
    any_database: Database, at: SetClock
) -> None:
    area_id = make_assigned_area(any_database, assignee="stolen")
    talk(any_database, area_id, "a", "skola")
    talk(any_database, area_id, "b", "vård")
    talk(any_database, make_assigned_area(any_database), "a", "vård")
    at(MIDNIGHT + SECOND)
    phone = DeviceVoidRequest(unit="SE", logged_by="stolen", on=START.date())

    with any_database.transaction() as session:
        device_void.void_day(session, units.load_tree(session), phone)

    assert counts(any_database) == {"skola": 1, "vård": 2}
    at(MIDNIGHT + DAY)
    assert counts(any_database) == {"vård": 1}


def test_voided_topics_do_not_return_with_a_later_report(
    any_database: Database, at: SetClock
) -> None:
    area_id = make_assigned_area(any_database)
    voided = talk(any_database, area_id, "a", "skola")
    with any_database.transaction() as session:
        stored, area = void.lock_report(session, Visit, voided.id)
        void.void_visits(session, {area.id: area}, [stored], "withdrawn")

    talk(any_database, area_id, "b", "vård")

    at(MIDNIGHT)
    assert counts(any_database) == {"vård": 1}


def test_topics_cannot_be_changed_by_correcting_a_report(
    any_database: Database, at: SetClock
) -> None:
    talk(any_database, make_assigned_area(any_database), "a", "skola")
    with any_database.transaction() as session:
        tree = units.load_tree(session)
        mistake = session.scalars(select(Conversation)).one()
        right = from_attributes(ConversationRequest, mistake, id=uuid4(), topics=["vård"])
        with pytest.raises(Invalid) as refused:
            correct_conversation(session, tree, mistake.id, right)
        correct_conversation(session, tree, mistake.id, replace(right, topics=[]))

    at(MIDNIGHT)
    assert list(refused.value.errors) == ["topics"]
    assert counts(any_database) == {"skola": 1}
