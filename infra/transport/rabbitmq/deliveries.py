"""Receives messages from a queue while the previous batch is being handled."""

import time
from collections.abc import Callable
from threading import Event as Signal

from pika.channel import Channel
from pika.spec import Basic

from infra.events.subscription import Message
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from infra.transport.rabbitmq.topology import event_type_of

PREFETCH = 24_000
"""The maximum number of unacknowledged messages. Each uses up to 2 kB of memory."""

MESSAGES_PER_YIELD = 100
"""Yield to other threads after this many messages, since buffered reads never yield."""

BATCH_INTERVAL_SECONDS = 0.002
"""How long to wait for more messages to join a batch."""

BACKLOG_INTERVAL_SECONDS = 0.05
MAX_BACKLOG_INTERVALS = 40
"""A batch grows while each interval adds MESSAGES_PER_YIELD. Shutdown waits, hence the limit."""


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
        self._received_tag = 0
        self._taken_tag = 0

    def fetch_one(self) -> tuple[list[Message], int]:
        """Return the next message, if any, and its redelivery count. Call it before `start`."""
        reply = self._connection.ask(Channel.basic_get, self._queue)
        if not reply:
            return [], 0
        channel, delivery, properties, body = reply
        self._receive(channel, delivery, properties, body)
        count = (properties.headers or {}).get("x-delivery-count")
        return self.take(1, 0), count if isinstance(count, int) else 0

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
            # Let a backlog fill the batch, since a small one writes nearly as many counters.
            seen = 0
            for _ in range(MAX_BACKLOG_INTERVALS):
                if not seen + MESSAGES_PER_YIELD <= len(self._messages) < limit:
                    break
                seen = len(self._messages)
                time.sleep(BACKLOG_INTERVAL_SECONDS)
        self._connection.check()
        # Green threads switch only when they wait, so no message can arrive during these lines.
        batch = self._messages[:limit]
        self._messages = self._messages[limit:]
        # Delivery tags are sequential per channel, and this channel has only one consumer.
        self._taken_tag = self._received_tag - len(self._messages)
        if not self._messages:
            self._arrived.clear()
        return batch

    def acknowledge(self) -> None:
        """Acknowledge every message that has been taken."""
        self._connection.send(Channel.basic_ack, self._taken_tag, multiple=True)

    def _receive(
        self, _channel: Channel, delivery: Basic.Deliver, _properties: object, body: bytes
    ) -> None:
        try:
            # pika gives bytes for a routing key that is not UTF-8.
            sent_as = event_type_of(delivery.exchange, str(delivery.routing_key))
            self._messages.append(self._read(body, sent_as))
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
