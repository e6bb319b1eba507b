"""Writes users, exchanges and bindings in RabbitMQ's JSON format, which is called "definitions".

Each service publishes its events on its own exchange, such as `campaign.events`. RPC calls share
RPC_EXCHANGE, and have a routing key such as `mail.internal_export_person`. Bindings pass calls on:

- A trusted subscriber sends its calls to its own exchange, which passes them to RPC_EXCHANGE.
- While the broker node with a service's RPC queue is down, its calls go from RPC_EXCHANGE through
  SPARE_RPC_EXCHANGE to the service's spare queue.
"""

import os
from base64 import b64encode
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from hashlib import sha256
from typing import Any

from infra.config import SERVICES
from infra.transport.rabbitmq.topology import (
    RPC_EXCHANGE,
    SPARE_RPC_EXCHANGE,
    exchange_of,
    rpc_exchange_of,
    spare_queue_of,
)
from samtal.broker.users import (
    User,
    exact_names,
)

SALT_BYTES = 4


def definitions(vhost: str, users: Sequence[User], passwords: Mapping[str, str]) -> dict[str, Any]:
    """Build the document for `rabbitmqctl import_definitions` and `load_definitions`.

    A user is created only if it has an entry in `passwords`. Other users must already exist on the
    broker.

    The document includes exchanges, so that a subscriber can start before its producers, and the
    bindings that bring calls from external systems and to spare queues. It includes no queues.
    """
    accounts = [
        account(user, hashed(passwords[user.name])) for user in users if user.name in passwords
    ]
    users_section = {"users": accounts} if accounts else {}
    trusted_systems = [user.name for user in users if user.owns_exchanges]
    return {
        **users_section,
        "vhosts": [{"name": vhost}],
        "permissions": [permissions(user, vhost) for user in users],
        "topic_permissions": [
            {"user": user.name, "vhost": vhost, **asdict(topics)}
            for user in users
            for topics in user.topics
        ],
        "exchanges": _exchanges(vhost, trusted_systems),
        "policies": [_spare_exchange_policy(vhost)],
        "bindings": _call_bindings(vhost, trusted_systems),
    }


def _exchanges(vhost: str, trusted_systems: Sequence[str]) -> list[dict[str, Any]]:
    names = [
        *map(exchange_of, [*SERVICES, *trusted_systems]),
        *map(rpc_exchange_of, trusted_systems),
        SPARE_RPC_EXCHANGE,
        # Each spare queue is fed by an exchange with the same name as the queue.
        *map(spare_queue_of, SERVICES),
        RPC_EXCHANGE,
    ]
    return [
        {
            "name": name,
            "type": "topic",
            "vhost": vhost,
            "durable": True,
            "auto_delete": False,
            "internal": False,
            "arguments": {},
        }
        for name in names
    ]


def _spare_exchange_policy(vhost: str) -> dict[str, Any]:
    """If no queue is bound for a call, RPC_EXCHANGE hands the call to SPARE_RPC_EXCHANGE."""
    return {
        "name": SPARE_RPC_EXCHANGE,
        "vhost": vhost,
        "pattern": exact_names(RPC_EXCHANGE),
        "apply-to": "exchanges",
        "priority": 100,  # Only one policy applies, and a hosted broker has its own.
        "definition": {"alternate-exchange": SPARE_RPC_EXCHANGE},
    }


def _call_bindings(vhost: str, trusted_systems: Sequence[str]) -> list[dict[str, Any]]:
    from_systems = [
        binding(vhost, rpc_exchange_of(system), f"{service}.*", RPC_EXCHANGE, "exchange")
        for system in trusted_systems
        for service in SERVICES
    ]
    to_spare_queues = [
        binding(vhost, SPARE_RPC_EXCHANGE, f"{service}.*", spare_queue_of(service), "exchange")
        for service in SERVICES
    ]
    return from_systems + to_spare_queues


def account(user: User, password_hash: str) -> dict[str, Any]:
    return {
        "name": user.name,
        "password_hash": password_hash,
        "hashing_algorithm": "rabbit_password_hashing_sha256",
        "tags": user.tags,
    }


def binding(vhost: str, source: str, key: str, destination: str, kind: str) -> dict[str, Any]:
    return {
        "source": source,
        "vhost": vhost,
        "destination": destination,
        "destination_type": kind,
        "routing_key": key,
        "arguments": {},
    }


def permissions(user: User, vhost: str) -> dict[str, Any]:
    allowed = {"configure": user.configure, "write": user.write, "read": user.read}
    return {"user": user.name, "vhost": vhost, **allowed}


def hashed(password: str, salt: bytes | None = None) -> str:
    """Hash a password as RabbitMQ does: base64(salt + SHA-256(salt + password))."""
    salt = salt or os.urandom(SALT_BYTES)
    return b64encode(salt + sha256(salt + password.encode()).digest()).decode()
