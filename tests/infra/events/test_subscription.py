"""Tests that a failing event becomes a dead letter without blocking other events."""

import pytest
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.database import Database
from infra.events import dead_letters, outbox
from infra.events.subscription import Handler
from tests.infra.samples import ThingUntold
from tests.infra.takes import TYPE, Takes, ThingData, bodies, letters, process, schedule_retry


def test_redelivered_batch_is_handled_once(database: Database, takes: Takes) -> None:
    batch = bodies(database, 1, 2, 3)
    process(takes.subscription, batch)
    process(takes.subscription, batch)
    assert takes.taken == [1, 2, 3]


def test_batch_is_logged_by_type_unless_anonymous(database: Database, takes: Takes) -> None:
    takes.subscription.add(Handler(ThingUntold.type(), ThingData, takes.handle))
    with database.transaction() as session:
        outbox.append(session, ThingUntold(0))
    batch = bodies(database, *range(1, 103))
    process(takes.subscription, batch[-1:])
    with capture_logs() as lines:
        process(takes.subscription, batch)
    duplicates, *handled = lines
    assert (duplicates["event"], duplicates["count"]) == ("duplicates_skipped", 1)
    logged = [(line["type"], line["count"], len(line["correlation_ids"])) for line in handled]
    assert logged == [(TYPE, 100, 100), (TYPE, 1, 1)]


def test_poison_event_does_not_block_the_rest_of_its_batch(
    database: Database, takes: Takes
) -> None:
    takes.poison = {13}
    process(takes.subscription, bodies(database, *range(1, 21)))
    assert sorted(takes.taken) == [n for n in range(1, 21) if n != 13]
    (letter,) = letters(database)
    assert letter.error.startswith("RuntimeError in tests.infra.takes.")
    assert "cannot take" not in letter.error
    assert b'"number":13' in letter.body
    assert letter.retry_at is not None


def test_dead_letter_is_deleted_after_successful_retry(database: Database, takes: Takes) -> None:
    takes.poison = {1}
    process(takes.subscription, bodies(database, 1))
    assert takes.subscription.retry() == 0
    schedule_retry(database)
    takes.poison = set()
    assert takes.subscription.retry() == 1
    assert takes.taken == [1]
    assert letters(database) == []


def test_failing_event_is_retried_with_backoff_until_exhausted(
    database: Database, takes: Takes
) -> None:
    takes.poison = {1}
    process(takes.subscription, bodies(database, 1))
    delays = []
    for _ in dead_letters.RETRY_DELAYS:
        (letter,) = letters(database)
        assert letter.retry_at is not None
        delays.append(letter.retry_at - letter.failed_at)
        schedule_retry(database)
        takes.subscription.retry()
    assert delays == list(dead_letters.RETRY_DELAYS)
    (letter,) = letters(database)
    assert letter.retry_at is None
    assert letter.attempts == len(dead_letters.RETRY_DELAYS) + 1


def test_retry_of_already_handled_event_has_no_effect(database: Database, takes: Takes) -> None:
    batch = bodies(database, 1)
    takes.poison = {1}
    process(takes.subscription, batch)
    takes.poison = set()
    process(takes.subscription, batch)
    schedule_retry(database)
    takes.subscription.retry()
    assert takes.taken == [1]
    assert letters(database) == []


def test_commit_counter_is_incremented_only_by_retries(database: Database, takes: Takes) -> None:
    first, second = bodies(database, 1, 2)
    takes.poison = {1}
    process(takes.subscription, [first])
    schedule_retry(database)
    before = database.commits
    process(takes.subscription, [second])
    assert database.commits == before
    takes.poison = set()
    takes.subscription.retry([letter.id for letter in letters(database)])
    assert takes.taken == [2, 1]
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
    database: Database, takes: Takes, body: bytes, reason: str
) -> None:
    process(takes.subscription, [body, *bodies(database, 1)])
    (letter,) = letters(database)
    assert letter.body == body
    assert reason in letter.error
    assert letter.retry_at is None
    assert takes.taken == [1]


def test_event_with_unknown_version_or_invalid_data_is_not_retried(
    database: Database, takes: Takes
) -> None:
    (body,) = bodies(database, 1)
    unknown = body.replace(b".v1", b".v9")
    wrong = body.replace(b'"number":1', b'"number":"many"')
    process(takes.subscription, [unknown, wrong])
    assert {letter.retry_at for letter in letters(database)} == {None}
    assert len(letters(database)) == 2
    assert takes.taken == []


def test_database_outage_raises_without_creating_dead_letters(
    database: Database, takes: Takes
) -> None:
    batch = bodies(database, 1, 2)
    takes.away = True
    with pytest.raises(OperationalError):
        process(takes.subscription, batch)
    assert letters(database) == []
    takes.away = False
    process(takes.subscription, batch)
    assert takes.taken == [1, 2]
