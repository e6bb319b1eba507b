"""Takes RPC calls from the broker and sends the replies.

One thread consumes the service's queue of calls, and starts a thread for each call. That thread
runs the method, publishes the reply, and only then acknowledges the call. If the process or its
connection dies before that, the broker delivers the call again.

The queue is normally the service's main queue. While the broker node with that queue is down, the
server consumes a spare queue instead (see `CallQueues`). In embedded mode there is no broker, and a
client calls `answer` directly.

This replaces nameko's own consumer, which cannot start without the broker, hangs on an
unresponsive broker, and crashes on a malformed call.
"""

import errno
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import amqp
import eventlet
import structlog
from amqp.spec import Basic
from eventlet.semaphore import Semaphore
from nameko.exceptions import MethodNotFound
from nameko.extensions import SharedExtension

from infra.core.errors import TooLarge
from infra.formats import json
from infra.observability import outages
from infra.security import context
from infra.transport.rabbitmq.channel_pool import ChannelPool
from infra.transport.rabbitmq.connections import AMQP_ERRORS, Nodes, declare_exchange, time_limit
from infra.transport.rabbitmq.topology import (
    RPC_EXCHANGE,
)
from infra.transport.rpc.call_queues import CallQueues
from infra.transport.rpc.messages import (
    MAX_MESSAGE_BYTES,
    has_valid_reply_address,
    permitted_method,
    publish_json,
    serialise_error,
)
from infra.transport.workers import Resources, spawn_thread

log = structlog.get_logger(__name__)

embedded_servers: dict[str, "RpcServer"] = {}
"""The RPC servers of this process in embedded mode, by service name."""

MAX_CALLS = 500
"""The maximum number of unanswered RPC calls that a service takes from the broker."""

HEARTBEAT_SECONDS = 10
RETRY_SECONDS = 1.0
REPLY_TIMEOUT_SECONDS = 60.0

MAX_CONCURRENT_REPLIES = 2
"""How many replies are published at once. Each needs a connection to the broker of its own."""

REBIND_INTERVAL_SECONDS = 8.0
"""How often the queue's binding is renewed. A failed renewal reveals a hung or isolated node."""


