"""The `@rpc` decorator, for methods that nameko clients call with a token.

It replaces nameko's RPC entrypoint and uses the same protocol. nameko's version cannot start
without the broker. It also hangs on an unresponsive broker and crashes on a malformed call.

Embedded mode has no broker, so the `call` function invokes the methods directly.
"""

import sys
import time
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from typing import Any

import amqp
import eventlet
import structlog
from nameko.exceptions import MalformedRequest, MethodNotFound
from nameko.extensions import Entrypoint, SharedExtension
from nameko.rpc import Responder, get_rpc_exchange

from infra.config import SERVICES
from infra.context import Context, working_on
from infra.formats import json
from infra.ids import new_id
from infra.observability import tracing
from infra.rabbitmq.connections import AMQP_ERRORS, Nodes, connect, time_limit
from infra.rabbitmq.topology import RPC_EXCHANGE

log = structlog.get_logger("infra.service.rpc")

embedded_servers: dict[str, "RpcServer"] = {}
"""The RPC servers of this process in embedded mode, by service name."""

MAX_CALLS = 100
"""The maximum number of concurrent RPC calls per service."""

CONTENT_TYPE = "application/json"
HEARTBEAT_SECONDS = 10
RETRY_SECONDS = 1.0


class RpcServer(SharedExtension):
    """Serves RPC calls from the broker, and reconnects after an outage."""

    def __init__(self) -> None:
        self.methods: dict[str, RpcEntrypoint] = {}
        self._calls = eventlet.GreenPool(MAX_CALLS)
        self._stopping = False

    def start(self) -> None:
        if self.container.settings.embedded:
            embedded_servers[self.container.service_name] = self
        else:
            self._nodes = Nodes(self.container.settings.amqp_uri)
            self._thread = self.container.spawn_managed_thread(self._run)

    def stop(self) -> None:
        """Answer the calls in progress, then disconnect."""
        self._stopping = True
        if not self.container.settings.embedded:
            self._thread.wait()

    def _run(self) -> None:
        is_connected = True
        while not self._stopping:
            try:
                # Find a responsive node, then reconnect to it with heartbeats enabled.
                self._nodes.connect().collect()
                connection = connect(self._nodes.at, HEARTBEAT_SECONDS)
                try:
                    is_connected = True
                    self._consume(connection)
                finally:
                    connection.collect()
            except AMQP_ERRORS as error:
                if is_connected:
                    log.warning("rpc_disconnected", error=str(error)[:300])
                is_connected = False
                eventlet.sleep(RETRY_SECONDS)

    def _consume(self, connection: amqp.Connection) -> None:
        service = self.container.service_name
        queue = f"rpc-{service}"
        with time_limit():
            channel = connection.channel()
            channel.auto_decode = False
            channel.exchange_declare(RPC_EXCHANGE, "topic", durable=True, auto_delete=False)
            channel.queue_declare(queue, durable=True, auto_delete=False)
            channel.queue_bind(queue, RPC_EXCHANGE, f"{service}.*")
            channel.basic_qos(0, MAX_CALLS, False)
            channel.basic_consume(queue, callback=partial(self._calls.spawn, self._answer))
        while not self._stopping:
            with suppress(TimeoutError):
                connection.drain_events(timeout=0.2)
            connection.heartbeat_tick()
        self._calls.waitall()
        with time_limit():
            # Closing waits until the broker has received every acknowledgement.
            connection.close()

    def _answer(self, message: amqp.Message) -> None:
        """Run an RPC call and send the reply. Messages that cannot be answered are dropped."""
        if self._stopping:
            # The message stays unacknowledged, so the broker redelivers it to another replica.
            return
        reply_to = message.properties.get("reply_to")
        # A `reply_to` that names a service method would turn the reply into a call. The broker
        # forbids services to make calls.
        is_method = str(reply_to).partition(".")[0] in SERVICES
        # If the connection is lost, the message stays unacknowledged and is redelivered.
        with suppress(*AMQP_ERRORS):
            if not reply_to or is_method or message.properties.get("content_type") != CONTENT_TYPE:
                log.warning("call_dropped")
            else:
                self._send_result(message)
            message.channel.basic_ack(message.delivery_tag)

    def _send_result(self, message: amqp.Message) -> None:
        result = exc_info = None
        try:
            result = self._run_call(message)
        except Exception:
            exc_info = sys.exc_info()
        exchange = get_rpc_exchange({})
        Responder(self._nodes.at, exchange, "json", message).send_response(result, exc_info)

    def _run_call(self, message: amqp.Message) -> Any:
        name = message.delivery_info["routing_key"].rpartition(".")[2]
        if name not in self.methods:
            raise MethodNotFound(name)
        request = json.loads(bytes(message.body))
        if not isinstance(request, dict) or not {"args", "kwargs"} <= request.keys():
            raise MalformedRequest("The message has no `args` or `kwargs`.")
        headers = message.headers or {}
        context_data = {key.removeprefix("nameko."): value for key, value in headers.items()}
        return self.methods[name].run(request["args"], request["kwargs"], context_data)


class RpcEntrypoint(Entrypoint):
    """Runs a service method for callers whose token has `scope`.

    The token is read from the `token` key of nameko's context data.
    """

    server = RpcServer()

    def __init__(self, scope: str) -> None:
        super().__init__()
        self.scope = scope

    def setup(self) -> None:
        self.server.methods[self.method_name] = self

    def stop(self) -> None:
        self.server.stop()

    def run(self, args: Any, kwargs: Any, context_data: Mapping[str, Any]) -> Any:
        """Authorise and run the method, and return its result as plain JSON types."""
        self.check_signature(args, kwargs)
        service = self.container.service_name
        token = context_data.get("token")
        caller = self.container.tokens.caller(f"Bearer {token}" if token else None)
        caller.require(self.scope)
        caller.check_resource(())
        parent = context_data.get("traceparent")
        span = tracing.start(service, f"call {self.method_name}", "SERVER", parent)
        correlation = context_data.get("correlation_id")
        if not isinstance(correlation, str) or len(correlation) > 64:
            correlation = str(new_id())
        about = Context(correlation, None, tracing.header(span), service)
        about = about.of(caller.subject, caller.unit)
        started = time.perf_counter()
        error = None
        with working_on(about):
            try:
                method = getattr(self.container.new_service(self, caller), self.method_name)
                return json.plain(method(*args, **kwargs))
            except Exception as raised:
                error = type(raised).__name__
                raise
            finally:
                tracing.finish(span)
                ms = round((time.perf_counter() - started) * 1000, 2)
                log.info("call_answered", method=self.method_name, ms=ms, error=error)


rpc = RpcEntrypoint.decorator


def call(service: str, method: str, *args: Any, token: str, **kwargs: Any) -> Any:
    """Call an RPC method of a service in this process. Works only in embedded mode.

    The method's exceptions propagate. Raises LookupError for an unknown service or method.
    """
    return embedded_servers[service].methods[method].run(args, kwargs, {"token": token})
