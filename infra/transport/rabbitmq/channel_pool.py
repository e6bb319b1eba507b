"""Lends the channels on which RPC calls and replies are sent, and reuses their connections."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress

import amqp

from infra.transport.rabbitmq.connections import AMQP_ERRORS, Nodes, time_limit

MAX_IDLE = 8
"""The maximum number of idle connections that a pool keeps open."""


class ChannelPool:
    """Lends channels, each on a connection of its own.

    py-amqp's `connection.collect()` drops a connection without waiting for the broker.
    """

    def __init__(self, uri: str) -> None:
        self._nodes = Nodes(uri)
        self._idle: list[amqp.Connection] = []

    @contextmanager
    def borrow(self) -> Iterator[amqp.Channel]:
        """Yield a new channel. After an error in the block, its connection is dropped."""
        channel = self._open()
        connection = channel.connection
        try:
            yield channel
            with suppress(*AMQP_ERRORS), time_limit():
                channel.close()
                if len(self._idle) < MAX_IDLE:
                    self._idle.append(connection)
        finally:
            if connection not in self._idle:
                connection.collect()

    def close(self) -> None:
        while self._idle:
            self._idle.pop().collect()

    def _open(self) -> amqp.Channel:
        if self._idle:
            with suppress(*AMQP_ERRORS):
                return _open_channel(self._idle.pop())
            # The other idle connections are probably dead too.
            self.close()
        return _open_channel(self._nodes.connect())


def _open_channel(connection: amqp.Connection) -> amqp.Channel:
    try:
        with time_limit():
            channel = connection.channel()
    except BaseException:
        connection.collect()
        raise
    channel.auto_decode = False
    return channel
