"""Takes RPC calls from the broker and sends the replies.

nameko's own consumer cannot start without the broker. It also hangs on an unresponsive broker, and
crashes on a malformed call.

A queue for calls lives on one broker node. While that node is away, the service uses a spare queue
on another node, as decision 0006 explains.
"""

import errno
import re
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import amqp
import eventlet
import structlog
from amqp.spec import Basic
from eventlet.semaphore import Semaphore
from kombu import Producer
from nameko.exceptions import MethodNotFound, serialize
from nameko.extensions import SharedExtension

from infra.config import SERVICES
from infra.core.errors import PROBLEMS, Problem
from infra.formats import json
from infra.observability import outages
from infra.security import context
from infra.transport.rabbitmq.connections import (
    AMQP_ERRORS,
    ChannelPool,
    Nodes,
    declare_exchange,
    time_limit,
)
from infra.transport.rabbitmq.topology import (
    INTERNAL_PREFIX,
    RPC_EXCHANGE,
    SUBSCRIBER_RPC_EXCHANGE,
    rpc_queue_of,
    spare_queue_of,
)
from infra.transport.workers import Resources, spawn_thread

log = structlog.get_logger(__name__)

embedded_servers: dict[str, "RpcServer"] = {}
"""The RPC servers of this process in embedded mode, by service name."""

MAX_CALLS = 500
"""The maximum number of unanswered RPC calls that a service takes from the broker."""

CONTENT_TYPE = "application/json"
HEARTBEAT_SECONDS = 10
RETRY_SECONDS = 1.0
REPLY_TIMEOUT_SECONDS = 60.0

ROUTE_INTERVAL_SECONDS = 8.0
"""How often the route to the queue is renewed, which also reveals a silent or isolated node."""

SPARE_ARGUMENTS = {"x-queue-type": "classic", "x-expires": 30_000}
"""An unused spare queue expires, so that the next one is created on a node that is alive."""


