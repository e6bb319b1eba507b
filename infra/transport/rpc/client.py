"""The dependency provider for calling another service."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVar
from uuid import uuid4
from weakref import WeakKeyDictionary

import amqp
import eventlet
import structlog
from marshmallow import ValidationError
from nameko.exceptions import BadRequest, RemoteError, deserialize
from nameko.extensions import DependencyProvider

from infra import tracing
from infra.config import SERVICES
from infra.contracts.call import Call, CallFailed, Request, Response
from infra.core.errors import PROBLEMS, Conflict, Problem, Unavailable
from infra.formats import json
from infra.observability import outages
from infra.transport.rabbitmq.channel_pool import ChannelPool
from infra.transport.rabbitmq.connections import AMQP_ERRORS
from infra.transport.rabbitmq.topology import INTERNAL_PREFIX, RPC_EXCHANGE
from infra.transport.rpc.call_queues import CLASSIC
from infra.transport.rpc.messages import publish_json
from infra.transport.rpc.server import embedded_servers
from infra.transport.workers import Resources
from infra.validation.schema import dump, schema_of

log = structlog.get_logger(__name__)

LOCAL_CONTEXT_KEYS = ("caller", "client", "pause", "span")
"""The keys of a worker's context data that hold Python objects, which a call does not pass on."""

Name = TypeVar("Name", bound=str)


@dataclass(frozen=True)
class Rpc:
    """Calls other services on behalf of one worker. Never use it inside a transaction."""

    send: Callable[..., Any]
    """`send(service, method, token, **arguments)` calls an API operation, and returns its JSON."""
    sign_token: Callable[[], str]

    def ask(self, call: Call[Request, Response], request: Request) -> Response:
        """Make an internal call with this service's own token, and return the response.

        Raises Unavailable if the other service cannot answer now; the call may still have run. An
        error that is not in `call.raises` is logged, and raised as CallFailed.
        """
        method = INTERNAL_PREFIX + call.name
        body = dump(call.request, request)
        try:
            reply = self.send(call.service, method, self.sign_token(), body=body)
            response: Response = schema_of(call.response, ignore_unknown=True).load(reply)
        except (Problem, BadRequest, RemoteError, ValidationError) as error:
            if isinstance(error, (Unavailable, *call.raises)):
                raise
            cause = error.code if isinstance(error, Problem) else type(error).__name__
            log.error("call_failed", callee=call.service, method=method, error=cause)
            raise CallFailed(
                f"{call.service} is running, but the call {call.name} failed ({cause}). "
                "Ask the operator to look for call_failed in the log."
            ) from None
        return response

    def ask_each(
        self, calls: Mapping[str, Call[Request, Response]], request: Request
    ) -> dict[str, Response]:
        """Make the calls in parallel, and return the available services' responses by service."""
        return gather([*calls], lambda service: self.ask(calls[service], request))


def gather(services: Sequence[Name], ask: Callable[[Name], Response]) -> dict[Name, Response]:
    """Run `ask` for each service in parallel, and leave out the services that are unavailable."""

    def attempt(service: Name) -> Response | Problem:
        try:
            return ask(service)
        except Problem as problem:
            return problem  # eventlet would print an error that ends a thread.

    responses = {}
    for service, outcome in zip(
        services, eventlet.GreenPool().imap(attempt, services), strict=True
    ):
        if not isinstance(outcome, Problem):
            responses[service] = outcome
        elif not isinstance(outcome, Unavailable):
            raise outcome
    return responses


