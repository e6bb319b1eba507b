"""Message faults: duplicate, reordered, late and malformed messages."""

import json
from collections.abc import Sequence
from itertools import islice
from random import Random
from typing import Any
from uuid import UUID

import amqp

from infra.events.event import MAX_EVENT_BYTES
from infra.transport.rabbitmq.deliveries import OVERSIZED_SAMPLE_BYTES
from tests.chaos.faults.clock import await_clock
from tests.chaos.faults.fault import Fault, keep_active
from tests.chaos.stage import Stage
from tests.servers import RabbitNode
from tests.support.process import eventually

SOURCES = ("membership", "campaign")
QUEUE = "metrics.subscription"
MAX_EVENTS = 2000
TEN_MEGABYTES = 10 * 1024 * 1024


Offered = tuple[str, str, bytes, dict[str, Any]]
"""A message as (exchange, routing key, body, properties)."""


def publish(stage: Stage, messages: Sequence[Offered]) -> None:
    """Publish the messages directly to a broker node. Retry until all are confirmed."""
    eventually(lambda: _published(stage, messages), "a stranger's messages are confirmed", 120)


def _published(stage: Stage, messages: Sequence[Offered]) -> bool:
    return any(_confirmed_by(node, messages) for node in stage.broker.nodes if node.running)


def _confirmed_by(node: RabbitNode, messages: Sequence[Offered]) -> bool:
    waiting = iter(messages)
    try:
        with amqp.Connection(f"127.0.0.1:{node.port}", connect_timeout=5) as connection:
            while some := list(islice(waiting, 500)):
                _confirmed(connection, some)
    except (amqp.AMQPError, OSError):
        return False
    return True


def _confirmed(connection: amqp.Connection, messages: Sequence[Offered]) -> None:
    channel = connection.channel()
    waiting = set(range(1, len(messages) + 1))

    def confirmed(tag: int, multiple: bool) -> None:
        waiting.difference_update(range(1, tag + 1) if multiple else [tag])

    channel.events["basic_ack"].add(confirmed)
    channel.confirm_select()
    for exchange, key, body, properties in messages:
        channel.basic_publish(amqp.Message(body, **properties), exchange, key)
    while waiting:
        connection.drain_events(timeout=10)
    channel.close()


def feed(stage: Stage, source: str, chance: Random) -> list[dict[str, Any]]:
    """Return a random range of events from a producer's feed."""
    head = stage.get(source, "/events?limit=1")["head"]
    after = chance.randint(0, max(0, head - MAX_EVENTS))
    items: list[dict[str, Any]] = stage.get(source, f"/events?after={after}&limit={MAX_EVENTS}")[
        "items"
    ]
    return items


def _first_conversation(stage: Stage) -> dict[str, Any]:
    """Return an event that metrics subscribes to, which the feed's very first need not be."""
    items = stage.get("campaign", f"/events?limit={MAX_EVENTS}")["items"]
    return next(item for item in items if item["type"] == "campaign.conversation_logged.v1")


def _again(stage: Stage, items: Sequence[dict[str, Any]]) -> None:
    json_type = {"content_type": "application/json", "delivery_mode": 2}
    messages = [
        (f"{i['source'][1:]}.events", i["type"].split(".")[1], json.dumps(i).encode(), json_type)
        for i in items
    ]
    publish(stage, messages)
    stage.offered_again += len(messages)


def twice(stage: Stage, chance: Random, pace: float) -> None:
    """Republish past events in their original order."""
    for source in SOURCES:
        _again(stage, feed(stage, source, chance))


def backwards(stage: Stage, chance: Random, pace: float) -> None:
    """Republish past events in reverse order."""
    for source in SOURCES:
        _again(stage, feed(stage, source, chance)[::-1])


def first_backwards(stage: Stage, chance: Random, pace: float) -> None:
    """Reverse the metrics queue, so that unhandled events arrive out of order."""
    stage.stop(stage.running["metrics"])
    keep_active(chance, pace, 1.0, 4.0)
    eventually(lambda: any(map(_turned, stage.broker.nodes)), "the queue is turned round", 120)
    stage.start("metrics")


