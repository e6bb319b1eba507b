"""Tests that each event takes effect once, and that a failing event blocks no others.

Each sample event carries a number. The fake subscriber lists the numbers that it has handled in
`handled`, and raises for those in `poison`.
"""

import pytest
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.database import Database
from infra.events import dead_letters, outbox
from infra.events.subscription import Handler
from tests.infra.fake_subscriber import (
    TYPE,
    FakeSubscriber,
    ThingData,
    handle_messages,
    publish_bodies,
    schedule_retry,
    stored_dead_letters,
)
from tests.infra.samples import ThingUntold


def test_redelivered_batch_is_handled_once(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    batch = publish_bodies(database, 1, 2, 3)
    handle_messages(fake_subscriber.subscription, batch)
    handle_messages(fake_subscriber.subscription, batch)
    assert fake_subscriber.handled == [1, 2, 3]


def test_skipped_duplicates_are_logged_before_the_handled_events(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    first, second = publish_bodies(database, 1, 2)
    handle_messages(fake_subscriber.subscription, [second])
    with capture_logs() as lines:
        handle_messages(fake_subscriber.subscription, [first, second])
    duplicates, handled = lines
    assert duplicates["event"] == "duplicates_skipped"
    assert duplicates["count"] == 1
    assert handled["count"] == 1


def test_large_batch_is_logged_with_100_correlation_ids_on_each_line(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    batch = publish_bodies(database, *range(101))
    with capture_logs() as lines:
        handle_messages(fake_subscriber.subscription, batch)
    logged = [(line["type"], line["count"], len(line["correlation_ids"])) for line in lines]
    assert logged == [(TYPE, 100, 100), (TYPE, 1, 1)]


def test_anonymous_event_is_handled_but_not_logged(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    fake_subscriber.subscription.add(Handler(ThingUntold.type(), ThingData, fake_subscriber.handle))
    with database.transaction() as session:
        outbox.append(session, ThingUntold(1))
    batch = publish_bodies(database, 2)
    with capture_logs() as lines:
        handle_messages(fake_subscriber.subscription, batch)
    assert fake_subscriber.handled == [1, 2]
    assert [(line["type"], line["count"]) for line in lines] == [(TYPE, 1)]


def test_poison_event_does_not_block_the_rest_of_its_batch(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    fake_subscriber.poison = {13}
    handle_messages(fake_subscriber.subscription, publish_bodies(database, *range(1, 21)))
    assert sorted(fake_subscriber.handled) == [n for n in range(1, 21) if n != 13]
    (dead_letter,) = stored_dead_letters(database)
    assert b'"number":13' in dead_letter.body
    assert dead_letter.retry_at is not None


def test_dead_letter_says_where_the_handler_failed_but_not_its_message(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    fake_subscriber.poison = {1}
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.error.startswith("RuntimeError in tests.infra.fake_subscriber.")
    # This is the fake handler's message. A real one could contain personal data.
    assert "cannot take" not in dead_letter.error


def test_dead_letter_is_deleted_after_successful_retry(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    fake_subscriber.poison = {1}
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))
    assert fake_subscriber.subscription.retry() == 0  # The first retry is not due yet.
    schedule_retry(database)
    fake_subscriber.poison = set()
    assert fake_subscriber.subscription.retry() == 1
    assert fake_subscriber.handled == [1]
    assert stored_dead_letters(database) == []


def test_failing_event_is_retried_with_backoff_until_exhausted(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    fake_subscriber.poison = {1}
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))
    delays = []
    for _ in dead_letters.RETRY_DELAYS:
        (dead_letter,) = stored_dead_letters(database)
        assert dead_letter.retry_at is not None
        delays.append(dead_letter.retry_at - dead_letter.failed_at)
        schedule_retry(database)
        fake_subscriber.subscription.retry()
    assert delays == list(dead_letters.RETRY_DELAYS)
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.retry_at is None
    assert dead_letter.attempts == len(dead_letters.RETRY_DELAYS) + 1


def test_retry_of_already_handled_event_has_no_effect(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    batch = publish_bodies(database, 1)
    fake_subscriber.poison = {1}
    handle_messages(fake_subscriber.subscription, batch)
    fake_subscriber.poison = set()
    handle_messages(fake_subscriber.subscription, batch)
    schedule_retry(database)
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == [1]
    assert stored_dead_letters(database) == []


def test_commit_counter_is_incremented_only_by_retries(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    first, second = publish_bodies(database, 1, 2)
    fake_subscriber.poison = {1}
    handle_messages(fake_subscriber.subscription, [first])
    schedule_retry(database)
    before = database.commits
    handle_messages(fake_subscriber.subscription, [second])
    assert database.commits == before
    fake_subscriber.poison = set()
    fake_subscriber.subscription.retry(
        [dead_letter.id for dead_letter in stored_dead_letters(database)]
    )
    assert fake_subscriber.handled == [2, 1]
    assert database.commits == before + 1


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        (b"\xff\xfe", "not JSON"),
        (b"[1]", "Expected `object`"),
        (b"{}", "the envelope is wrong"),
        (b'{"id":"x"}', "the envelope is wrong"),
    ],
)
def test_undecodable_message_is_dead_lettered_without_retry(
    database: Database, fake_subscriber: FakeSubscriber, body: bytes, reason: str
) -> None:
    handle_messages(fake_subscriber.subscription, [body, *publish_bodies(database, 1)])
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.body == body
    assert reason in dead_letter.error
    assert dead_letter.retry_at is None
    assert fake_subscriber.handled == [1]


def test_event_with_unknown_version_or_invalid_data_is_not_retried(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    unknown = body.replace(b".v1", b".v9")
    wrong = body.replace(b'"number":1', b'"number":"many"')
    handle_messages(fake_subscriber.subscription, [unknown, wrong])
    assert {dead_letter.retry_at for dead_letter in stored_dead_letters(database)} == {None}
    assert len(stored_dead_letters(database)) == 2
    assert fake_subscriber.handled == []


def test_database_outage_raises_without_creating_dead_letters(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    batch = publish_bodies(database, 1, 2)
    fake_subscriber.is_database_down = True
    with pytest.raises(OperationalError):
        handle_messages(fake_subscriber.subscription, batch)
    assert stored_dead_letters(database) == []
    fake_subscriber.is_database_down = False
    handle_messages(fake_subscriber.subscription, batch)
    assert fake_subscriber.handled == [1, 2]
