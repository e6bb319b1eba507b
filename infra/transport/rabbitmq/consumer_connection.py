"""The connection on which a service consumes events.

pika's `SelectConnection` works with callbacks, which its event loop runs. Here that loop has a
thread of its own (a green thread, in a service), so that it receives messages and sends heartbeats
while the consumer handles a batch. `ConsumerConnection` gives the consumer ordinary blocking calls:

    connection.open_channel()
    connection.ask(Channel.queue_declare, "metrics.subscription", passive=True)

`ask` hands the method to the event loop, and waits until a callback puts the reply in a queue.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from queue import Queue
from threading import Event, Thread
from typing import Any

import pika
from pika.exceptions import ChannelClosedByBroker

from infra.config.server_trust import tls_context
from infra.transport.rabbitmq.connections import SILENCE_TIMEOUT_SECONDS

HEARTBEAT_SECONDS = 3
MAX_SILENT_SECONDS = 5
"""The silence after which the broker counts as gone. pika's own check takes up to 16 seconds."""


Reply = tuple[Any, ...]
"""The arguments with which pika called a callback."""

NO_REPLY: Reply = ()


class Refused(OSError):
    """The broker has refused a command and closed the channel. `errno` is AMQP's reply code."""


class LenientProperties(pika.BasicProperties):
    """Message properties that leave out what cannot be decoded.

    pika otherwise drops the connection, for example over a timestamp header in milliseconds, and
    the broker would deliver that message again and again.
    """

    def decode(self, encoded: bytes, offset: int = 0) -> "LenientProperties":
        with suppress(Exception):
            super().decode(encoded, offset)
        return self


# pika has no setting for the class, so importing this module replaces it for the whole process.
pika.spec.props[pika.BasicProperties.INDEX] = LenientProperties


class ConsumerConnection:
    """A connection with one channel, which keeps receiving while its owner handles a batch.

    pika's objects may be used only in the thread of its event loop. The owner therefore passes
    methods of `pika.channel.Channel` to `ask` and `send`. Every failure of the broker or the
    network is raised as OSError, also if connecting takes more than `seconds`.

    The connection is in one of three states, which `_error` tells apart:

    - None: it works.
    - Refused: the broker has closed only the channel. `open_channel` makes it work again.
    - Any other error: it has failed for good, and every further call raises that error.
    """

    def __init__(self, uri: str, seconds: float = SILENCE_TIMEOUT_SECONDS) -> None:
        self._replies: Queue[Reply] = Queue()
        self._error: Exception | None = None
        parameters = pika.URLParameters(uri)
        if parameters.ssl_options:
            parameters.ssl_options = pika.SSLOptions(tls_context())
        parameters.heartbeat = HEARTBEAT_SECONDS
        parameters.virtual_host = parameters.virtual_host or "/"  # As kombu reads amqp://host//.
        self._connection = pika.SelectConnection(
            parameters,
            on_open_callback=self._on_open,
            on_open_error_callback=self._on_closed,
            on_close_callback=self._on_closed,
        )
        self._loop = self._connection.ioloop
        # pika's own time limit does not cover looking up the host's name.
        self._deadline = self._loop.call_later(seconds, self._give_up)
        self._loop_ended = Event()
        Thread(target=self._run, daemon=True).start()
        self._wait()  # Until the connection is open or has failed.

    def open_channel(self) -> None:
        """Open the channel. Call this first, and again to continue after Refused."""
        if isinstance(self._error, Refused):
            self._error = None
            self._replies = Queue()  # Nobody may have read the wake-up that the refusal sent.
        self.check()
        self._loop.add_callback_threadsafe(self._open_channel)
        self._wait()

    def ask(self, method: Callable[..., object], *args: Any, **options: Any) -> Reply:
        """Call a method of the channel, and wait for the broker's reply.

        Returns NO_REPLY for a `basic_get` on an empty queue.
        """
        self.send(method, *args, **options, callback=self._reply)
        return self._wait()

    def send(self, method: Callable[..., object], *args: Any, **options: Any) -> None:
        """Call a method of the channel without waiting. A refusal is raised by a later call."""

        def call() -> None:
            if self._channel.is_open:
                method(self._channel, *args, **options)

        self.check()
        self._loop.add_callback_threadsafe(call)

    def fail(self, error: Exception) -> None:
        """Make the owner's current or next call raise `error`, unless there was an earlier one."""
        self._error = self._error or error
        self._wake_owner()

    def check(self) -> None:
        """Raise the connection's error if it has failed."""
        if self._error is not None:
            raise self._error

    def close(self, wait_seconds: float = 0) -> None:
        """Close the connection. The broker redelivers any unacknowledged messages."""
        if not self._connection.is_closed:
            self._loop.add_callback_threadsafe(self._close)
            # Not `Thread.join`, whose time limit eventlet turns into an error from Python 3.13.
            self._loop_ended.wait(wait_seconds)

    def _wait(self) -> Reply:
        reply = self._replies.get()
        self.check()
        return reply

    # The remaining methods run in the thread of the event loop.

    def _run(self) -> None:
        try:
            self._loop.start()
        except Exception as error:
            self.fail(error)
        finally:
            self._loop.close()
            self._loop_ended.set()

    def _reply(self, *arguments: Any) -> None:
        self._replies.put(arguments)

    def _wake_owner(self) -> None:
        self._replies.put(NO_REPLY)

    def _on_open(self, _connection: object) -> None:
        self._loop.remove_timeout(self._deadline)
        self._watch_silence(bytes_before=0, silent_seconds=0)
        self._wake_owner()

    def _watch_silence(self, bytes_before: int, silent_seconds: int) -> None:
        """Run once a second, and give up if nothing has been received for too many runs.

        It counts its runs instead of reading a clock, so that a pause of this process is not
        mistaken for the broker's silence.
        """
        received = self._connection.bytes_received
        silent_seconds = silent_seconds + 1 if received == bytes_before else 0
        if silent_seconds >= MAX_SILENT_SECONDS:
            self._give_up()
        else:
            self._loop.call_later(1, partial(self._watch_silence, received, silent_seconds))

    def _open_channel(self) -> None:
        if self._connection.is_open:
            channel = self._connection.channel(on_open_callback=self._reply)
            self._channel = channel
            channel.add_on_close_callback(self._on_channel_closed)
            cancelled = "the broker cancelled the consumer: it timed out, or its queue was deleted"
            channel.add_on_cancel_callback(lambda _: self.fail(OSError(cancelled)))
            # `basic_get` does not call its callback if the queue is empty, so `ask` would hang.
            channel.add_callback(
                lambda _: self._wake_owner(), [pika.spec.Basic.GetEmpty], one_shot=False
            )

    def _on_channel_closed(self, _channel: object, reason: Exception) -> None:
        if isinstance(reason, ChannelClosedByBroker):
            self.fail(Refused(reason.reply_code, reason.reply_text))

    def _give_up(self) -> None:
        self.fail(OSError("the broker does not answer"))
        self._close()

    def _close(self) -> None:
        if not (self._connection.is_closing or self._connection.is_closed):
            self._connection.close()

    def _on_closed(self, _connection: object, reason: Exception) -> None:
        if isinstance(self._error, Refused):
            # Replace the refusal with a final error, since no channel can be opened any more.
            self._error = None
        self.fail(OSError(repr(reason)))
        self._loop.stop()