class RpcServer(SharedExtension):
    """Serves RPC calls from the broker, and reconnects after an outage."""

    resources = Resources()

    def __init__(self) -> None:
        self.methods: dict[str, Any] = {}
        """The `RpcEntrypoint` of each method, by name. Each entrypoint adds itself at setup."""
        self.calls = eventlet.GreenPool(MAX_CALLS)
        self._replying = Semaphore(MAX_CONCURRENT_REPLIES)
        self._stopping = False
        self._last_delivery_tag = 0
        """The broker's number for the last call received. It counts from 1 on each new channel."""

    def start(self) -> None:
        uri = self.resources.settings.amqp_uri
        if uri is None:  # Embedded mode has no broker.
            embedded_servers[self.container.service_name] = self
        else:
            self._nodes = Nodes(uri)
            self._channels = ChannelPool(uri)
            self._queues = CallQueues(self.container.service_name, self._channels)
            self._thread = spawn_thread(self.container, self._consume_and_reconnect)

    def stop(self) -> None:
        """Answer the calls in progress, then disconnect."""
        self._stopping = True
        if self.resources.settings.embedded:
            embedded_servers.pop(self.container.service_name, None)
            self.calls.waitall()
        else:
            self._thread.wait()
            self.calls.waitall()
            self._channels.close()

    def answer(self, method: str | None, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        """Run a call, and return the reply in nameko's format. Errors are part of the reply.

        `method` is None if `permitted_method` has refused the call. It then counts as unknown.
        """
        context.begin(context.Context(service=self.container.service_name))
        try:
            if method is None or method not in self.methods:
                log.info("call_answered", error="MethodNotFound", code="not_found")
                raise MethodNotFound("The service has no such method. See its /docs.")
            result = self.methods[method].handle_call(payload, headers)
        except Exception as error:
            return _error_reply(error)
        return b'{"error":null,"result":%s}' % result  # `result` is JSON already.

    def _consume_and_reconnect(self) -> None:
        while not self._stopping:
            try:
                connection = self._nodes.connect(HEARTBEAT_SECONDS)
                try:
                    self._consume(connection)
                finally:
                    connection.collect()  # Drops it, whereas `close` would wait for the broker.
            except AMQP_ERRORS as error:
                outages.broker(self.container.service_name).failed(error, self)
                eventlet.sleep(RETRY_SECONDS)

    def _consume(self, connection: amqp.Connection) -> None:
        """Take calls on this connection, until the service stops or has to reconnect."""
        is_main_usable = self._queues.try_declare_main()
        queue = self._queues.main if is_main_usable else self._queues.spare
        self._last_delivery_tag = 0
        with time_limit():
            control_channel = _open_control_channel(connection)
            channel = connection.channel()
            channel.auto_decode = False
            if not is_main_usable:
                self._queues.declare_spare(channel)
                log.warning("rpc_queue_lost")
            self._queues.direct_calls_to(queue, control_channel)
            channel.basic_qos(prefetch_size=0, prefetch_count=MAX_CALLS, a_global=False)
            consumer_tag = channel.basic_consume(queue, callback=self._receive)
        outages.broker(self.container.service_name).succeeded(self)
        try:
            if is_main_usable:
                self._serve_main_queue(control_channel)
            else:
                self._serve_spare_queue(control_channel)
            self._finish_calls_and_close(channel, consumer_tag)
        except Exception as error:
            if not _is_decoding_error(error):
                raise
            self._drop_undecodable_call(channel)

    def _serve_main_queue(self, control_channel: amqp.Channel) -> None:
        """Take calls until the service stops."""
        while True:
            self._receive_for(REBIND_INTERVAL_SECONDS, control_channel.connection)
            if self._stopping:
                return
            self._queues.direct_calls_to(self._queues.main, control_channel)

    def _serve_spare_queue(self, control_channel: amqp.Channel) -> None:
        """Take calls until the service stops, or the main queue is usable again."""
        while True:
            # This runs in another thread, because it hangs for seconds if the node is still down.
            declaring_main = eventlet.spawn(self._queues.try_declare_main)
            self._receive_for(REBIND_INTERVAL_SECONDS, control_channel.connection)
            if self._stopping:
                return
            is_main_usable = declaring_main.wait()
            if is_main_usable:
                self._queues.direct_calls_to(self._queues.main, control_channel)
                return
            self._queues.direct_calls_to(self._queues.spare, control_channel)

    def _receive_for(self, seconds: float, connection: amqp.Connection) -> None:
        """Let py-amqp pass the arriving calls to `_receive`. Returns early if the service stops."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with suppress(TimeoutError):
                connection.drain_events(timeout=0.2)
            connection.heartbeat_tick()
            if self._stopping:
                return

    def _finish_calls_and_close(self, channel: amqp.Channel, consumer_tag: str) -> None:
        connection = channel.connection
        with time_limit():
            # New calls go to the other replicas while this one finishes its own.
            channel.basic_cancel(consumer_tag)
        self.calls.waitall()
        with time_limit():
            # Closing waits until the broker has received every acknowledgement.
            connection.close()

    def _drop_undecodable_call(self, channel: amqp.Channel) -> None:
        """Reject the call that py-amqp could not decode, so that it is not redelivered."""
        log.warning("call_dropped", reason="Its headers cannot be decoded.")
        # The call never reached `_receive`, so it is the one after the last that did.
        channel.basic_reject(self._last_delivery_tag + 1, requeue=False)
        self.calls.waitall()
        eventlet.sleep(RETRY_SECONDS)

    def _receive(self, message: amqp.Message) -> None:
        self._last_delivery_tag = message.delivery_tag
        # A message that stays unacknowledged is redelivered to another replica.
        if not self._stopping:
            self.calls.spawn(self._answer_and_acknowledge, message)

    def _answer_and_acknowledge(self, message: amqp.Message) -> None:
        context.begin(context.Context(service=self.container.service_name))
        if has_valid_reply_address(message):
            method = permitted_method(message, self.container.service_name)
            body = self.answer(method, bytes(message.body or b""), message.headers or {})
            self._reply(message, body if len(body) <= MAX_MESSAGE_BYTES else _refuse_reply())
        else:
            log.warning("call_dropped", reason="It has no valid reply address.")
        # If the connection is lost, the message stays unacknowledged and is redelivered.
        if message.channel.connection is not None:
            with suppress(*AMQP_ERRORS):
                message.channel.basic_ack(message.delivery_tag)

    def _reply(self, call: amqp.Message, body: bytes) -> None:
        """Publish the reply to a call. Retry during an outage, but not if the broker refuses it."""
        exchange = str(call.delivery_info["exchange"])
        reply_to = call.properties["reply_to"]
        correlation_id = call.properties.get("correlation_id")
        deadline = time.monotonic() + REPLY_TIMEOUT_SECONDS
        while time.monotonic() < deadline:
            try:
                with self._replying, self._channels.borrow() as channel, time_limit():
                    channel.confirm_select()
                    publish_json(channel, body, exchange, reply_to, correlation_id=correlation_id)
                    channel.wait([Basic.Ack, Basic.Nack], callback=_check_confirm)
            except (amqp.exceptions.MessageNacked, amqp.NotFound, amqp.AccessRefused):
                break
            except AMQP_ERRORS:
                if self._stopping:
                    break
                eventlet.sleep(RETRY_SECONDS)
            else:
                return
        log.warning("call_dropped", reason="The broker did not take the reply.")


def _error_reply(error: Exception) -> bytes:
    return json.dumps({"result": None, "error": serialise_error(error)})


def _refuse_reply() -> bytes:
    """Return the error that replaces a reply which the broker would refuse."""
    detail = f"The reply is larger than {MAX_MESSAGE_BYTES} bytes. Ask for less, or use HTTP."
    return _error_reply(TooLarge(detail))


def _open_control_channel(connection: amqp.Connection) -> amqp.Channel:
    """Open a channel for commands that the broker may refuse, and declare the exchange on it.

    The broker closes a channel on which it refuses a command, so the consumer must use another.
    """
    channel = connection.channel()
    # If the service's user may not declare the exchange, the broker's definitions have created it.
    with suppress(amqp.AccessRefused):
        declare_exchange(channel, RPC_EXCHANGE)
    return channel


def _is_decoding_error(error: Exception) -> bool:
    """Whether py-amqp failed on a message's headers, rather than on the connection.

    It has no error class for that. Its parser raises whatever Python raises, such as RecursionError
    for deeply nested headers, so any error that is not a connection's counts.
    """
    if not isinstance(error, AMQP_ERRORS):
        return True
    is_huge_timestamp = isinstance(error, OSError) and error.errno == errno.EOVERFLOW
    return is_huge_timestamp or isinstance(error, amqp.FrameSyntaxError)


def _check_confirm(method: tuple[int, int], *_: object) -> None:
    if method == Basic.Nack:
        raise amqp.exceptions.MessageNacked