class RpcClient(DependencyProvider):
    """Provides an `Rpc`, whose calls wait for a reply for at most `timeout_seconds`."""

    resources = Resources()

    def __init__(self, timeout_seconds: float = 10.0) -> None:
        self._timeout_seconds = timeout_seconds

    def setup(self) -> None:
        uri = self.resources.settings.amqp_uri
        self._pools = {service: ChannelPool(uri) for service in SERVICES} if uri else {}
        self._reply_keys = WeakKeyDictionary[amqp.Connection, str]()

    def stop(self) -> None:
        for pool in self._pools.values():
            pool.close()

    def get_dependency(self, worker_ctx: Any) -> Rpc:
        sign_token = partial(self.resources.tokens.for_service, self.container.service_name)
        # A reference to the worker itself would form a cycle, which keeps its arguments in memory.
        return Rpc(partial(self._call, worker_ctx.context_data), sign_token)

    def _call(
        self, context: dict[str, Any], service: str, method: str, token: str, /, **arguments: Any
    ) -> Any:
        headers = _headers_of(context | {"auth_token": token})
        payload = json.dumps({"args": [], "kwargs": arguments})
        unavailable = Unavailable(f"{service} does not answer. Try again in a few seconds.")
        caller = self.container.service_name
        outage = outages.calls(caller, service)
        span = tracing.start_step(f"call {service}.{method}")
        try:
            with tracing.finishing(span), eventlet.Timeout(self._timeout_seconds, unavailable):
                reply = json.loads(self._send(service, method, payload, headers))
        except (Unavailable, *AMQP_ERRORS) as error:
            broker_down = not self.resources.settings.embedded and isinstance(error, OSError)
            if broker_down:
                outages.broker(caller).failed(error)
            else:
                outage.failed(error)
            raise unavailable from None
        outage.succeeded()
        if reply["error"]:
            raise _error_of(reply["error"])
        return reply["result"]

    def _send(self, service: str, method: str, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        if self.resources.settings.embedded:
            return _send_in_process(service, method, payload, headers)
        return self._send_through_broker(service, method, payload, headers)

    def _send_through_broker(
        self, service: str, method: str, payload: bytes, headers: Mapping[str, Any]
    ) -> bytes:
        call_id = str(uuid4())
        replies = list[amqp.Message]()
        # The broker drops a call that no service has taken when the time is up.
        options = {"headers": headers, "expiration": self._timeout_seconds, "mandatory": True}
        with self._pools[service].borrow() as channel:
            key = self._ensure_reply_queue(channel)
            channel.basic_consume(self._reply_queue_name(key), no_ack=True, callback=replies.append)
            options |= {"reply_to": key, "correlation_id": call_id}
            publish_json(channel, payload, RPC_EXCHANGE, f"{service}.{method}", **options)
            # The queue may also hold a second reply to an earlier call that was redelivered.
            while not (matching := [reply for reply in replies if _is_reply(reply, call_id)]):
                channel.connection.drain_events()
        return bytes(matching[0].body)

    def _ensure_reply_queue(self, channel: amqp.Channel) -> str:
        """Declare this connection's reply queue if it has none, and return its routing key.

        The queue is reused for all calls, because a cluster is slow to declare a queue.
        """
        if channel.connection not in self._reply_keys:
            key = str(uuid4())
            queue = self._reply_queue_name(key)
            channel.queue_declare(queue, exclusive=True, auto_delete=False, arguments=CLASSIC)
            channel.queue_bind(queue, RPC_EXCHANGE, key)
            self._reply_keys[channel.connection] = key
        return self._reply_keys[channel.connection]

    def _reply_queue_name(self, key: str) -> str:
        return f"rpc.reply-{self.container.service_name}-{key}"


def _send_in_process(
    service: str, method: str, payload: bytes, headers: Mapping[str, Any]
) -> bytes:
    if service not in embedded_servers:
        raise OSError("the service does not run in this process")
    server = embedded_servers[service]
    # The call goes on in its own thread if the time limit interrupts this one.
    return bytes(server.calls.spawn(server.answer, method, payload, headers).wait())


def _headers_of(context_data: Mapping[str, Any]) -> dict[str, Any]:
    return {
        f"nameko.{key}": value
        for key, value in context_data.items()
        if key not in LOCAL_CONTEXT_KEYS and value is not None
    }


def _is_reply(message: amqp.Message, call_id: str) -> bool:
    return bool(message.properties.get("correlation_id") == call_id)


def _error_of(error: Mapping[str, Any]) -> Exception:
    """Rebuild the exception that the other service raised, from the error in its reply."""
    if "problem" not in error:
        return deserialize(error)  # type: ignore[no-any-return]
    document = dict(error["problem"])
    kind = PROBLEMS.get(document.pop("status"), Problem)
    code = document.pop("type")
    detail = document.pop("detail", "")
    problem = Conflict(code, detail) if kind is Conflict else kind(detail)
    problem.code = code
    problem.errors = document.pop("errors", {})
    problem.more = {name: value for name, value in document.items() if name != "title"}
    return problem
