"""Saves and restores what other systems have on the broker: users, queues and bindings."""

import re
from collections.abc import Mapping
from typing import Any

from infra.config import SERVICES
from infra.security.system_names import RESERVED_NAMES
from infra.transport.rabbitmq import topology
from samtal.broker import rabbitmq_subscribers, users
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import POLICY_PREFIX, Grant

Definitions = dict[str, list[dict[str, Any]]]
"""RabbitMQ's export format: a list for each kind of thing, such as "users" or "queues"."""

SERVICE_QUEUES = [queue.name for service in SERVICES for queue in topology.queues(service)]
IN_VHOST = ("permissions", "topic_permissions", "exchanges", "queues", "bindings", "policies")
"""The kinds that belong to one virtual host. Users belong to the whole broker."""


def export(management: ManagementApi) -> Definitions:
    """Return the broker users, queues and bindings of other systems, with hashed passwords.

    Those of Samtal's own services are left out, because the installation recreates them.
    """
    everything = management.get("definitions")
    in_vhost = {
        kind: [
            definition
            for definition in everything.get(kind, [])
            if definition["vhost"] == management.vhost
        ]
        for kind in IN_VHOST
    }
    permitted = {permission["user"] for permission in in_vhost["permissions"]}
    other_systems = [
        user
        for user in everything["users"]
        if user["name"] in permitted - RESERVED_NAMES and "administrator" not in user["tags"]
    ]
    names = {user["name"] for user in other_systems}
    saved = {"users": other_systems, "policies": in_vhost["policies"]}
    for kind in ("permissions", "topic_permissions"):
        saved[kind] = [permission for permission in in_vhost[kind] if permission["user"] in names]
    saved["queues"] = [queue for queue in in_vhost["queues"] if _is_subscriber_queue(queue["name"])]
    # An exchange that is named like an RPC client's reply queue belongs to no particular system.
    saved["exchanges"] = [
        exchange
        for exchange in in_vhost["exchanges"]
        if not re.search(users.STANDALONE_REPLIES, exchange["name"])
    ]
    saved["bindings"] = _bindings_within(saved, in_vhost["bindings"])
    return saved


def restore(
    management: ManagementApi, saved: Definitions, allowed: Mapping[str, Grant]
) -> list[str]:
    """Recreate the backup's subscribers (other systems' users and queues) on the broker.

    Subscribers that still exist are unchanged. `allowed` says what each system may access now. A
    subscriber that had more access in the backup is skipped, and the skipped names are returned.
    """
    present = rabbitmq_subscribers.load_grants(management)
    outdated = [
        name
        for name, grant in rabbitmq_subscribers.read_grants(saved).items()
        if name not in present and grant.exceeds(allowed.get(name, Grant()))
    ]
    for name in [*present, *outdated]:
        saved = _without(saved, name)
    definitions = {
        kind: [{**definition, "vhost": management.vhost} for definition in saved[kind]]
        for kind in IN_VHOST
    }
    # A user who still exists keeps the current password.
    existing = {user["name"] for user in management.get("users")}
    definitions["users"] = [user for user in saved["users"] if user["name"] not in existing]
    rabbitmq_subscribers.import_definitions(management, definitions)
    return outdated


def delete_service_queues(management: ManagementApi) -> None:
    """Delete Samtal's own queues in a restore, as they may hold events newer than the backup."""
    for queue in SERVICE_QUEUES:
        management.delete("queues", management.vhost, queue)


def _without(saved: Definitions, name: str) -> Definitions:
    """Return the definitions without one subscriber and everything that it owns."""
    rest = {
        "users": [user for user in saved["users"] if user["name"] != name],
        "policies": [
            policy for policy in saved["policies"] if policy["name"] != POLICY_PREFIX + name
        ],
    }
    for kind in ("permissions", "topic_permissions"):
        rest[kind] = [permission for permission in saved[kind] if permission["user"] != name]
    for kind in ("queues", "exchanges"):
        rest[kind] = [
            definition
            for definition in saved[kind]
            if not re.search(users.owned_by(name), definition["name"])
        ]
    return rest | {"bindings": _bindings_within(rest, saved["bindings"])}


def _bindings_within(kept: Definitions, bindings: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the bindings whose source and destination are both among the `kept` definitions."""
    names = {
        "queue": {queue["name"] for queue in kept["queues"]},
        "exchange": {exchange["name"] for exchange in kept["exchanges"]},
    }
    return [
        binding
        for binding in bindings
        if binding["source"] in names["exchange"]
        and binding["destination"] in names[binding["destination_type"]]
    ]


def _is_subscriber_queue(name: str) -> bool:
    """Whether a queue is neither one of Samtal's own, nor a temporary one for RPC replies."""
    rpc_queues = [*map(topology.rpc_queue_of, SERVICES), *map(topology.spare_queue_of, SERVICES)]
    return not name.startswith("rpc.reply-") and name not in [*SERVICE_QUEUES, *rpc_queues]