def _turned(node: RabbitNode) -> bool:
    """Reverse the order of the messages in the metrics queue.

    Returns False if the broker node is unavailable.
    """
    if not node.running:
        return False
    try:
        with amqp.Connection(f"127.0.0.1:{node.port}", connect_timeout=5) as connection:
            channel = connection.channel()
            channel.auto_decode = False
            waiting = channel.queue_declare(QUEUE, passive=True).message_count
            held = [found for _ in range(waiting) if (found := channel.basic_get(QUEUE))]
            again = [("", QUEUE, message.body, message.properties) for message in reversed(held)]
            _confirmed(connection, again)
            if held:
                channel.basic_ack(held[-1].delivery_tag, multiple=True)
    except (amqp.AMQPError, OSError):
        return False
    return True


def shuffled(stage: Stage, chance: Random, pace: float) -> None:
    """Republish past events from both producers in random order."""
    items = [item for source in SOURCES for item in feed(stage, source, chance)]
    chance.shuffle(items)
    _again(stage, items)


def late(stage: Stage, chance: Random, pace: float) -> None:
    """Republish the oldest events and some others twice, reversed, with the clock an hour ahead.

    The whole feed would grow faster than a slow machine can repeat it.
    """
    with stage.clock.moved(+1):
        await_clock(stage, +1)
        for source in SOURCES:
            oldest = stage.get(source, f"/events?limit={MAX_EVENTS}")["items"]
            items = [*oldest, *feed(stage, source, chance)][::-1]
            _again(stage, [*items, *items])


def poison(stage: Stage, chance: Random, pace: float) -> None:
    """Publish invalid messages that the metrics service must dead-letter unchanged."""
    known = _first_conversation(stage)
    unique = str(UUID(int=chance.getrandbits(128))).encode()
    bodies = [
        b"\xff\xfe" + unique,
        b"not json " + unique,
        b'["' + unique + b'"]',
        b'{"specversion":"1.0","id":"' + unique + b'"}',
        json.dumps({**known, "type": "campaign.conversation_logged.v99", "id": str(unique)}),
        json.dumps({**known, "data": {"unit": 5}, "subject": str(unique)}),
        json.dumps({**known, "position": -1, "subject": str(unique)}),
    ]
    _offer(stage, [body.encode() if isinstance(body, str) else body for body in bodies])


def huge(stage: Stage, chance: Random, pace: float) -> None:
    """Publish 10 MB of garbage, and an event with a 10 MB unknown field. Both are too large."""
    padded = json.dumps({**_first_conversation(stage), "unknown": "x" * TEN_MEGABYTES})
    _offer(stage, [chance.randbytes(16) + b"x" * TEN_MEGABYTES, padded.encode()])


def _offer(stage: Stage, bodies: Sequence[bytes]) -> None:
    """Publish messages that must become dead letters: whole, or their beginning if too large."""
    for body in bodies:
        is_oversized = len(body) > MAX_EVENT_BYTES
        stage.expect_dead_letter(body[:OVERSIZED_SAMPLE_BYTES] if is_oversized else body)
    stored = {"delivery_mode": 2}
    publish(stage, [("campaign.events", "conversation_logged", body, stored) for body in bodies])


def bad_headers(stage: Stage, chance: Random, pace: float) -> None:
    """Republish a valid event with headers and content types that crash a naive consumer."""
    body = json.dumps(_first_conversation(stage)).encode()
    oddities: list[dict[str, Any]] = [
        {"application_headers": {"nameko.call_id_stack": 5}},
        {"application_headers": {"nameko.call_id_stack": ["x"] * 5000}},
        {"content_type": "text/html"},
        {"content_type": "application/json", "content_encoding": "no-such-encoding"},
        {"content_type": "application/x-python-serialize"},
    ]
    publish(stage, [("campaign.events", "conversation_logged", body, odd) for odd in oddities])
    stage.offered_again += len(oddities)


FAULTS = [
    Fault("twice", "messages", twice),
    Fault("backwards", "messages", backwards),
    Fault("first-backwards", "services", first_backwards),
    Fault("shuffled", "messages", shuffled),
    Fault("late", "messages", late),
    Fault("poison", "messages", poison),
    Fault("huge", "messages", huge),
    Fault("bad-headers", "messages", bad_headers),
]
