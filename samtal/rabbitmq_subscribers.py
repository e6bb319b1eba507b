"""Manages external event subscribers. Each has a RabbitMQ user and one queue."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import click

from infra.events.event import Fact
from infra.rabbitmq import topology, users
from samtal.amqp import queue_counts
from samtal.management_api import ManagementApi


@dataclass(frozen=True)
class Subscriber:
    name: str
    events: list[str]
    waiting: int
    consumers: int
    max_events: int

    @property
    def is_full(self) -> bool:
        """Whether the queue drops its oldest event for each new one."""
        return self.waiting >= self.max_events


def check_creatable(management: ManagementApi, name: str, max_events: int) -> None:
    """Raise ClickException if the subscriber cannot be created or updated.

    The name must not belong to a RabbitMQ user that is not a subscriber. If the queue already
    exists, its length limit must equal `max_events`.
    """
    _check_kind(management, name)
    existing = management.get("queues", management.vhost, name)
    limit = max_events if existing is None else existing["arguments"].get("x-max-length")
    if limit != max_events:
        remedy = f"Use --max-events {limit}, or remove" if limit else "Remove"
        raise click.ClickException(
            f"The queue {name} has another limit, which cannot change. {remedy} {name} first."
        )


def create(
    management: ManagementApi,
    name: str,
    events: Sequence[type[Fact]],
    max_events: int,
    password: str | None,
    *,
    rpc: bool,
) -> None:
    """Create the subscriber's user, queue and bindings if they do not exist.

    An existing user keeps its password if `password` is None. It also keeps its permission to call
    RPC methods.
    """
    vhost, queue = management.vhost, topology.subscriber_queue(name, max_events)
    passwords = {} if password is None else {name: password}
    user, caller = users.reader(name), users.with_rpc(users.reader(name))
    if rpc or management.get("permissions", vhost, name) == users.permissions(caller, vhost):
        user = caller
    definitions = users.definitions(vhost, [user], passwords)
    definitions["queues"] = [
        {
            "name": name,
            "vhost": vhost,
            "durable": True,
            "auto_delete": False,
            "arguments": queue.declared(),
        }
    ]
    definitions["bindings"] = [_binding(vhost, name, event) for event in events]
    management.load(definitions)


def _binding(vhost: str, queue: str, event: type[Fact]) -> dict[str, object]:
    return {
        "source": topology.exchange_of(event.event_source),
        "vhost": vhost,
        "destination": queue,
        "destination_type": "queue",
        "routing_key": event.routing_key(),
        "arguments": {},
    }


def sources(management: ManagementApi, name: str) -> list[str]:
    """Return the services whose events the subscriber's queue receives."""
    bindings = management.get("queues", management.vhost, name, "bindings") or []
    return sorted({each["source"].removesuffix(".events") for each in bindings if each["source"]})


def exists(management: ManagementApi, name: str) -> bool:
    return management.get("users", name) is not None


def check_removable(management: ManagementApi, name: str) -> None:
    """Raise ClickException unless the user is a subscriber."""
    if not exists(management, name):
        raise click.ClickException(f"There is no subscriber {name}.")
    _check_kind(management, name)


def remove(management: ManagementApi, name: str) -> None:
    """Delete the user and its queue."""
    # Delete the user last, because subscribers are listed by user and a leftover queue would be
    # invisible.
    management.delete("queues", management.vhost, name)
    management.delete("users", name)


def load_all(management: ManagementApi, connection: Any) -> list[Subscriber]:
    """Return all subscribers, sorted by name.

    Queue counts are read over AMQP, because RabbitMQ is removing them from the management API.
    """
    permissions = management.get("vhosts", management.vhost, "permissions") or []
    queues = {queue["name"]: queue for queue in management.get("queues", management.vhost) or []}
    subscribers = []
    for name in sorted(each["user"] for each in permissions if _is_subscriber(each)):
        if name not in queues:
            continue
        queue = queues[name]
        bindings = management.get("queues", management.vhost, name, "bindings") or []
        events = [
            f"{binding['source'].removesuffix('.events')}.{binding['routing_key']}"
            for binding in bindings
            if binding["source"]
        ]
        waiting, consumers = queue_counts(connection, name) or (0, 0)
        max_events = queue["arguments"]["x-max-length"]
        subscribers.append(Subscriber(name, sorted(events), waiting, consumers, max_events))
    return subscribers


def list_without_queue(management: ManagementApi) -> list[str]:
    """Return the names of the subscribers whose queue is missing. They cannot declare it."""
    permissions = management.get("vhosts", management.vhost, "permissions") or []
    queues = {queue["name"] for queue in management.get("queues", management.vhost) or []}
    return sorted({each["user"] for each in permissions if _is_subscriber(each)} - queues)


def _check_kind(management: ManagementApi, name: str) -> None:
    permissions = management.get("users", name, "permissions") or []
    own = [each for each in permissions if each["vhost"] == management.vhost]
    if not all(map(_is_subscriber, own)):
        raise click.ClickException(
            f"{name} is a user with other permissions. Use another name. If it declares its own "
            f"queues, manage it with: samtal broker-definitions --subscriber {name}"
        )


def _is_subscriber(permissions: dict[str, Any]) -> bool:
    try:
        reader = users.reader(permissions["user"])
    except ValueError:
        return False
    kinds = (reader, users.with_rpc(reader))
    return permissions in [users.permissions(user, permissions["vhost"]) for user in kinds]
