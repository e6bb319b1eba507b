"""Tests for listing, showing, retrying and discarding dead letters."""

import threading
from typing import Any
from uuid import uuid4

import orjson
import pytest
from sqlalchemy import event
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session
from structlog.testing import capture_logs

from infra.core.errors import DecodeError, NotFound
from infra.database import Database
from infra.events import dead_letter_admin, dead_letters
from infra.events.dead_letter_admin import Selection
from infra.events.dead_letters import RETRY_DELAYS, DeadLetter
from infra.events.feed import LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.lag_report import LagReport
from infra.events.subscription import Handler, Subscription
from infra.validation.query_strings import Paging
from tests.infra.fake_subscriber import (
    TYPE,
    FakeSubscriber,
    handle_messages,
    publish_bodies,
    schedule_retry,
    stored_dead_letters,
)
from tests.support.typed_requests import request_of

pytestmark = pytest.mark.slow

EVERYTHING = {"type": None, "exhausted": None, "cursor": None, "limit": 100}
UNREADABLE = b"\x00\xff no event"


def create_dead_letters(
    database: Database, fake_subscriber: FakeSubscriber, *numbers: int
) -> list[bytes]:
    """Create dead letters by making the events fail once, and return their bodies."""
    fake_subscriber.poison = set(numbers)
    found = publish_bodies(database, *numbers)
    handle_messages(fake_subscriber.subscription, found)
    return found


def exhaust_retries(
    database: Database, fake_subscriber: FakeSubscriber, *numbers: int
) -> list[bytes]:
    """Make the events fail until their retries run out, and return their bodies."""
    found = create_dead_letters(database, fake_subscriber, *numbers)
    for _ in RETRY_DELAYS:
        schedule_retry(database)
        fake_subscriber.subscription.retry()
    assert {dead_letter.exhausted for dead_letter in stored_dead_letters(database)} == {True}
    return found


def due(database: Database, selection: Selection, subscription: str = "sub") -> int:
    with database.transaction() as session:
        return len(dead_letter_admin.schedule_retry(session, subscription, selection))


def discarded(database: Database, selection: Selection, subscription: str = "sub") -> int:
    read = FakeSubscriber(database).subscription.read
    with database.transaction() as session:
        return dead_letter_admin.discard(session, subscription, selection, read).discarded


def listed(database: Database, limit: int = 100, **selected: Any) -> list[DeadLetter]:
    """Return all matching dead letters, following the pagination."""
    found: list[DeadLetter] = []
    paging = Paging(limit=limit, cursor=None)
    with database.read_only() as session:
        while True:
            page = dead_letter_admin.list_dead_letters(session, "sub", paging, **selected)
            assert len(page.items) <= limit
            found += page.items
            if page.next is None:
                return found
            paging = Paging(limit=limit, cursor=page.next)


