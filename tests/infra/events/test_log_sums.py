"""Tests that the counts in the log add up to the number of events, also after failures."""

from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from typing import Any
from unittest.mock import MagicMock, Mock
from uuid import uuid4

import amqp
import pytest
from sqlalchemy import event
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.core.errors import PublishRejected
from infra.database import Database
from infra.events import outbox
from infra.events.feed_table import Entry
from infra.security.context import Context, use_context
from infra.transport.rabbitmq.confirm_channel import ConfirmChannel
from infra.transport.rabbitmq.connections import connect
from infra.transport.rabbitmq.publisher import Publisher
from tests.infra.fake_subscriber import (
    FakeSubscriber,
    handle_messages,
    publish_bodies,
    schedule_retry,
)
from tests.infra.samples import ThingHappened, ThingUntold, published
from tests.servers import RabbitServer

pytestmark = pytest.mark.parametrize("database", ["sqlite"], indirect=True)

EXCHANGE = "sample.events"


@pytest.fixture
def channel(broker: RabbitServer) -> Iterator[amqp.Channel]:
    with closing(connect(broker.uri)) as connection:
        opened = connection.channel()
        yield opened
        opened.exchange_delete(EXCHANGE)


@pytest.fixture
def publisher(
    broker: RabbitServer, database: Database, channel: amqp.Channel
) -> Iterator[Publisher]:
    with closing(Publisher(broker.uri, "sample", database)) as made:
        made.deliver()  # Declares the exchange.
        yield made


def sums(lines: list[Any]) -> dict[str, int]:
    totals = Counter[str]()
    for line in lines:
        totals[line["event"]] += line.get("count", 1)
    return dict(totals)


def test_committed_published_and_handled_each_add_up_to_the_number_of_events(
    database: Database, publisher: Publisher, channel: amqp.Channel, fake_subscriber: FakeSubscriber
) -> None:
    arguments = {"x-max-length": 0, "x-overflow": "reject-publish"}
    full = channel.queue_declare("", exclusive=True, arguments=arguments).queue
    channel.queue_bind(full, EXCHANGE, "#")
    published(database)  # Begins the epoch.
    with capture_logs() as lines:
        # 125 requests with two events each need more than one line of ids.
        with database.transaction() as session:
            for number in range(250):
                with use_context(Context(f"request-{number // 2}")):
                    outbox.append(session, ThingHappened(number))
        messages = publish_bodies(database)
        with pytest.raises(PublishRejected):
            publisher.deliver()
        assert sums(lines) == {"events_committed": 250}

        channel.queue_delete(full)
        publisher.deliver()
        fake_subscriber.poison = {0}
        for _ in range(2):
            handle_messages(fake_subscriber.subscription, messages)
        fake_subscriber.poison = set()
        schedule_retry(database)
        fake_subscriber.subscription.retry()

    assert sums(lines) == {
        "events_committed": 250,
        "events_published": 250,
        "events_handled": 250,
        "duplicates_skipped": 249,
        "event_dead_lettered": 1,
        "event_recovered": 1,
    }
    committed = [line for line in lines if line["event"] == "events_committed"]
    assert [(line["count"], len(line["correlation_ids"])) for line in committed] == [
        (100, 50),
        (100, 50),
        (50, 25),
    ]


def test_batch_is_not_logged_as_published_if_its_position_is_not_committed(
    database: Database, publisher: Publisher
) -> None:
    published(database, 1, 2)
    failing = Mock(side_effect=OperationalError("COMMIT", {}, Exception("away")))
    event.listen(database.engine, "commit", failing)
    with capture_logs() as lines:
        with pytest.raises(OperationalError):
            publisher.deliver()
        assert lines == []
        failing.side_effect = None
        publisher.deliver()
    assert sums(lines) == {"events_published": 2}


def test_anonymous_event_is_not_logged_as_published(
    database: Database, publisher: Publisher
) -> None:
    with database.transaction() as session:
        outbox.append(session, ThingUntold(1))
    published(database, 2)
    with capture_logs() as lines:
        publisher.deliver()
    logged = [(line["type"], line["count"]) for line in lines if "count" in line]
    assert logged == [(ThingHappened.type(), 1)]


@pytest.mark.parametrize(("is_blocked", "error"), [(True, PublishRejected), (False, TimeoutError)])
def test_silence_is_a_rejection_only_if_the_broker_has_reported_an_alarm(
    database: Database, is_blocked: bool, error: type[Exception]
) -> None:
    connection = MagicMock(**{"drain_events.side_effect": TimeoutError})
    confirming = ConfirmChannel(connection, EXCHANGE)
    connection.on_blocked("low on memory")
    if not is_blocked:
        connection.on_unblocked()
    with pytest.raises(error):
        confirming.publish([Entry(1, uuid4(), "thing_happened", b"{}", "epoch")], 1)
