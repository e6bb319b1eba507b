"""Connects to the nodes of a RabbitMQ cluster, with time limits.

Publishing and RPC use kombu and py-amqp, the library below it. Consuming events uses pika, which is
faster (see docs/contributing/architecture.md). `Nodes` chooses the node for both.
"""

from collections.abc import Callable
from typing import TypeVar
from urllib.parse import urlsplit

import amqp
import eventlet
from kombu.connection import Connection
from kombu.exceptions import OperationalError

from infra.config.server_trust import authorities_file
from infra.core.errors import DeclarationConflict

AMQP_ERRORS = (OSError, amqp.AMQPError, OperationalError)
SILENCE_TIMEOUT_SECONDS = 3.0
"""How long to wait for the broker to respond."""

FIRST_CONNECT_TIMEOUT_SECONDS = 1.0
"""The short connection timeout with which each node of a cluster is tried first."""

TIMEOUT_STEP_SECONDS = 0.17
"""How much `Nodes.answer_timeout` grows with each reconnection that has got no answer."""


Opened = TypeVar("Opened")


def time_limit(seconds: float = SILENCE_TIMEOUT_SECONDS) -> eventlet.Timeout:
    """Return a context manager that raises OSError after `seconds`."""
    return eventlet.Timeout(seconds, OSError("the broker does not answer"))


class Nodes:
    """The nodes of a broker: one URI, or several separated by semicolons.

    A node can accept a connection and then hang. The caller therefore waits for the node's first
    real answer for only `answer_timeout` seconds. If the answer comes, the caller reports that with
    `note_answer`. Otherwise it connects again, and then gets the next node.
    """

    def __init__(self, uri: str) -> None:
        self._uris = [part for part in uri.split(";") if part]
        """The nodes, with the most recently used one last."""
        self._unreachable: set[str] = set()
        self._connects_since_answer = 0

    def connect(self, heartbeat: int = 0) -> amqp.Connection:
        """Open a connection for kombu to the first node that responds."""
        # The inner `connect` is the module's function, which connects to a single node.
        return self.connect_with(lambda uri, seconds: connect(uri, heartbeat, seconds))

    def connect_with(self, open_connection: Callable[[str, float], Opened]) -> Opened:
        """Call `open_connection(uri, seconds)` until a node responds, or raise the last error.

        With several nodes, a first pass uses a short timeout and a second pass the full timeout.
        """
        self._connects_since_answer += 1
        last_error: Exception = OSError("no broker is named")
        timeouts = [SILENCE_TIMEOUT_SECONDS]
        if len(self._uris) > 1:
            timeouts.insert(0, FIRST_CONNECT_TIMEOUT_SECONDS)
        for seconds in timeouts:
            for uri in self._most_promising_first():
                try:
                    connection = open_connection(uri, seconds)
                except AMQP_ERRORS as error:
                    last_error = error
                    self._unreachable.add(uri)
                else:
                    self._note_connected(uri)
                    return connection
        raise last_error

    def _most_promising_first(self) -> list[str]:
        """Order the nodes. The one last used comes late, since it may be why we must reconnect."""
        reachable = [uri for uri in self._uris if uri not in self._unreachable]
        unreachable = [uri for uri in self._uris if uri in self._unreachable]
        return reachable + unreachable

    def _note_connected(self, uri: str) -> None:
        self._unreachable.discard(uri)
        self._uris.remove(uri)
        self._uris.append(uri)

    @property
    def answer_timeout(self) -> float:
        """How many seconds to wait for a response from the connected node.

        In a cluster, a new connection gets 1.17 seconds, so that a node that hangs is soon left.
        The next ones get 1.34, 1.51 and so on up to 3, in case the whole cluster is merely slow.
        """
        if len(self._uris) == 1 or not self.awaits_first_answer:
            return SILENCE_TIMEOUT_SECONDS
        seconds = FIRST_CONNECT_TIMEOUT_SECONDS + TIMEOUT_STEP_SECONDS * self._connects_since_answer
        return min(SILENCE_TIMEOUT_SECONDS, seconds)

    @property
    def awaits_first_answer(self) -> bool:
        """Whether the caller has connected, but has not yet seen that the node works."""
        return self._connects_since_answer > 0

    def note_answer(self) -> None:
        """Record that the connected node works, and clear the list of unreachable nodes."""
        self._connects_since_answer = 0
        self._unreachable.clear()


def connect(
    uri: str, heartbeat: int = 0, seconds: float = SILENCE_TIMEOUT_SECONDS
) -> amqp.Connection:
    """Connect to one node through kombu, within `seconds`.

    If heartbeats are enabled, the caller must call `heartbeat_tick` more than once per heartbeat
    interval.
    """
    # With these options, kombu checks the certificate and the host name, as pika does.
    options = {"server_hostname": urlsplit(uri).hostname, "ca_certs": authorities_file()}
    tls = options if uri.startswith("amqps:") else False
    client = Connection(uri, connect_timeout=seconds, heartbeat=heartbeat, ssl=tls)
    with time_limit(seconds):
        # kombu's `connection` property would sleep for two seconds after an error and retry.
        return client.transport.establish_connection()


def declare_exchange(channel: amqp.Channel, name: str) -> None:
    """Declare a topic exchange as nameko does. Raises DeclarationConflict if it differs."""
    try:
        channel.exchange_declare(name, "topic", durable=True, auto_delete=False)
    except amqp.PreconditionFailed as error:
        raise DeclarationConflict("exchange", name, error.reply_text) from error
