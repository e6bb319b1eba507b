"""Two RPC clients: nameko's stock proxy, and one in pika that can send any message."""

import json
from collections.abc import Mapping
from typing import Any
from uuid import uuid4

import pika
from nameko.standalone.rpc import ClusterRpcProxy

from tests.support.process import TIMEOUT_SECONDS

EXCHANGE = "nameko-rpc"


def stock_proxy(uri: str, token: str | None, exchange: str = EXCHANGE) -> Any:
    """Return nameko's own client, as a context manager."""
    data = {} if token is None else {"auth_token": token}
    config = {"AMQP_URI": uri, "rpc_exchange": exchange}
    return ClusterRpcProxy(config, context_data=data, timeout=TIMEOUT_SECONDS)


class PlainCaller:
    """Speaks nameko's protocol, one call at a time."""

    def __init__(self, uri: str, name: str = "test", exchange: str = EXCHANGE) -> None:
        self.exchange = exchange
        self._connection = pika.BlockingConnection(pika.URLParameters(f"{uri}?heartbeat=0"))
        self.channel = self._connection.channel()
        self.key = str(uuid4())
        queue = f"rpc.reply-{name}-{self.key}"
        self.channel.queue_declare(queue, exclusive=True)
        self.channel.queue_bind(queue, exchange, self.key)
        self._replies = self.channel.consume(queue, True, inactivity_timeout=TIMEOUT_SECONDS)

    def call(self, address: str, token: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Call `service.method`, and return the reply with its `result` and `error`."""
        self.send(address, payload(**arguments), headers={"nameko.auth_token": token})
        return self.reply()

    def send(self, address: str | bytes, body: bytes, **properties: Any) -> None:
        """Publish a message without waiting for its reply."""
        usual = {"content_type": "application/json", "reply_to": self.key}
        self.channel.basic_publish(
            self.exchange, address, body, pika.BasicProperties(**usual | properties)
        )

    def reply(self) -> dict[str, Any]:
        _, _, body = next(self._replies)
        assert body is not None, "The call got no reply."
        found: dict[str, Any] = json.loads(body)
        return found

    def close(self) -> None:
        self._connection.close()


def payload(**arguments: Any) -> bytes:
    return json.dumps({"args": [], "kwargs": arguments}).encode()
