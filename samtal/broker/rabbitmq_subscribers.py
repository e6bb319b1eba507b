"""Manages the RabbitMQ users and queues of subscribers: other systems that receive events.

Each subscriber has a user, and a policy that limits its queues. By default, Samtal creates one
queue for the subscriber. A trusted subscriber gets two exchanges, and declares its own queues.

The policy also marks a user as a subscriber: `atlas` is one if the policy `subscriber-atlas`
exists. "Definitions" are RabbitMQ's JSON format for importing and exporting users, queues and more.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

import click

from infra.config import SERVICES
from infra.events.event import routing_key, type_of
from infra.transport.rabbitmq import topology
from samtal.broker import definitions_json, users
from samtal.broker.amqp import queue_counts
from samtal.broker.management_api import ManagementApi

SUBSCRIBER_SCOPE = "broker:subscriber"
"""Marks a subscriber's connection, so that the doctor notices if the broker has lost its user."""

TRUSTED_SCOPE = "broker:trusted"
EVENT_EXCHANGES = tuple(map(topology.exchange_of, SERVICES))

DEFAULT_USER_LIMITS = {"max-connections": 10, "max-channels": 20}
TRUSTED_USER_LIMITS = {"max-connections": 200, "max-channels": 1000}
"""A trusted subscriber's limits. They are high, as nameko connects once per publishing worker."""

POLICY_PREFIX = "subscriber-"

STANDALONE_POLICY = {
    "name": "standalone-replies",
    "pattern": users.STANDALONE_PREFIX,
    "apply-to": "queues",
    "priority": 0,
    "definition": {"max-length": 10_000, "overflow": "drop-head", "expires": 300_000},
}
"""A RabbitMQ policy that expires the unused reply queues of nameko's standalone RPC clients."""


@dataclass(frozen=True)
class Grant:
    """The event types that a system may read, and whether it may declare its own queues."""

    events: frozenset[str] = frozenset()
    is_trusted: bool = False

    @classmethod
    def of_connection(cls, scopes: Collection[str], events: Collection[str]) -> "Grant":
        """Return the broker access that a system with these scopes and event types should have."""
        return cls(frozenset(events), TRUSTED_SCOPE in scopes)

    def exceeds(self, other: "Grant") -> bool:
        """Return whether this grant allows anything that `other` does not."""
        has_more_events = not self.events.issubset(other.events)
        has_more_trust = self.is_trusted and not other.is_trusted
        return has_more_events or has_more_trust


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


def is_subscriber(management: ManagementApi, name: str) -> bool:
    return name in load_limits(management)


def find_user(management: ManagementApi, name: str) -> dict[str, Any] | None:
    """Return the RabbitMQ user with this name and its password's hash, or None."""
    everyone: list[dict[str, Any]] = management.get("definitions")["users"]
    return next((user for user in everyone if user["name"] == name), None)


def check_name_not_taken(management: ManagementApi, name: str) -> None:
    """Raise ClickException if a user or a queue that is not a subscriber's has this name."""
    if is_subscriber(management, name):
        return
    if find_user(management, name):
        raise click.ClickException(f"{name} is a user with other permissions. Use another name.")
    if management.get("queues", management.vhost, name):
        raise click.ClickException(f"{name} is the name of another queue. Use another name.")


def load_grants(management: ManagementApi) -> dict[str, Grant]:
    """Return what the broker allows each subscriber now, by the subscriber's name."""
    vhost = management.vhost
    return read_grants(
        {
            "policies": management.get("policies", vhost) or [],
            "permissions": management.get("vhosts", vhost, "permissions") or [],
            "topic_permissions": management.get("vhosts", vhost, "topic-permissions") or [],
        }
    )


def read_grants(definitions: Mapping[str, list[dict[str, Any]]]) -> dict[str, Grant]:
    """Return each subscriber's grant, according to the definitions of one virtual host."""
    policies = {policy["name"] for policy in definitions["policies"]}
    grants = {}
    for permissions in definitions["permissions"]:
        name = permissions["user"]
        if POLICY_PREFIX + name not in policies:
            continue
        events = _readable_events(permissions, definitions["topic_permissions"])
        may_declare_queues = permissions["configure"] != users.NOTHING
        grants[name] = Grant(events, is_trusted=may_declare_queues)
    return grants


def _readable_events(
    permissions: Mapping[str, Any], topic_permissions: list[dict[str, Any]]
) -> frozenset[str]:
    """Return the event types that the topic permissions allow the user of `permissions`."""
    # A user without topic permissions on a readable exchange may bind every key. This happens when
    # an exchange is recreated, because RabbitMQ 4 deletes its topic permissions with it. The result
    # then has a type such as "campaign.#.v1", which nobody is granted, so it `exceeds` any grant.
    keys_by_exchange = {
        exchange: ["#"] for exchange in EVENT_EXCHANGES if re.search(permissions["read"], exchange)
    }
    for topics in topic_permissions:
        if topics["user"] == permissions["user"] and topics["exchange"] in EVENT_EXCHANGES:
            keys_by_exchange[topics["exchange"]] = users.names_in(topics["read"])
    return frozenset(
        type_of(exchange.removesuffix(".events"), key)
        for exchange, keys in keys_by_exchange.items()
        for key in keys
    )


