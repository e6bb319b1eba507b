"""Saves and restores what other systems have on the broker: users, queues and bindings."""

from typing import Any

from infra.config import SERVICES
from infra.rabbitmq import topology
from infra.security.system_names import RESERVED_NAMES
from samtal.broker.management_api import ManagementApi

Definitions = dict[str, list[dict[str, Any]]]

SERVICE_QUEUES = [queue.name for service in SERVICES for queue in topology.queues(service)]
IN_VHOST = ("permissions", "topic_permissions", "exchanges", "queues", "bindings", "policies")


def export(management: ManagementApi) -> Definitions:
    """Return the broker users, queues and bindings of other systems, with hashed passwords.

    Those of Samtal's own services are left out, because the installation recreates them.
    """
    everything = management.get("definitions")
    own = {
        kind: [each for each in everything.get(kind, []) if each["vhost"] == management.vhost]
        for kind in IN_VHOST
    }
    names = {each["user"] for each in own["permissions"]} - RESERVED_NAMES
    own["users"] = [
        user
        for user in everything["users"]
        if user["name"] in names and "administrator" not in user["tags"]
    ]
    names = {user["name"] for user in own["users"]}
    for kind in ("permissions", "topic_permissions"):
        own[kind] = [each for each in own[kind] if each["user"] in names]
    own["queues"] = [each for each in own["queues"] if _is_subscriber_queue(each["name"])]
    queues = {queue["name"] for queue in own["queues"]}
    own["bindings"] = [
        each
        for each in own["bindings"]
        if each["destination_type"] == "exchange" or each["destination"] in queues
    ]
    return own


def restore(management: ManagementApi, saved: Definitions) -> None:
    """Create what the broker lacks. A user who still exists keeps the current password."""
    present = {user["name"] for user in management.get("users")}
    definitions = {
        kind: [{**each, "vhost": management.vhost} for each in saved[kind]] for kind in IN_VHOST
    }
    definitions["users"] = [user for user in saved["users"] if user["name"] not in present]
    management.load(definitions)


def delete_service_queues(management: ManagementApi) -> None:
    """Delete the services' queues, whose messages may be events that the backup does not have."""
    for queue in SERVICE_QUEUES:
        management.delete("queues", management.vhost, queue)


def _is_subscriber_queue(name: str) -> bool:
    is_rpc = name.startswith("rpc.reply-") or name.removeprefix("rpc-") in SERVICES
    return not is_rpc and name not in SERVICE_QUEUES
