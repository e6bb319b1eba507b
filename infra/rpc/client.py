"""The dependency provider for calling another service."""

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any
from uuid import uuid4
from weakref import WeakKeyDictionary

import amqp
import eventlet
from nameko.exceptions import deserialize
from nameko.extensions import DependencyProvider

from infra.errors import PROBLEMS, Conflict, Problem, Unauthorized, Unavailable
from infra.formats import json
from infra.observability import outages
from infra.rabbitmq.connections import AMQP_ERRORS, ChannelPool
from infra.rabbitmq.topology import RPC_EXCHANGE
from infra.rpc.server import embedded_servers, json_message
from infra.workers import Resources


class RpcClient(DependencyProvider):
    """Provides a function that calls a method of another service and returns its JSON result.

        call_membership = RpcClient("membership")
        ...
        self.call_membership("get_unit", token, code="1280")

    The function raises the method's Problem. It raises Unavailable if there is no reply within
    `timeout_seconds`; the method may still have run. Never call it inside a write transaction.
    """

    resources = Resources()

    def __init__(self, service: str, timeout_seconds: float = 10.0) -> None:
        self._service = service
        self._timeout_seconds = timeout_seconds

    def setup(self) -> None:
        uri = self.resources.settings.amqp_uri
        self._channels = None if uri is None else ChannelPool(uri)
        self._reply_keys = WeakKeyDictionary[amqp.Connection, str]()

    def stop(self) -> None:
        if self._channels is not None:
            self._channels.close()

    def get_dependency(self, worker_ctx: Any) -> Callable[..., Any]:
        # A reference to the worker itself would form a cycle, which keeps its arguments in memory.
        return partial(self._call, worker_ctx.context_data)

    def _call(self, context: dict[str, Any], method: str, token: str, /, **arguments: Any) -> Any:
        data = context | {"auth_token": token}
        data |= {"caller": None, "client": None, "pause": None}
        headers = {f"nameko.{key}": value for key, value in data.items() if value is not None}
        payload = json.dumps({"args": [], "kwargs": arguments})
        unavailable = Unavailable(f"{self._service} does not answer. Try again in a few seconds.")
        caller = self.container.service_name
        outage = outages.calls(caller, self._service)
        try:
            with eventlet.Timeout(self._timeout_seconds, unavailable):
                reply = json.loads(self._send(method, payload, headers))
        except (Unavailable, *AMQP_ERRORS) as error:
            is_broker = self._channels is not None and isinstance(error, OSError)
            (outages.broker(caller) if is_broker else outage).failed(error)
            raise unavailable from None
        refusal = reply["error"] and _error_of(reply["error"])
        # Only a rejected token counts as an outage. The other service logs other errors itself.
        if isinstance(refusal, Unauthorized):
            outage.failed(refusal)
        else:
            outage.succeeded()
        if refusal:
            raise refusal
        return reply["result"]

    def _send(self, method: str, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        if self._channels is None:
            if self._service not in embedded_servers:
                raise OSError("the service does not run in this process")
            server = embedded_servers[self._service]
            # The call goes on in its own thread if the time limit interrupts this one.
            return bytes(server.calls.spawn(server.answer, method, payload, headers).wait())
        call_id, replies = str(uuid4()), list[amqp.Message]()
        # The broker drops a call that no service has taken when the time is up.
        expiration = str(round(self._timeout_seconds * 1000))
        properties = {"application_headers": headers, "expiration": expiration}
        with self._channels.borrow() as channel:
            key = self._reply_key(channel)
            channel.basic_consume(self._reply_queue(key), no_ack=True, callback=replies.append)
            call = json_message(payload, reply_to=key, correlation_id=call_id, **properties)
            channel.basic_publish(call, RPC_EXCHANGE, f"{self._service}.{method}", mandatory=True)
            # An earlier call that was redelivered has left a second reply.
            while not (own := [each for each in replies if _is_reply(each, call_id)]):
                channel.connection.drain_events()
        return bytes(own[0].body)

    def _reply_key(self, channel: amqp.Channel) -> str:
        """Return the routing key of this connection's reply queue.

        The queue is reused for all calls, because a cluster is slow to declare a queue.
        """
        if channel.connection not in self._reply_keys:
            key = str(uuid4())
            channel.queue_declare(self._reply_queue(key), exclusive=True, auto_delete=False)
            channel.queue_bind(self._reply_queue(key), RPC_EXCHANGE, key)
            self._reply_keys[channel.connection] = key
        return self._reply_keys[channel.connection]

    def _reply_queue(self, key: str) -> str:
        return f"rpc.reply-{self.container.service_name}-{key}"


def _is_reply(message: amqp.Message, call_id: str) -> bool:
    return bool(message.properties.get("correlation_id") == call_id)


def _error_of(error: Mapping[str, Any]) -> Exception:
    if "problem" not in error:
        return deserialize(error)  # type: ignore[no-any-return]
    more = dict(error["problem"])
    kind = PROBLEMS.get(more.pop("status"), Problem)
    code, detail = more.pop("type"), more.pop("detail", "")
    problem = Conflict(code, detail) if kind is Conflict else kind(detail)
    problem.code, problem.errors = code, more.pop("errors", {})
    problem.more = {name: value for name, value in more.items() if name != "title"}
    return problem
