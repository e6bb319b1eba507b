"""Tests that an event forged by another service is never handled or marked as processed."""

import json
from typing import Any
from uuid import uuid4

import pytest

from infra.database import Database
from infra.events import dead_letter_admin, inbox
from infra.events.dead_letter_admin import Selection
from infra.events.feed import LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.feed_table import Entry
from tests.infra.fake_subscriber import (
    TYPE,
    FakeSubscriber,
    handle_messages,
    publish_bodies,
    schedule_retry,
    stored_dead_letters,
)

FORGED_TYPES = [
    "training.thing_happened.v1",
    "sample.other_happened.v1",
    "sample.thing_happened.v2",
    "",
]
"""The event types that forged messages are routed as.

The body of each forged message claims a different type, the `TYPE` constant.
"""


def changed(body: bytes, **fields: Any) -> bytes:
    return json.dumps({**json.loads(body), **fields}).encode()


def receive(fake_subscriber: FakeSubscriber, body: bytes, sent_as: str) -> None:
    fake_subscriber.subscription.handle([fake_subscriber.subscription.read(body, sent_as)])


def discard_all(database: Database) -> None:
    read = FakeSubscriber(database).subscription.read
    with database.transaction() as session:
        dead_letter_admin.discard(session, "sub", Selection(), read)


def make_all_due(database: Database) -> None:
    with database.transaction() as session:
        dead_letter_admin.schedule_retry(session, "sub", Selection())


@pytest.mark.parametrize("sent_as", FORGED_TYPES)
@pytest.mark.parametrize("data", [{"number": 99}, {"number": "wrong"}])
def test_forged_event_does_not_block_genuine_event(
    database: Database, fake_subscriber: FakeSubscriber, sent_as: str, data: dict[str, Any]
) -> None:
    (body,) = publish_bodies(database, 1)
    receive(fake_subscriber, changed(body, data=data), sent_as)
    (dead_letter,) = stored_dead_letters(database)
    assert dead_letter.type is None
    assert dead_letter.exhausted is True
    make_all_due(database)
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == []
    assert len(stored_dead_letters(database)) == 1
    discard_all(database)
    receive(fake_subscriber, body, TYPE)
    assert fake_subscriber.handled == [1]


def test_event_is_rejected_if_source_contradicts_type(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    receive(fake_subscriber, changed(body, source="/training"), TYPE)
    receive(fake_subscriber, changed(body, source="/training", data={}), TYPE)
    handle_messages(fake_subscriber.subscription, [changed(body, source="/training", position=2)])
    make_all_due(database)
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == []
    assert len(stored_dead_letters(database)) == 3
    discard_all(database)
    with database.read_only() as session:
        assert inbox.last_positions(session, "sub") == {}


def test_forged_copy_does_not_replace_real_dead_letter(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    receive(fake_subscriber, body, "training.thing_happened.v1")
    fake_subscriber.poison = {1}
    receive(fake_subscriber, body, TYPE)
    assert {dead_letter.type for dead_letter in stored_dead_letters(database)} == {None, TYPE}
    fake_subscriber.poison = set()
    schedule_retry(database)
    fake_subscriber.subscription.retry()
    assert fake_subscriber.handled == [1]


def test_event_read_from_wrong_feed_is_rejected(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    (body,) = publish_bodies(database, 1)
    fake_subscriber.subscription.process_feed(
        "training", [Entry(1, uuid4(), "thing_happened", body, "e")]
    )
    assert fake_subscriber.handled == []
    FeedReader(fake_subscriber.subscription, {"sample": LocalFeed(database)}).run(
        "sample", lambda: True
    )
    assert fake_subscriber.handled == [1]
