"""Publishes a batch of events, and waits until the broker has confirmed them all.

The broker numbers a channel's messages from 1, and confirms them by that number, the *tag*. A
confirm of tag 7 with `multiple` set covers all messages up to 7.
"""

import time
from collections.abc import Sequence

import amqp
import kombu

from infra.core.errors import PublishRejected
from infra.events.feed_table import Entry
from infra.transport.rabbitmq.connections import declare_exchange, time_limit

MESSAGES_PER_YIELD = 50
"""Yield to other green threads after this many messages or confirms."""


class ConfirmChannel:
    """A connection that publishes a whole batch before it waits for the confirms."""

    def __init__(self, connection: amqp.Connection, exchange: str) -> None:
        self._exchange = exchange
        self._connection = connection
        try:
            with time_limit():
                self._channel = connection.channel()
                declare_exchange(self._channel, exchange)
                self._channel.confirm_select()
        except BaseException:
            self.drop()
            raise
        self._channel.events["basic_ack"].add(self._on_ack)
        self._channel.events["basic_nack"].add(self._on_nack)
        self._producer = kombu.Producer(self._channel, auto_declare=False)
        connection.on_blocked = self._on_blocked
        connection.on_unblocked = self._on_unblocked
        self._is_blocked = False
        self._last_tag = 0
        self._confirmed_up_to = 0
        self._unconfirmed_tags: set[int] = set()

    def publish(self, entries: Sequence[Entry], timeout: float) -> None:
        """Publish the entries and wait for the broker's confirms.

        Raises OSError if no confirm arrives for `timeout` seconds, and PublishRejected if the
        broker refuses an event.
        """
        for start in range(0, len(entries), MESSAGES_PER_YIELD):
            with time_limit():
                for entry in entries[start : start + MESSAGES_PER_YIELD]:
                    self._publish(entry)
            time.sleep(0)
        received = 0
        while self._unconfirmed_tags:
            try:
                self._connection.drain_events(timeout=timeout)
            except TimeoutError:
                if self._is_blocked:
                    raise PublishRejected("The broker has a memory or disk alarm.") from None
                raise
            received += 1
            if received % MESSAGES_PER_YIELD == 0:
                # Reading from a buffer never yields.
                time.sleep(0)

    def drop(self) -> None:
        """Close the connection without waiting for the broker, which may be unresponsive."""
        self._connection.collect()

    def _publish(self, entry: Entry) -> None:
        self._last_tag += 1
        self._unconfirmed_tags.add(self._last_tag)
        self._producer.publish(
            entry.body,
            exchange=self._exchange,
            routing_key=entry.name,
            content_type="application/json",
            content_encoding="utf-8",
            delivery_mode="persistent",
            message_id=str(entry.event_id),
        )

    def _on_ack(self, tag: int, multiple: bool) -> None:
        if multiple:
            self._unconfirmed_tags.difference_update(range(self._confirmed_up_to + 1, tag + 1))
            self._confirmed_up_to = tag
        else:
            self._unconfirmed_tags.discard(tag)

    def _on_nack(self, _tag: int, _multiple: bool) -> None:
        raise PublishRejected("A queue on the broker rejected an event.")

    def _on_blocked(self, _reason: str) -> None:
        self._is_blocked = True

    def _on_unblocked(self) -> None:
        self._is_blocked = False