def test_repeated_retry_requests_handle_event_once(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    exhaust_retries(database, fake_subscriber, 1)
    fake_subscriber.poison = set()
    for expected in (1, *[0] * 9):
        assert due(database, Selection()) == expected
        fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == [1]
    assert stored_dead_letters(database) == []


def test_failed_manual_retry_does_not_restart_automatic_retries(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    exhaust_retries(database, fake_subscriber, 1)
    (before,) = stored_dead_letters(database)
    fake_subscriber.subscription.add(_handler(fake_subscriber, _another_error))
    due(database, Selection(ids=[before.id]))
    assert fake_subscriber.subscription.retry() == 1
    (after,) = stored_dead_letters(database)
    assert after.exhausted
    assert after.error.startswith(f"KeyError in {__name__}._another_error:")
    assert after.attempts == before.attempts + 1
    assert after.first_failed_at == before.first_failed_at < before.failed_at < after.failed_at


def test_failed_manual_retry_advances_the_backoff_schedule(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    create_dead_letters(database, fake_subscriber, 1)
    due(database, Selection())
    fake_subscriber.subscription.retry()
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.attempts == 2
    assert dead_letter.retry_at is not None
    assert dead_letter.retry_at - dead_letter.failed_at == RETRY_DELAYS[1]


def test_retry_that_fails_at_commit_is_recorded(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    def refuse(session: Session) -> None:
        if not session.in_nested_transaction():
            raise KeyError

    def fail_at_commit(session: Session, _: object) -> None:
        event.listen(session, "before_commit", refuse)

    create_dead_letters(database, fake_subscriber, 1)
    fake_subscriber.subscription.add(_handler(fake_subscriber, fail_at_commit))
    schedule_retry(database)
    fake_subscriber.subscription.retry()
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.attempts == 2
    assert dead_letter.error.split()[0] == "KeyError"


def test_dead_letter_can_be_retried_once_its_handler_exists(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    blind = Subscription("sub", database)
    handle_messages(blind, [body, UNREADABLE])
    assert due(database, Selection()) == 2
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == [1]
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.body == UNREADABLE
    assert dead_letter.type is None
    assert dead_letter.attempts == 2
    assert dead_letter.exhausted


def test_malformed_event_type_is_not_stored_in_dead_letter(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    said = {
        body.replace(b'"number":1', b'"number":"many"'): TYPE,
        body.replace(b".v1", b".v9"): TYPE.replace(".v1", ".v9"),
        body.replace(TYPE.encode(), b"Anna Andersson"): None,
        body.replace(TYPE.encode(), b"a." + b"b" * 200 + b".v1"): None,
        body.replace(TYPE.encode(), rb"a.b.v1\u0000"): None,
        body.replace(TYPE.encode(), rb"a.b.v1\n"): None,
    }
    handle_messages(fake_subscriber.subscription, list(said))
    assert {
        dead_letter.body: dead_letter.type for dead_letter in stored_dead_letters(database)
    } == said
    assert all(dead_letter.exhausted for dead_letter in stored_dead_letters(database))


def test_unstorable_characters_in_error_are_replaced(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    def fail(_session: object, _events: object) -> None:
        raise DecodeError("at \x00 and \ud800")

    fake_subscriber.subscription.add(_handler(fake_subscriber, fail))
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.error == "DecodeError: at \ufffd and \ufffd"


def test_failed_retry_rolls_back_handler_writes(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    def write_and_fail(session: Any, _events: object) -> None:
        dead_letters.store(session, "sub", b"written by the handler", RuntimeError(), None)
        raise RuntimeError("after it wrote")

    fake_subscriber.subscription.add(_handler(fake_subscriber, write_and_fail))
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))
    schedule_retry(database)
    fake_subscriber.subscription.retry()
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.attempts == 2
    assert dead_letter.error.startswith(f"RuntimeError in {__name__}.write_and_fail:")
    assert "after it wrote" not in dead_letter.error


def test_database_outage_does_not_count_as_an_attempt(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    create_dead_letters(database, fake_subscriber, 1)
    schedule_retry(database)
    fake_subscriber.is_database_down = True
    with pytest.raises(OperationalError):
        fake_subscriber.subscription.retry()
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.attempts == 1


@pytest.mark.parametrize("poisoned", [False, True])
def test_concurrent_retries_take_effect_only_once(
    database: Database, fake_subscriber: FakeSubscriber, poisoned: bool
) -> None:
    create_dead_letters(database, fake_subscriber, 1)
    if not poisoned:
        fake_subscriber.poison = set()
    schedule_retry(database)
    ids = [dead_letter.id for dead_letter in stored_dead_letters(database)]
    together = threading.Barrier(4)

    def replica() -> None:
        together.wait()
        fake_subscriber.subscription.retry(ids)

    threads = [threading.Thread(target=replica) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert fake_subscriber.handled == ([] if poisoned else [1])
    assert [dead_letter.attempts for dead_letter in stored_dead_letters(database)] == (
        [2] if poisoned else []
    )


def test_dead_letters_can_be_selected_by_id_or_type(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    exhaust_retries(database, fake_subscriber, 1, 2, 3)
    handle_messages(fake_subscriber.subscription, [UNREADABLE])
    first, second, *_ = (dead_letter.id for dead_letter in listed(database, event_type=TYPE))
    assert due(database, Selection(ids=[first, uuid4()])) == 1
    assert due(database, Selection(type=TYPE)) == 3
    assert due(database, Selection(type="sample.nothing_happened.v1")) == 0
    assert due(database, Selection()) == 4
    assert discarded(database, Selection(ids=[first, second])) == 2
    assert discarded(database, Selection(ids=[first, second])) == 0
    assert discarded(database, Selection(type=TYPE)) == 1
    assert [dead_letter.body for dead_letter in stored_dead_letters(database)] == [UNREADABLE]
    assert discarded(database, Selection()) == 1


def test_dead_letters_are_isolated_per_subscription(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    create_dead_letters(database, fake_subscriber, 1)
    (dead_letter,) = stored_dead_letters(database)
    for selection in (Selection(), Selection(ids=[dead_letter.id]), Selection(type=TYPE)):
        assert due(database, selection, "other") == 0
        assert discarded(database, selection, "other") == 0
    with database.read_only() as session:
        assert dead_letters.count(session, "other") == (0, 0)
        assert (
            dead_letter_admin.list_dead_letters(
                session, "other", request_of(Paging, EVERYTHING)
            ).items
            == []
        )
        with pytest.raises(NotFound):
            dead_letter_admin.get(session, "other", dead_letter.id)


def test_readable_removal_is_kept_however_it_is_selected(
    database: Database, fake_subscriber: FakeSubscriber, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(dead_letter_admin, "REMOVAL_EVENTS", {TYPE})
    [body] = create_dead_letters(database, fake_subscriber, 1)
    [dead_letter] = stored_dead_letters(database)
    wrong_data = orjson.dumps(orjson.loads(body) | {"data": {}, "position": 2})
    handle_messages(fake_subscriber.subscription, [wrong_data, UNREADABLE])
    selections = [Selection(ids=[dead_letter.id]), Selection(type=TYPE), Selection()]
    with database.transaction() as session:
        outcomes = [
            dead_letter_admin.discard(session, "sub", selection, fake_subscriber.subscription.read)
            for selection in selections
        ]
    assert [(outcome.discarded, outcome.kept) for outcome in outcomes] == [(0, 1), (1, 1), (1, 1)]
    fake_subscriber.poison.clear()
    schedule_retry(database)
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == [1]


def test_discarded_dead_letter_is_not_retried(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    create_dead_letters(database, fake_subscriber, 1)
    ids = [dead_letter.id for dead_letter in stored_dead_letters(database)]
    assert discarded(database, Selection()) == 1
    fake_subscriber.poison = set()
    fake_subscriber.subscription.retry(ids)
    assert fake_subscriber.handled == []
    assert stored_dead_letters(database) == []


def test_discarded_dead_letter_counts_as_handled(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    feeds = {"sample": LocalFeed(database)}
    freshness = LagReport(fake_subscriber.subscription, feeds)
    pump = FeedReader(fake_subscriber.subscription, feeds)
    exhaust_retries(database, fake_subscriber, 1)
    report = freshness.report()
    assert report.current is False
    assert report.sources[0].behind_events == 0
    handle_messages(fake_subscriber.subscription, [UNREADABLE])
    assert discarded(database, Selection()) == 2
    assert freshness.report().current
    fake_subscriber.poison = set()
    pump.mark_behind()
    pump.run("sample", lambda: True)
    assert fake_subscriber.handled == []


def test_dead_letters_are_listed_newest_first(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    create_dead_letters(database, fake_subscriber, *range(1, 8))
    handle_messages(fake_subscriber.subscription, [UNREADABLE])
    found = listed(database)
    assert len(found) == 8
    assert found[0].type is None
    assert [dead_letter.id for dead_letter in listed(database, limit=3)] == [
        dead_letter.id for dead_letter in found
    ]
    times = [dead_letter.first_failed_at for dead_letter in found]
    assert times == sorted(times, reverse=True)
    assert len(listed(database, event_type=TYPE)) == 7
    assert [dead_letter.type for dead_letter in listed(database, exhausted=True)] == [None]
    assert len(listed(database, exhausted=False)) == 7
    with database.read_only() as session:
        assert dead_letters.count(session, "sub") == (8, 1)


def test_get_returns_dead_letter_with_original_bytes(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    handle_messages(fake_subscriber.subscription, [UNREADABLE])
    (dead_letter,) = stored_dead_letters(database)
    with database.read_only() as session:
        assert dead_letter_admin.get(session, "sub", dead_letter.id).body == UNREADABLE
        with pytest.raises(NotFound):
            dead_letter_admin.get(session, "sub", uuid4())


def _another_error(_session: object, _events: object) -> None:
    raise KeyError("another")


def _handler(fake_subscriber: FakeSubscriber, handle: Any) -> Handler:
    given = fake_subscriber.subscription.handlers[TYPE]
    return Handler(given.type, given.data_class, handle)


@pytest.mark.parametrize("correlation_id", ["0af7651916cd4711", None])
def test_dead_letter_is_traced_unless_anonymous(
    database: Database, fake_subscriber: FakeSubscriber, correlation_id: str | None
) -> None:
    sent = orjson.loads(publish_bodies(database, 1)[0]) | {"correlationid": correlation_id}
    fake_subscriber.poison = {1}
    with capture_logs() as lines:
        handle_messages(fake_subscriber.subscription, [orjson.dumps(sent)])
        [dead_letter] = stored_dead_letters(database)
        for _ in range(2):
            schedule_retry(database)
            fake_subscriber.subscription.retry()
            fake_subscriber.poison = set()
    expected = [[correlation_id], sent["id"], str(dead_letter.id)] if correlation_id else [None] * 3
    for name in ("event_dead_lettered", "event_retry_failed", "event_recovered"):
        [line] = [line for line in lines if line["event"] == name]
        assert [line.get(key) for key in ("correlation_ids", "event_id", "dead_letter")] == expected
