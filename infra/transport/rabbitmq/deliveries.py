"""Receives messages from a queue while the previous batch is being handled.

The connection's thread decodes each message and adds it to a list. The consumer's thread calls
`take` to get a batch from that list, and `acknowledge` once it has handled the batch.
"""

import time
from collections.abc import Callable
from threading import Event as Signal
from typing import NamedTuple

from pika.channel import Channel
from pika.spec import Basic

from infra.core.errors import DecodeError
from infra.events.event import MAX_EVENT_BYTES
from infra.events.subscription import Message, UndecodableMessage
from infra.transport.rabbitmq.consumer_connection import NO_REPLY, ConsumerConnection
from infra.transport.rabbitmq.topology import event_type_of

PREFETCH = 24_000
"""The maximum number of unacknowledged messages. Each uses up to 2 kB of memory."""

MESSAGES_PER_YIELD = 100
"""Yield to other threads after this many messages, since buffered reads never yield."""

BATCH_INTERVAL_SECONDS = 0.002
"""How long to wait for more messages to join a batch."""

BACKLOG_INTERVAL_SECONDS = 0.05
MIN_BACKLOG_ARRIVALS = 100
"""If this many messages arrive in one interval, the queue is taken to have a backlog."""

MAX_BACKLOG_INTERVALS = 40
"""Limits the wait for a batch to two seconds, because a shutdown has to wait for it too."""

OVERSIZED_SAMPLE_BYTES = 1000
"""How much of an oversized message is kept, to help the operator find its sender."""


class Fetched(NamedTuple):
    messages: list[Message]
    """One message, or none if the queue is empty."""
    earlier_deliveries: int
    """How often the broker has delivered the message before."""


class Deliveries:
    """The messages of one queue. `read` decodes a body, given the type that it was routed as."""

    def __init__(
        self,
        connection: ConsumerConnection,
        queue: str,
        read: Callable[[bytes, str | None], Message],
        on_redelivered: Callable[[], None],
    ) -> None:
        self._connection = connection
        self._queue = queue
        self._read = read
        self._on_redelivered = on_redelivered
        self._messages: list[Message] = []
        self._arrived = Signal()
        # The broker numbers a channel's messages 1, 2, 3 and so on. These are the numbers (tags) of
        # the last message that has arrived, and of the last one that `take` has returned.
        self._received_tag = 0
        self._taken_tag = 0

    def fetch_one(self) -> Fetched:
        """Ask the broker for the next message alone. Call this only before `start`."""
        reply = self._connection.ask(Channel.basic_get, self._queue)
        if reply == NO_REPLY:
            return Fetched([], earlier_deliveries=0)
        channel, delivery, properties, body = reply
        self._receive(channel, delivery, properties, body)
        count = (properties.headers or {}).get("x-delivery-count")
        earlier_deliveries = count if isinstance(count, int) else 0
        return Fetched(self.take(limit=1, timeout=0), earlier_deliveries)

    def start(self) -> None:
        """Let the broker send messages as they come."""
        self._connection.ask(Channel.basic_qos, prefetch_count=PREFETCH)
        self._connection.ask(Channel.basic_consume, self._queue, self._receive)

    def take(self, limit: int, timeout: float) -> list[Message]:
        """Return up to `limit` messages, or an empty list after `timeout` seconds.

        If the connection has failed, raises its error.
        """
        if self._arrived.wait(timeout):
            time.sleep(BATCH_INTERVAL_SECONDS)
            self._wait_for_backlog(limit)
        self._connection.check()
        # Green threads switch only when they wait, so no message can arrive during these lines.
        batch = self._messages[:limit]
        self._messages = self._messages[limit:]
        # If message 10 was the last to arrive and 3 remain, the batch ends with message 7.
        self._taken_tag = self._received_tag - len(self._messages)
        if not self._messages:
            self._arrived.clear()
        return batch

    def _wait_for_backlog(self, limit: int) -> None:
        """Wait for as long as messages pour in and the batch is not full.

        Large batches clear a backlog faster, because much of a batch's cost is fixed. For example,
        metrics updates nearly as many counters for a small batch as for a large one.
        """
        count_before = 0
        for _ in range(MAX_BACKLOG_INTERVALS):
            count = len(self._messages)
            has_backlog = count - count_before >= MIN_BACKLOG_ARRIVALS
            if count >= limit or not has_backlog:
                return
            count_before = count
            time.sleep(BACKLOG_INTERVAL_SECONDS)

    def acknowledge(self) -> None:
        """Acknowledge every message that has been taken."""
        self._connection.send(Channel.basic_ack, self._taken_tag, multiple=True)

    def _receive(
        self, _channel: Channel, delivery: Basic.Deliver, _properties: object, body: bytes
    ) -> None:
        try:
            # pika gives bytes for a routing key that is not UTF-8.
            sent_as = event_type_of(delivery.exchange, str(delivery.routing_key))
            is_oversized = len(body) > MAX_EVENT_BYTES
            self._messages.append(_oversized(body) if is_oversized else self._read(body, sent_as))
        except Exception as error:
            # This is a fault in our own code, which pika would report as a lost connection.
            self._connection.fail(error)
        self._received_tag = delivery.delivery_tag
        if len(self._messages) == 1:
            self._arrived.set()
        if delivery.redelivered:
            self._on_redelivered()
        if len(self._messages) % MESSAGES_PER_YIELD == 0:
            time.sleep(0)


def _oversized(body: bytes) -> UndecodableMessage:
    """Turn a message into a dead letter without parsing it, which can take 20 times its size.

    Nothing is lost by cutting it short. If it is a real event, the feed delivers it whole.
    """
    error = DecodeError(f"the message has {len(body)} bytes, and the limit is {MAX_EVENT_BYTES}")
    return UndecodableMessage(body[:OVERSIZED_SAMPLE_BYTES], error)
