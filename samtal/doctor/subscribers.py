"""Checks the subscribers: the other systems that receive events from the broker.

A subscriber has a connection in the access service, which says what it was granted, and a RabbitMQ
user with queues. The checks find where the two disagree, and the queues that are filling up.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress

import click

from infra.config import Config
from samtal.broker import rabbitmq_subscribers
from samtal.broker.amqp import connect
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import (
    SUBSCRIBER_SCOPE,
    TRUSTED_SCOPE,
    SubscriberQueue,
)
from samtal.client import Client, Json
from samtal.doctor.finding import Finding
from samtal.integrations.excess_access import NO_ACCESS, read_allowed
from samtal.integrations.subscriber_secrets import find_outdated


def check_users(management: ManagementApi, client: Client) -> str:
    """Raise ClickException if another system has more access on RabbitMQ than Samtal grants it.

    This lasts only if the watcher is not running, or cannot change RabbitMQ's users.
    """
    grants = rabbitmq_subscribers.load_grants(management)
    if not grants:
        return "no subscribers"
    try:
        connections = client.get_once("access", "/connections")["items"]
    except click.ClickException:
        return "not checked: access does not answer"
    allowed = read_allowed(connections)
    names = [name for name in sorted(grants) if grants[name].exceeds(allowed.get(name, NO_ACCESS))]
    if names:
        commands = "; ".join(f"samtal subscriber remove {name}" for name in names)
        raise click.ClickException(
            "a system has more access to the broker than it was granted. The watcher takes that "
            f"away within a minute. If this stays, read the watcher's log, or run: {commands}"
        )
    return "each has a connection"


def subscriber_findings(settings: Config) -> Iterator[Finding]:
    """Name subscribers that are cut off, have outdated secrets, or have a half full queue."""
    try:
        management = ManagementApi(settings)
        with connect(settings) as connection:
            queues = rabbitmq_subscribers.load_queues(management, connection)
        outdated = [user["name"] for user in find_outdated(settings, management)]
        broker_users = set(rabbitmq_subscribers.load_grants(management))
    except click.ClickException as error:
        yield Finding(ok=False, name="subscribers", text=error.message)
        return
    # If the access service does not answer, other checks report that.
    with suppress(click.ClickException):
        connections = Client(settings, ["access:settings"]).get_once("access", "/connections")
        yield from find_cut_off(connections["items"], broker_users, queues)
    for name in outdated:
        text = (
            "its secrets come from an earlier key, so that key's holder can guess them until a "
            f"rotation locks them out. To get new ones, run: samtal subscriber add {name} (with "
            "--trusted if it is trusted)"
        )
        yield Finding(ok=True, name=f"subscriber {name}", text=text, remark="note")
    yield from map(_queue_finding, queues)


def _queue_finding(queue: SubscriberQueue) -> Finding:
    summary = f"{queue.waiting} of {queue.max_events} waiting, {queue.consumers} consumers"
    text = summary
    is_below_half = 2 * queue.waiting < queue.max_events
    if queue.is_full:
        text += ". The queue drops its oldest events. Restart the subscriber to read the feed"
    elif not is_below_half:
        text += ". Check that the subscriber is running"
    return Finding(ok=is_below_half, name=f"subscriber {queue.name}", text=text, summary=summary)


def find_cut_off(
    connections: Sequence[Json], broker_users: Collection[str], queues: Sequence[SubscriberQueue]
) -> Iterator[Finding]:
    """Yield a failure for each subscriber that has lost its broker user or its bindings."""
    for connection in connections:
        if SUBSCRIBER_SCOPE not in connection["scopes"] or connection["suspended_at"]:
            continue
        name = connection["name"]
        own_queues = [queue for queue in queues if queue.subscriber == name]
        if name not in broker_users:
            lost = "broker user"
        elif _has_lost_bindings(connection, own_queues):
            lost = "bindings"
        else:
            continue
        option = " --trusted" if TRUSTED_SCOPE in connection["scopes"] else ""
        text = (
            f"it has lost its {lost}, and misses events. Run: samtal subscriber add {name}{option}"
            ". Then restart the system with the printed settings, and have it read what it missed "
            "from the feeds"
        )
        yield Finding(
            ok=False, name=f"subscriber {name}", text=text, summary=f"has lost its {lost}"
        )


def _has_lost_bindings(connection: Json, queues: Sequence[SubscriberQueue]) -> bool:
    # A binding leaves out ".v1", so "campaign.area_assigned.v1" is bound as
    # "campaign.area_assigned". Later versions keep their suffix.
    granted = {event.removesuffix(".v1") for event in connection["events"]}
    bound = {event for queue in queues for event in queue.events}
    if TRUSTED_SCOPE not in connection["scopes"]:
        return not granted.issubset(bound)
    # A trusted subscriber may bind only some of its events, or have no queue at all. So we report
    # a loss only if it has queues, and no event is bound to any of them.
    if not granted or not queues:
        return False
    return not bound
