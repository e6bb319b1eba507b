"""Manages what external systems have on the broker.

Each has a user, two exchanges, any number of queues, and a policy that limits those queues. The
policy also marks the user as a subscriber.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import click

from infra.events.event import Fact
from infra.rabbitmq import topology, users
from infra.security.system_names import STANDALONE
from samtal.broker.amqp import queue_counts
from samtal.broker.management_api import ManagementApi

POLICY_PREFIX = "subscriber-"

STANDALONE_POLICY = {
    "name": "standalone-replies",
    "pattern": rf"^rpc\.reply-{STANDALONE}-",
    "apply-to": "queues",
    "priority": 0,
    "definition": {"max-length": 10_000, "overflow": "drop-head", "expires": 300_000},
}
"""A RabbitMQ policy that expires the unused reply queues of nameko's standalone RPC clients."""


@dataclass(frozen=True)
class SubscriberQueue:
    subscriber: str
    name: str
    events: list[str]
    waiting: int
    consumers: int
    max_events: int

    @property
    def is_full(self) -> bool:
        """Whether the queue drops its oldest event for each new one."""
        return self.waiting >= self.max_events


def load_limits(management: ManagementApi) -> dict[str, int]:
    """Return how many events each subscriber's queues may hold, by the subscriber's name."""
    return {
        policy["name"].removeprefix(POLICY_PREFIX): policy["definition"]["max-length"]
        for policy in management.get("policies", management.vhost) or []
        if policy["name"].startswith(POLICY_PREFIX)
    }


def find_user(management: ManagementApi, name: str) -> dict[str, Any] | None:
    """Return the broker's user, or None. Raises ClickException if it is not a subscriber."""
    # The exported definitions are sure to have the password's hash.
    everyone: list[dict[str, Any]] = management.get("definitions")["users"]
    user = next((each for each in everyone if each["name"] == name), None)
    if user and name not in load_limits(management):
        raise click.ClickException(f"{name} is a user with other permissions. Use another name.")
    return user


def save(
    management: ManagementApi,
    name: str,
    password_hash: str,
    events: Sequence[type[Fact]],
    max_events: int,
) -> None:
    """Create or update a subscriber's broker user, and a queue for `events` if any are given."""
    vhost = management.vhost
    definitions = users.definitions(vhost, [users.subscriber(name)], {})
    definitions["users"] = [users.account(users.subscriber(name), password_hash)]
    definitions["policies"] = [
        {
            "name": POLICY_PREFIX + name,
            "vhost": vhost,
            "pattern": users.owned_by(name),
            "apply-to": "queues",
            "priority": 0,
            # Rejecting new events would block the producer. Dropped ones remain in the feed.
            "definition": {"max-length": max_events, "overflow": "drop-head"},
        },
        {**STANDALONE_POLICY, "vhost": vhost},
    ]
    if events:
        queue = {"name": name, "vhost": vhost, "durable": True, "auto_delete": False}
        definitions["queues"] = [queue | {"arguments": topology.subscriber_queue(name).declared()}]
    for event in events:
        exchange = topology.exchange_of(event.event_source)
        definitions["bindings"] += [
            users.binding(vhost, exchange, event.routing_key(), name, "queue")
        ]
    management.load(definitions)


def remove(management: ManagementApi, name: str) -> None:
    """Delete the user, which closes its connections, and then everything that it owns."""
    management.delete("users", name)
    for kind in ("queues", "exchanges"):
        for owned in _list_owned(management, kind, name):
            management.delete(kind, management.vhost, owned)
    # The policy goes last, so that an interrupted removal can be repeated.
    management.delete("policies", management.vhost, POLICY_PREFIX + name)


def load_queues(management: ManagementApi, connection: Any) -> list[SubscriberQueue]:
    """Return the subscribers' queues that receive events.

    Queue counts are read over AMQP, because RabbitMQ is removing them from the management API.
    """
    queues = []
    for subscriber, limit in sorted(load_limits(management).items()):
        for name in _list_owned(management, "queues", subscriber):
            events = sorted(
                f"{binding['source'].removesuffix('.events')}.{binding['routing_key']}"
                for binding in management.get("queues", management.vhost, name, "bindings") or []
                if binding["source"].endswith(".events")
            )
            if events and (counts := queue_counts(connection, name)):
                queues.append(SubscriberQueue(subscriber, name, events, *counts, limit))
    return queues


def _list_owned(management: ManagementApi, kind: str, subscriber: str) -> list[str]:
    """Return the names of the subscriber's queues or exchanges.

    Exclusive queues are left out: only their connection can use them, and they end with it.
    """
    return sorted(
        each["name"]
        for each in management.get(kind, management.vhost) or []
        if re.search(users.owned_by(subscriber), each["name"]) and not each.get("exclusive")
    )
