"""RabbitMQ users and their permissions, in the broker's definitions format.

Each user has three name patterns: configure (declare, delete), write (publish, bind a queue) and
read (consume, bind to an exchange). The patterns apply to both exchanges and queues. Passive
declarations need no permission. Topic permissions further restrict the routing keys on an exchange.
"""

import os
import re
from base64 import b64encode
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from hashlib import sha256
from typing import Any

from infra.config import SERVICES
from infra.rabbitmq.topology import (
    INTERNAL_PREFIX,
    RPC_EXCHANGE,
    dead_letter_queue_of,
    exchange_of,
    queue_of,
)

REPLY_KEY = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
"""The pattern of the routing keys of nameko's RPC replies, which are UUIDs."""

CALLING_SERVICES = {
    "access": ".*",
    "mail": ".*",
    "membership": f"{INTERNAL_PREFIX}(export_person|get_history|find_seats|get_paper_copy)",
}
"""The services that may call others, each with the pattern of the methods. The rest work alone."""

NAME = re.compile(r"[a-z][a-z0-9_]{0,62}")
RESERVED_NAMES = {*SERVICES, "rpc", "amq", "samtal", "guest", "evt", "nameko", "anonymous"}
"""Names whose patterns would match the queues or exchanges of others."""


@dataclass(frozen=True, slots=True)
class Topics:
    """A user's topic permissions: the routing key patterns allowed on one exchange."""

    exchange: str
    write: str
    read: str


@dataclass(frozen=True, slots=True)
class User:
    """A RabbitMQ user with its configure, write and read permission patterns."""

    name: str
    configure: str
    write: str
    read: str
    topics: Topics | None = None
    tags: str = ""


def operator() -> User:
    return User("samtal", ".*", ".*", ".*", tags="administrator")


def service(name: str) -> User:
    """Define the broker user for a service.

    The user owns the service's exchange and queues, and can bind to other services' exchanges. On
    the RPC exchange, the user can receive calls to this service and send replies. Only
    CALLING_SERVICES can also send calls.
    """
    queues = (queue_of(name), dead_letter_queue_of(name), f"rpc-{name}", RPC_EXCHANGE)
    others = [exchange_of(other) for other in SERVICES if other != name]
    owned = _names(exchange_of(name), *queues)
    read = _names(*queues, *others)
    no_call = rf"^(?!({_any_of(SERVICES)})\.)"
    if name not in CALLING_SERVICES:
        topics = Topics(RPC_EXCHANGE, write=no_call, read=rf"^{name}\.")
        return User(name, owned, owned, read, topics)
    replies = rf"|^rpc\.reply-{name}-"
    write = rf"{no_call}|^[a-z]+\.{CALLING_SERVICES[name]}$"
    topics = Topics(RPC_EXCHANGE, write=write, read=rf"^{name}\.|^{REPLY_KEY}$")
    return User(name, owned + replies, owned + replies, read + replies, topics)


def subscriber(name: str) -> User:
    """Define the broker user of an external system that declares its own queues.

    A queue's name must be the user name, optionally followed by `.`, `-` or `:` and a suffix. It
    may have the prefix that nameko or Spring Cloud Stream adds. User names contain none of these
    separators, so no name belongs to two users.

    Server-named queues are refused: a pattern for `amq.gen-…` would match those of all users.
    """
    _check(name)
    exchanges = _any_of(map(exchange_of, SERVICES))
    nameko, spring = "evt-[a-z]+-[a-z0-9_.*#]+--", rf"({exchanges})\."
    own = f"({nameko}|{spring})?{name}([.:-].*)?"
    return User(name, f"^({own})$", f"^({own})$", f"^({own}|{exchanges})$")


def reader(name: str) -> User:
    """Define the broker user for an external system with read-only access to queue `name`."""
    _check(name)
    return User(name, "^$", "^$", f"^{name}$")


def caller(name: str) -> User:
    """Define the broker user of an external RPC client, with access to reply queues."""
    _check(name)
    return with_rpc(User(name, "^$", "^$", "^$"))


def with_rpc(user: User) -> User:
    """Return the user with the added permissions to call operations and read the replies."""
    rpc = rf"^(rpc\.reply-(?!({_any_of(SERVICES)})-).*|{RPC_EXCHANGE})$"
    patterns = (user.configure, user.write, user.read)
    configure, write, read = (rpc if each == "^$" else f"{each}|{rpc}" for each in patterns)
    methods = rf"^({_any_of(SERVICES)})\.(?!{INTERNAL_PREFIX})"
    topics = Topics(RPC_EXCHANGE, methods, f"^{REPLY_KEY}$")
    return User(user.name, configure, write, read, topics)


def definitions(vhost: str, users: Sequence[User], passwords: Mapping[str, str]) -> dict[str, Any]:
    """Build the document for `rabbitmqctl import_definitions` and `load_definitions`.

    A user is created only if it has an entry in `passwords`. Other users must already exist on the
    broker.

    The document includes exchanges, so that a subscriber can start before its producers. It
    includes no queues.
    """
    created = [
        {
            "name": user.name,
            "password_hash": hashed(passwords[user.name]),
            "hashing_algorithm": "rabbit_password_hashing_sha256",
            "tags": user.tags,
        }
        for user in users
        if user.name in passwords
    ]
    exchanges = [*map(exchange_of, SERVICES), RPC_EXCHANGE]
    return {
        **({"users": created} if created else {}),
        "vhosts": [{"name": vhost}],
        "permissions": [permissions(user, vhost) for user in users],
        "topic_permissions": [
            {"user": user.name, "vhost": vhost, **asdict(user.topics)}
            for user in users
            if user.topics
        ],
        "exchanges": [
            {
                "name": exchange,
                "type": "topic",
                "vhost": vhost,
                "durable": True,
                "auto_delete": False,
                "internal": False,
                "arguments": {},
            }
            for exchange in exchanges
        ],
    }


def permissions(user: User, vhost: str) -> dict[str, Any]:
    allowed = {"configure": user.configure, "write": user.write, "read": user.read}
    return {"user": user.name, "vhost": vhost, **allowed}


def hashed(password: str) -> str:
    """Hash a password as RabbitMQ does: base64(salt + SHA-256(salt + password))."""
    salt = os.urandom(4)
    return b64encode(salt + sha256(salt + password.encode()).digest()).decode()


def _names(*names: str) -> str:
    return f"^({_any_of(names)})$"


def _any_of(names: Iterable[str]) -> str:
    return "|".join(name.replace(".", r"\.") for name in names)


def _check(name: str) -> None:
    if not NAME.fullmatch(name) or name in RESERVED_NAMES:
        raise ValueError(
            f"{name!r} can't be a user. Use small letters, digits and _, but none of "
            f"{', '.join(sorted(RESERVED_NAMES))}. For queues such as atlas.doors or atlas-doors, "
            "use: samtal broker-definitions --subscriber atlas"
        )
