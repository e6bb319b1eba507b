"""The names and arguments of our exchanges and queues.

Exchanges are durable and have no arguments, so plain nameko subscribers can declare them too.

A queue must be declared only by its own subscriber. A missing queue tells the subscriber that it
has missed events, so it catches up from the feeds at once. If somebody else recreated the queue,
the subscriber would not notice.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field

from infra.events.event import type_of
from infra.security.system_names import NAME

RPC_EXCHANGE = "nameko-rpc"
"""The exchange for RPC calls between Samtal's services. External systems cannot access it."""

SPARE_RPC_EXCHANGE = "nameko-rpc.spare"
"""The alternate exchange of RPC_EXCHANGE, which gets a call only if no queue is bound for it."""

SUBSCRIBER_RPC_EXCHANGE_PATTERN = rf"{NAME.pattern}\.rpc"
"""A regular expression for the names that `rpc_exchange_of` returns."""

INTERNAL_PREFIX = "internal_"
"""The prefix of the RPC methods that only Samtal's own services may call."""

DELIVERY_LIMIT = 200
"""How many times a message is delivered before the broker dead-letters it."""

NO_DELIVERY_LIMIT = 1_000_000_000
"""An effectively unlimited delivery limit. RabbitMQ 4 otherwise defaults to 20."""


@dataclass(frozen=True, slots=True)
class Queue:
    """A durable quorum queue."""

    name: str
    arguments: Mapping[str, object] = field(default_factory=dict)

    def declared(self) -> dict[str, object]:
        return {"x-queue-type": "quorum", **self.arguments}


def exchange_of(service: str) -> str:
    """The name of the topic exchange that only `service` publishes to."""
    return f"{service}.events"


def rpc_exchange_of(subscriber: str) -> str:
    """Return the name of the exchange for one external system's RPC calls and replies.

    Each system has its own, because nameko needs permission to declare the exchange, and that
    permission would let a system intercept all calls on a shared exchange.
    """
    return f"{subscriber}.rpc"


def rpc_queue_of(service: str) -> str:
    return f"rpc-{service}"


def spare_queue_of(service: str) -> str:
    """Return the name shared by a service's spare queue for calls and that queue's exchange."""
    return f"{rpc_queue_of(service)}.spare"


def event_type_of(exchange: str, key: str) -> str | None:
    """Return the event type implied by a message's exchange and routing key.

    Returns None for the default exchange, where only the operator can publish.
    """
    return type_of(exchange.removesuffix(".events"), key) if exchange else None


def queue_of(subscription: str) -> str:
    return f"{subscription}.subscription"


def dead_letter_queue_of(subscription: str) -> str:
    """Return the name shared by a subscription's dead-letter queue and its fanout exchange.

    The broker moves a message there after DELIVERY_LIMIT deliveries, for example if it crashes the
    process. An event on which a handler merely fails is stored in the database instead.

    A dedicated exchange is needed because services may not use the default exchange.
    """
    return f"{queue_of(subscription)}.dead"


def queues(subscription: str) -> tuple[Queue, Queue]:
    """Return the subscription's dead-letter queue and its main queue, in that order."""
    arguments = {
        "x-delivery-limit": DELIVERY_LIMIT,
        "x-dead-letter-exchange": dead_letter_queue_of(subscription),
        "x-dead-letter-strategy": "at-least-once",
        "x-overflow": "reject-publish",
    }
    dead = Queue(dead_letter_queue_of(subscription), {"x-delivery-limit": NO_DELIVERY_LIMIT})
    return dead, Queue(queue_of(subscription), arguments)


def subscriber_queue(name: str) -> Queue:
    """Define the queue from which an external system reads events.

    It has no dead-letter queue, so a delivery limit would drop the events that the system hands
    back, for example while its database is down.
    """
    return Queue(name, {"x-delivery-limit": NO_DELIVERY_LIMIT})
