"""Receives messages from a queue while the previous batch is being handled."""

from collections.abc import Callable
from functools import partial
from threading import Event as Signal

import eventlet

from infra.events.subscription import Message
from infra.rabbitmq.body_reader import Address, BodyTransport, body_handler, read_frames
from infra.rabbitmq.connections import connect, time_limit
from infra.rabbitmq.topology import event_type_of

PREFETCH = 24_000
"""The maximum number of unacknowledged messages. Each uses up to 2 kB of memory."""

MESSAGES_PER_YIELD = 100
"""Yield to other threads after this many messages, since buffered reads never yield."""

BATCH_INTERVAL_SECONDS = 0.002
"""How long to wait for more messages to join a batch."""

HEARTBEAT_SECONDS = 3


class Deliveries:
    def __init__(
        self,
        uri: str,
        queue: str,
        read: Callable[[bytes, str | None], Message],
        on_redelivered: Callable[[], None],
    ) -> None:
        self._read_message = read
        self._on_redelivered = on_redelivered
        self._messages: list[Message] = []
        self._arrived = Signal()
        self._last_tag = 0
        self._error: Exception | None = None
        self._connection = connect(
            uri, HEARTBEAT_SECONDS, BodyTransport, frame_handler=partial(body_handler, self._add)
        )
        try:
            with time_limit():
                self._channel = self._connection.channel()
                self._channel.basic_qos(0, PREFETCH, False)
                self._channel.basic_consume(queue)
        except BaseException:
            self._connection.collect()
            raise
        self._threads = [eventlet.spawn(self._run, work) for work in (self._read, self._beat)]

    def take(self, limit: int, timeout: float) -> list[Message]:
        """Return up to `limit` messages, or an empty list after `timeout` seconds.

        If the connection has failed, raises its error.
        """
        if self._arrived.wait(timeout):
            eventlet.sleep(BATCH_INTERVAL_SECONDS)
        self.check()
        batch, self._messages = self._messages[:limit], self._messages[limit:]
        # Delivery tags are sequential per channel, and this channel has only one consumer.
        self._last_tag += len(batch)
        if not self._messages:
            self._arrived.clear()
        return batch

    def acknowledge(self) -> None:
        self._channel.basic_ack(self._last_tag, multiple=True)

    def check(self) -> None:
        """Raise the connection's error if it has failed."""
        if self._error is not None:
            raise self._error

    def close(self) -> None:
        """Close the connection. The broker redelivers any unacknowledged messages."""
        for thread in self._threads:
            thread.kill()
        try:
            if self._error is None:
                with time_limit():
                    self._connection.close()
        finally:
            self._connection.collect()

    def _run(self, work: Callable[[], None]) -> None:
        try:
            work()
        except Exception as error:
            # `take` re-raises the error in the thread that handles the messages.
            self._error = error
            self._arrived.set()

    def _read(self) -> None:
        read_frames(self._connection)

    def _beat(self) -> None:
        while True:
            eventlet.sleep(HEARTBEAT_SECONDS / 3)
            self._connection.heartbeat_tick()

    def _add(self, body: bytes, address: Address, is_redelivered: bool) -> None:
        self._messages.append(self._read_message(body, event_type_of(*address)))
        if len(self._messages) == 1:
            self._arrived.set()
        if is_redelivered:
            self._on_redelivered()
        if len(self._messages) % MESSAGES_PER_YIELD == 0:
            eventlet.sleep(0)
