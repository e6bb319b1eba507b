"""Checks the broker through RabbitMQ's management API: bindings, cluster, disk and memory."""

from collections.abc import Iterator, Sequence
from urllib.parse import urlsplit

import click

from infra.config import SERVICES, Config
from infra.transport.rabbitmq.topology import dead_letter_queue_of, exchange_of, queue_of
from samtal.broker.management_api import ManagementApi
from samtal.client import Client
from samtal.doctor.finding import Finding, check
from samtal.doctor.machine import GB
from samtal.doctor.subscribers import (
    check_users,
    subscriber_findings,
)
from samtal.feeds.catalogue import all_event_classes
from samtal.feeds.subscriptions import subscriptions

Binding = tuple[str, str]
"""An exchange and a routing key, such as ("campaign.events", "area_assigned")."""


def findings(settings: Config) -> Iterator[Finding]:
    if settings.broker_api is None:
        text = "not checked. Set SAMTAL_BROKER_API to RabbitMQ's management API"
        yield Finding(ok=True, name="bindings", text=text)
        return
    management = ManagementApi(settings)
    for service in SERVICES:
        yield check(f"{service} bindings", _check_bindings, management, service)
    hosts = [str(urlsplit(uri).hostname) for uri in (settings.amqp_uri or "").split(";")]
    if len(hosts) > 1:
        yield check("broker nodes", _check_cluster, management, hosts)
    yield check("broker disk", _check_disks, management)._replace(part="disk")
    yield check("broker memory", _check_memory, management)
    yield check("broker queues", check_overflow, management)
    yield check("broker users", check_users, management, Client(settings, ["access:settings"]))
    yield from subscriber_findings(settings)


def check_overflow(management: ManagementApi) -> str:
    """Raise ClickException if another system's queue would block publishing when it is full."""
    ours = set(map(queue_of, SERVICES))
    for queue in management.get("queues", management.vhost) or []:
        name = queue["name"]
        overflow = queue.get("arguments", {}).get("x-overflow", "drop-head")
        if overflow != "drop-head" and name not in ours and _bindings(management, name):
            raise click.ClickException(
                f"the queue {name!r} has x-overflow, and stops all events when it is full. Have "
                "its system delete it, or use rabbitmqctl delete_queue"
            )
    return "none refuses events"


def _check_bindings(management: ManagementApi, service: str) -> str:
    """Raise ClickException unless the service's queue gets exactly the events that it handles."""
    routes = {
        event_class.type(): (exchange_of(event_class.event_source), event_class.routing_key())
        for event_class in all_event_classes()
    }
    expected = {
        routes[subscription.event_type]
        for subscription in subscriptions()
        if subscription.service == service
    }
    queue = queue_of(service)
    dead_letter_queue = dead_letter_queue_of(service)
    if management.get("queues", management.vhost, queue) is None:
        return "not checked: the queue does not exist"
    bindings = _bindings(management, queue)
    missing = expected - bindings
    unexpected = bindings - expected
    # The dead-letter queue is bound, without a routing key, to an exchange with the same name.
    dead_letter_binding = (dead_letter_queue, "")
    if dead_letter_binding not in _bindings(management, dead_letter_queue):
        missing.add(dead_letter_binding)
    if missing:
        raise click.ClickException(
            f"missing {_format(missing)}. Stop {service}, delete the queue {queue} and start "
            f"{service} again. It then reads the feeds"
        )
    if unexpected:
        raise click.ClickException(
            f"unexpected {_format(unexpected)}. Remove them: {service} dead-letters these events"
        )
    return f"{len(bindings)} bindings"


def _bindings(management: ManagementApi, queue: str) -> set[Binding]:
    bindings = management.get("queues", management.vhost, queue, "bindings") or []
    # Every queue is bound to the default exchange, whose name is empty.
    return {
        (binding["source"], binding["routing_key"]) for binding in bindings if binding["source"]
    }


def _format(bindings: set[Binding]) -> str:
    return ", ".join(f"{exchange} {key}".strip() for exchange, key in sorted(bindings))


def _check_cluster(management: ManagementApi, hosts: Sequence[str]) -> str:
    """Check that the nodes on `hosts` are running and form one cluster."""
    nodes = {node["name"]: node["running"] for node in management.get("nodes") or []}
    if not nodes:
        return "not checked: the management API lists no nodes"
    if len(nodes) < len(hosts):
        first = next(iter(nodes))
        strays = [host for host in hosts if f"rabbit@{host}" not in nodes]
        raise click.ClickException(
            f"outside the cluster of {first}: {', '.join(strays)}. Events do not reach all "
            "services. On each of these nodes run: rabbitmqctl stop_app; rabbitmqctl reset; "
            f"rabbitmqctl join_cluster {first}; rabbitmqctl start_app"
        )
    stopped = [name for name, is_running in nodes.items() if not is_running]
    if stopped:
        raise click.ClickException(f"stopped: {', '.join(stopped)}. Start them again")
    return f"{len(nodes)} in one cluster"


def _check_disks(management: ManagementApi) -> str:
    texts = []
    for node in management.get("nodes") or []:
        if not node.get("disk_free"):
            # A node that has just started reports no free disk space yet.
            continue
        free = node["disk_free"] / GB
        limit = node["disk_free_limit"] / GB
        if node["disk_free_alarm"] or free < 2 * limit:
            raise click.ClickException(
                f"{node['name']} has {free:.1f} GB free, and blocks publishers below {limit:.1f}. "
                "Free some space there. Events wait in the outboxes meanwhile"
            )
        texts.append(f"{free:.1f} GB free")
    if texts:
        return ", ".join(texts)
    # Nodes that collect no metrics still report their alarms.
    if nodes := _nodes_with_alarm(management, "disk"):
        raise click.ClickException(
            f"{nodes} is short of disk space and blocks publishers. Free some space there"
        )
    return "no alarm"


def _check_memory(management: ManagementApi) -> str:
    if nodes := _nodes_with_alarm(management, "memory"):
        raise click.ClickException(
            f"{nodes} is out of memory and blocks publishers. Find the large queues: "
            "rabbitmqctl list_queues name messages memory"
        )
    return "no alarm"


def _nodes_with_alarm(management: ManagementApi, resource: str) -> str:
    alarms = (management.get("health", "checks", "alarms") or {}).get("alarms", [])
    return ", ".join(alarm["node"] for alarm in alarms if alarm["resource"] == resource)
