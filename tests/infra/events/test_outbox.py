"""Tests that events commit with their transaction and get stable, gapless positions."""

import json
import threading
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy import func, select, text, update
from structlog.testing import capture_logs

from infra.core.errors import TooLarge
from infra.database import Database, partitions
from infra.events import feed_table, outbox
from infra.events.event import MAX_EVENT_BYTES, decode
from infra.events.feed_table import HEAD, FeedRow
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.context import Context, use_context
from tests.infra.events.feeds import append, sequence, tables
from tests.infra.samples import ThingHappened, ThingUntold, published
from tests.support.query_cost import rows_read


def test_event_of_rolled_back_transaction_is_not_published(database: Database) -> None:
    def fail() -> None:
        with database.transaction() as session:
            outbox.append(session, ThingHappened(1))
            raise RuntimeError

    with pytest.raises(RuntimeError):
        fail()
    assert published(database) == []


def test_oversized_event_fails_its_transaction_and_stops_no_other(database: Database) -> None:
    with pytest.raises(TooLarge, match="thing_happened"), database.transaction() as session:
        outbox.append(session, ThingHappened(1), ThingHappened(2, "x" * MAX_EVENT_BYTES))
    assert [event.data["number"] for event in published(database, 3)] == [3]


def test_feed_adds_no_more_to_an_event_than_the_room_left_for_it(database: Database) -> None:
    with database.transaction() as session:
        outbox.append(session, ThingHappened(1))
        stored = session.scalars(select(OutboxRow.body)).one()
    (event,) = published(database)
    longest_position = len(str(2**53))
    assert len(event.body) + longest_position <= len(stored) + outbox.POSITION_BYTES


def test_only_committed_traceable_events_are_logged(database: Database) -> None:
    committed = ThingHappened(1)
    anonymous = ThingUntold(2)
    committed_in_savepoint = ThingHappened(3)
    rolled_back = ThingHappened(4)
    with (
        capture_logs() as lines,
        use_context(Context("request")),
        database.transaction() as session,
    ):
        outbox.append(session, committed, anonymous)
        with session.begin_nested():
            outbox.append(session, committed_in_savepoint)
        with session.begin_nested() as preview:
            with session.begin_nested():
                outbox.append(session, rolled_back)
            preview.rollback()
        assert lines == [], "nothing is logged before the commit"
    assert {line["event"] for line in lines} == {"events_committed"}
    logged = [(line["type"], line["count"], line["correlation_ids"]) for line in lines]
    assert logged == [("sample.thing_happened.v1", 2, ["request"])]


def test_positions_are_consecutive_in_commit_order(database: Database) -> None:
    # `published` commits one event for each number, and returns the whole feed.
    events = published(database, 5, 3, 9)
    assert [event.position for event in events] == [1, 2, 3]
    assert [event.data["number"] for event in events] == [5, 3, 9]
    assert [event.position for event in published(database, 7)] == [1, 2, 3, 4]


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_event_committed_late_is_appended_to_end_of_feed(
    database: Database,
) -> None:
    began = threading.Event()
    overtaken = threading.Event()

    def late() -> None:
        with database.transaction() as session:
            outbox.append(session, ThingHappened(1))
            session.flush()
            began.set()
            assert overtaken.wait(90)

    thread = threading.Thread(target=late)
    thread.start()
    assert began.wait(90)
    assert [event.data["number"] for event in published(database, 2)] == [2]
    overtaken.set()
    thread.join()
    assert [(e.position, e.data["number"]) for e in published(database)] == [(1, 2), (2, 1)]


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_event_that_passes_half_a_partition_creates_the_next(database: Database) -> None:
    size = partitions.PARTITION_POSITIONS
    with database.transaction() as session:
        session.execute(update(HEAD).values(head=size // 2 - 1))

    # `tables` gives each partition, named after its first position, with its number of events.
    append(database, 1)
    sequence(database)
    assert tables(database) == {"feed_1": 1}

    append(database, 2)
    sequence(database)
    assert tables(database) == {"feed_1": 2, f"feed_{size + 1}": 0}


def test_sequencing_moves_events_from_outbox_to_feed(database: Database) -> None:
    published(database, 1, 2, 3)
    with database.read_only() as session:
        assert session.scalar(select(func.count()).select_from(OutboxRow)) == 0
        assert session.scalar(select(func.count()).select_from(FeedRow)) == 3


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_sequencing_stays_cheap_after_statistics_of_empty_outbox(database: Database) -> None:
    numbers = range(200)
    append(database, *numbers)
    sequence(database)
    with database.transaction() as session:
        session.execute(text("ANALYZE outbox"))
    append(database, *numbers)

    assert rows_read(database, outbox.sequence) < 10 * len(numbers)


def test_event_carries_correlation_and_trace_ids_of_its_request(database: Database) -> None:
    with use_context(Context("request-1", traceparent="00-trace")):
        append(database, 1)
    (event,) = published(database)
    assert event.correlation_id == "request-1"
    assert event.traceparent == "00-trace"


def test_event_names_its_cause_and_inherits_its_correlation_id(database: Database) -> None:
    with use_context(Context("request-1")):
        append(database, 1)
    (cause,) = published(database)
    with database.transaction() as session:
        outbox.append(session, ThingHappened(2), cause=cause)
    _, effect = published(database)
    assert effect.causation_id == str(cause.id)
    assert effect.correlation_id == "request-1"


def test_anonymous_event_has_no_tracing_ids_or_exact_time(database: Database) -> None:
    (cause,) = published(database, 1)
    about = Context("request-1", "cause", "00-trace")
    with use_context(about), database.transaction() as session:
        outbox.append(session, ThingUntold(7), ThingUntold(8))
        outbox.append(session, ThingUntold(9), cause=cause)

    anonymous = published(database)[1:]

    for event in anonymous:
        assert event.correlation_id is None
        assert event.causation_id is None
        assert event.traceparent is None
        assert event.time == f"{clock.today()}T00:00:00.000000Z"
        assert event.id.version == 4  # A random UUID. Other events' ids contain the time.
    with database.read_only() as session:
        times = session.scalars(select(FeedRow.time).order_by(FeedRow.position)).all()
    assert set(times[1:]) == {clock.start_of(clock.today())}


def test_envelope_follows_cloudevents_format(
    database: Database,
) -> None:
    published(database, 4)
    with database.read_only() as session:
        body = feed_table.read(session, 0, 10).entries[0].body
    event = decode(body)
    assert event.type == "sample.thing_happened.v1"
    assert dict(event.data) == {"number": 4}
    for part in (b'"specversion":"1.0"', b'"source":"/sample"', b'"subject":"thing/4"'):
        assert part in body


def test_feed_can_be_read_without_counting_pending_events(database: Database) -> None:
    published(database, 1)
    with database.transaction() as session:
        outbox.append(session, ThingHappened(2), ThingHappened(3))
    with database.read_only() as session:
        assert feed_table.read(session, 0, 10).pending == 2
        page = feed_table.read(session, 0, 10, counting=False)
    assert page.pending == 0
    assert page.head == 1
    assert len(page.entries) == 1


def test_readers_are_woken_only_when_feed_grows(database: Database) -> None:
    wake = Mock()
    database.after_commit(outbox.SEQUENCED, wake)
    published(database)
    wake.assert_not_called()
    published(database, 1)
    wake.assert_called_once()


def test_envelope_omits_unset_causation_id_and_traceparent() -> None:
    envelope = json.loads(outbox.encode(ThingHappened(1), uuid4(), clock.now()))
    assert not {"causationid", "traceparent"} & envelope.keys()