def needs_clearing(management: ManagementApi, name: str, grant: Grant) -> bool:
    """Return whether the subscriber's present queues must be deleted before it gets `grant`.

    They must if it loses an event type, or gains or loses the right to declare its own queues.
    """
    current = load_grants(management).get(name)
    if current is None:
        # A subscriber without permissions was left behind by an interrupted command.
        return is_subscriber(management, name)
    return current.exceeds(grant) or current.is_trusted != grant.is_trusted


def save(
    management: ManagementApi, name: str, password_hash: str | None, grant: Grant, max_events: int
) -> None:
    """Give the subscriber exactly `grant`. If `needs_clearing`, its queues are deleted first.

    Without `password_hash`, the user's account is left as it is.
    """
    if needs_clearing(management, name, grant):
        _clear(management, name)
    vhost = management.vhost
    user = users.subscriber(name, grant.events, is_trusted=grant.is_trusted)
    limits = TRUSTED_USER_LIMITS if grant.is_trusted else DEFAULT_USER_LIMITS
    # This gives the permissions and exchanges. The account and its policies are set below.
    definitions = definitions_json.definitions(vhost, [user], passwords={})
    definitions["users"] = []
    if password_hash:
        definitions["users"] = [definitions_json.account(user, password_hash) | {"limits": limits}]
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
    if not grant.is_trusted:
        queue = {"name": name, "vhost": vhost, "durable": True, "auto_delete": False}
        definitions["queues"] = [queue | {"arguments": topology.subscriber_queue(name).declared()}]
        for event in sorted(grant.events):
            exchange = topology.exchange_of(event.partition(".")[0])
            definitions["bindings"] += [
                definitions_json.binding(vhost, exchange, routing_key(event), name, "queue")
            ]
    import_definitions(management, definitions)


def import_definitions(management: ManagementApi, definitions: Mapping[str, Any]) -> None:
    """Create subscribers from RabbitMQ definitions, granting their permissions last.

    A single import would grant permissions too early. A subscriber could then bind its own queue to
    every event before the topic restrictions exist, or connect before its prepared queue is bound.
    """
    management.load({**definitions, "permissions": []})
    management.load({"permissions": definitions["permissions"]})


def remove(management: ManagementApi, name: str) -> None:
    """Delete the user and everything that it owns."""
    _clear(management, name)
    management.delete("users", name)
    # The policy goes last, so that an interrupted removal can be repeated.
    management.delete("policies", management.vhost, POLICY_PREFIX + name)


def _clear(management: ManagementApi, name: str) -> None:
    """Lock the user out, close its connections, and delete its queues and exchanges.

    New permissions alone would not be enough, because RabbitMQ keeps bindings, waiting messages
    and consumers that the permissions no longer allow.
    """
    vhost = management.vhost
    management.delete("permissions", vhost, name)
    management.delete("connections", "username", name)
    management.delete("topic-permissions", vhost, name)
    for kind in ("queues", "exchanges"):
        for owned in _list_owned(management, kind, name):
            management.delete(kind, vhost, owned)
    # A trusted subscriber could keep its events by binding a standalone client's reply queue to
    # them. A reply queue's name does not show its owner, but no reply queue needs events. So we
    # delete every reply queue or exchange that is bound to events, whoever owns it.
    for binding in management.get("bindings", vhost) or []:
        target = binding["destination"]
        if binding["source"] in EVENT_EXCHANGES and re.search(users.STANDALONE_REPLIES, target):
            management.delete(f"{binding['destination_type']}s", vhost, target)


def load_queues(management: ManagementApi, connection: Any) -> list[SubscriberQueue]:
    """Return the subscribers' queues that receive events, or are bound to nothing.

    Unbound queues are included so that the doctor can report lost bindings. Queues for RPC are
    left out. Queue counts are read over AMQP, because RabbitMQ is removing them from the
    management API.
    """
    queues = []
    for subscriber, limit in sorted(load_limits(management).items()):
        for name in _list_owned(management, "queues", subscriber):
            bindings = management.get("queues", management.vhost, name, "bindings") or []
            events = sorted(
                f"{binding['source'].removesuffix('.events')}.{binding['routing_key']}"
                for binding in bindings
                if binding["source"].endswith(".events")
            )
            # Every queue is bound to the default exchange, whose name is empty.
            is_unbound = not any(binding["source"] for binding in bindings)
            if not (events or is_unbound):
                continue
            counts = queue_counts(connection, name)
            if counts is not None:
                waiting, consumers = counts
                queues.append(SubscriberQueue(subscriber, name, events, waiting, consumers, limit))
    return queues


def _list_owned(management: ManagementApi, kind: str, subscriber: str) -> list[str]:
    """Return the names of the subscriber's queues or exchanges.

    Exclusive queues are left out: only their connection can use them, and they end with it.
    """
    return sorted(
        resource["name"]
        for resource in management.get(kind, management.vhost) or []
        if re.search(users.owned_by(subscriber), resource["name"]) and not resource.get("exclusive")
    )