class RpcServer(SharedExtension):
    """Serves RPC calls from the broker, and reconnects after an outage."""

    resources = Resources()

    def __init__(self) -> None:
        self.methods: dict[str, Any] = {}
        self.calls = eventlet.GreenPool(MAX_CALLS)
        self._replying = Semaphore(2)
        self._stopping = False
        self._last_tag = 0

    def start(self) -> None:
        uri = self.resources.settings.amqp_uri
        if uri is None:
            embedded_servers[self.container.service_name] = self
        else:
            self._nodes = Nodes(uri)
            self._channels = ChannelPool(uri)
            self._main = rpc_queue_of(self.container.service_name)
            self._spare = spare_queue_of(self.container.service_name)
            self._thread = spawn_thread(self.container, self._run)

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

    def answer(self, method: str, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        """Run a call, and return the reply in nameko's format. Errors are part of the reply."""
        context.begin(context.Context(service=self.container.service_name))
        try:
            if method not in self.methods:
                log.info("call_answered", error="MethodNotFound", code="not_found")
                raise MethodNotFound("The service has no such method. See its /docs.")
            result = self.methods[method].handle_call(payload, headers)
        except Exception as error:
            return json.dumps({"result": None, "error": _serialise(error)})
        return b'{"error":null,"result":%s}' % result

    def _run(self) -> None:
        while not self._stopping:
            try:
                connection = self._nodes.connect(HEARTBEAT_SECONDS)
                try:
                    self._consume(connection)
                finally:
                    connection.collect()
            except AMQP_ERRORS as error:
                outages.broker(self.container.service_name).failed(error, self)
                eventlet.sleep(RETRY_SECONDS)

    def _consume(self, connection: amqp.Connection) -> None:
        service = self.container.service_name
        queue = self._main if self._declare_main() else self._spare
        self._last_tag = 0
        with time_limit():
            # A refusal resets its channel, so the consumer has a channel of its own.
            control = connection.channel()
            # Without the permission, the exchange comes from the broker's definitions.
            with suppress(amqp.AccessRefused):
                declare_exchange(control, RPC_EXCHANGE)
            channel = connection.channel()
            channel.auto_decode = False
            if queue == self._spare:
                channel.queue_declare(
                    queue, durable=True, auto_delete=False, arguments=SPARE_ARGUMENTS
                )
                channel.queue_bind(queue, self._spare, f"{service}.*")
                log.warning("rpc_queue_lost")
            self._route(control, queue)
            channel.basic_qos(0, MAX_CALLS, False)
            consumer = channel.basic_consume(queue, callback=self._receive)
        outages.broker(service).succeeded(self)
        try:
            self._take_calls(control, queue)
            with time_limit():
                # New calls go to the other replicas while this one finishes its own.
                channel.basic_cancel(consumer)
            self.calls.waitall()
            with time_limit():
                # Closing waits until the broker has received every acknowledgement.
                connection.close()
        except Exception as error:
            if not _is_decoding_error(error):
                raise
            # py-amqp cannot decode the message after the last one received. Drop it and reconnect.
            log.warning("call_dropped", reason="Its headers cannot be decoded.")
            channel.basic_reject(self._last_tag + 1, requeue=False)
            self.calls.waitall()
            eventlet.sleep(RETRY_SECONDS)

    def _take_calls(self, control: amqp.Channel, queue: str) -> None:
        """Take calls until the service stops, or can return from the spare queue to the main."""
        connection = control.connection
        probe = None
        while True:
            if queue == self._spare:
                # It has its own thread, because declaring a lost queue hangs until the time limit.
                probe = eventlet.spawn(self._declare_main)
            deadline = time.monotonic() + ROUTE_INTERVAL_SECONDS
            while time.monotonic() < deadline:
                with suppress(TimeoutError):
                    connection.drain_events(timeout=0.2)
                connection.heartbeat_tick()
                if self._stopping:
                    return
            if probe is not None and probe.wait():
                self._route(control, self._main)
                return
            self._route(control, queue)

    def _declare_main(self) -> bool:
        """Declare the main queue, and return whether its node answered."""
        with suppress(*AMQP_ERRORS), self._channels.borrow() as channel, time_limit():
            channel.queue_declare(self._main, durable=True, auto_delete=False)
            return True
        return False

    def _route(self, control: amqp.Channel, queue: str) -> None:
        """Send new calls to `queue`. The spare queue gets them while the main one is unbound."""
        binding = self._main, RPC_EXCHANGE, f"{self.container.service_name}.*"
        with time_limit(HEARTBEAT_SECONDS / 2):
            if queue == self._main:
                control.queue_bind(*binding)
            else:
                # RabbitMQ 3.10 refuses this, but has suspended the binding by itself.
                with suppress(amqp.NotFound):
                    control.queue_unbind(*binding)

    def _receive(self, message: amqp.Message) -> None:
        self._last_tag = message.delivery_tag
        # A message that stays unacknowledged is redelivered to another replica.
        if not self._stopping:
            self.calls.spawn(self._handle, message)

    def _handle(self, message: amqp.Message) -> None:
        context.begin(context.Context(service=self.container.service_name))
        reply_to = message.properties.get("reply_to")
        # A `reply_to` that names a service method would turn the reply into a call.
        is_method = str(reply_to).partition(".")[0] in SERVICES
        exchange = str(message.delivery_info["exchange"])
        is_rpc = exchange == RPC_EXCHANGE or re.fullmatch(SUBSCRIBER_RPC_EXCHANGE, exchange)
        if not reply_to or is_method or not is_rpc:
            log.warning("call_dropped", reason="It has no valid reply address.")
        else:
            method = _method_of(message, self.container.service_name)
            body = self.answer(method, bytes(message.body or b""), message.headers or {})
            correlation = message.properties.get("correlation_id")
            self._reply(exchange, reply_to, body, correlation)
        # If the connection is lost, the message stays unacknowledged and is redelivered.
        if message.channel.connection is not None:
            with suppress(*AMQP_ERRORS):
                message.channel.basic_ack(message.delivery_tag)

    def _reply(self, exchange: str, reply_to: str, body: bytes, correlation_id: str | None) -> None:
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


def _method_of(message: amqp.Message, service: str) -> str:
    """Return the method that an RPC message calls, or "" if it may have evaded access control.

    The broker checks only the routing key that a message is published with, but a `CC` header or
    dead-lettering can deliver it under another key. An external system controls its own exchange,
    so calls to internal methods are accepted only from Samtal's exchange.
    """
    addressee, _, method = str(message.delivery_info["routing_key"]).partition(".")
    if method.startswith(INTERNAL_PREFIX) and message.delivery_info["exchange"] != RPC_EXCHANGE:
        return ""
    return method if addressee == service and "x-death" not in (message.headers or {}) else ""


def _is_decoding_error(error: Exception) -> bool:
    # A timestamp far in the future gives EOVERFLOW.
    is_overflow = isinstance(error, OSError) and error.errno == errno.EOVERFLOW
    is_syntax = isinstance(error, amqp.FrameSyntaxError)
    return is_overflow or is_syntax or not isinstance(error, AMQP_ERRORS)


def publish_json(
    channel: amqp.Channel, body: bytes, exchange: str, key: str, **options: Any
) -> None:
    """Publish a call or a reply, as a transient message, since it may hold personal data."""
    options |= {"content_type": CONTENT_TYPE, "content_encoding": "utf-8"}
    Producer(channel).publish(body, key, exchange=exchange, delivery_mode="transient", **options)


def _check_confirm(method: tuple[int, int], *_: object) -> None:
    if method == Basic.Nack:
        raise amqp.exceptions.MessageNacked


def _serialise(error: Exception) -> Any:
    if not isinstance(error, Problem):
        return serialize(error)
    # nameko's clients show only the type and the text, so the text has the code and the fields.
    fields = [f"{name}: {' '.join(texts)}" for name, texts in error.errors.items()]
    more = [f"{name}: {value}" for name, value in error.more.items()]
    text = "\n".join([f"{error.code}: {error}", *fields, *more])
    # The name of a subclass, such as Erased, could say more than the HTTP response does.
    kind = PROBLEMS.get(error.status, Problem)
    names = {"exc_type": kind.__name__, "exc_path": f"{kind.__module__}.{kind.__name__}"}
    return serialize(Exception(text)) | names | {"problem": error.document()}
