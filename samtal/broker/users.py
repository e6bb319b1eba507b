"""RabbitMQ users and their permissions, in the broker's definitions format.

Each user has three name patterns: configure (declare, delete), write (publish, bind a queue) and
read (consume, bind to an exchange). The patterns apply to both exchanges and queues. Topic
permissions further restrict the routing keys on an exchange.

Each service publishes its events on its own exchange, such as `campaign.events`. RPC calls and
their replies share RPC_EXCHANGE. A call's routing key is `service.method`, such as
`mail.internal_export_person`, and a reply's is a UUID that the caller has chosen. A service also
has a spare queue, which gets its calls while the broker node with its main RPC queue is down.
"""

import os
from base64 import b64encode
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from hashlib import sha256
from typing import Any, NamedTuple

from infra.config import SERVICES
from infra.events.event import routing_key
from infra.security.system_names import NAME, RESERVED_NAMES, STANDALONE_CLIENTS
from infra.transport.rabbitmq.topology import (
    INTERNAL_PREFIX,
    RPC_EXCHANGE,
    SPARE_RPC_EXCHANGE,
    SUBSCRIBER_RPC_EXCHANGE_PATTERN,
    dead_letter_queue_of,
    exchange_of,
    queue_of,
    rpc_exchange_of,
    rpc_queue_of,
    spare_queue_of,
)

REPLY_KEY = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
"""The pattern of the routing keys of nameko's RPC replies, which are UUIDs."""

CALLING_SERVICES = {
    "access": ".*",
    "mail": ".*",
    "membership": f"{INTERNAL_PREFIX}(export_person|get_history|find_seats|get_paper_copy"
    "|list_changes|list_leaders|list_leader_offers|get_leader_sheet)",
}
"""Maps each service that may make RPC calls to a regex of the methods that it may call."""

SALT_BYTES = 4

NOTHING = "^$"
"""The permission pattern that allows no queue or exchange."""

STANDALONE_PREFIX = rf"^rpc\.reply-({'|'.join(STANDALONE_CLIENTS)})-"
"""How the reply queues of nameko's standalone clients, which are not services, are named."""

STANDALONE_REPLIES = f"{STANDALONE_PREFIX}{REPLY_KEY}$"
"""The pattern of the standalone clients' reply queues, which all trusted subscribers may use.

A queue is private because only its owner knows the UUID in its name.
"""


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
    topics: Sequence[Topics] = ()
    tags: str = ""
    owns_exchanges: bool = False
    """Whether the user is an external system with its own exchanges for events and RPC."""


class CallRoute(NamedTuple):
    """A binding that passes the RPC calls to `service` on from one exchange to another."""

    source: str
    destination: str
    service: str


def operator() -> User:
    return User("samtal", ".*", ".*", ".*", tags="administrator")


def service(name: str) -> User:
    """Define the broker user for a service.

    The user owns the service's exchange and queues, and can bind to other services' exchanges. It
    can receive and answer RPC calls, but can make calls only if the service is in CALLING_SERVICES.
    It cannot delete the shared RPC exchange, because it could then create one without topic
    permissions, and read the calls between other services.
    """
    queues = (queue_of(name), dead_letter_queue_of(name), rpc_queue_of(name), spare_queue_of(name))
    other_exchanges = [exchange_of(other) for other in SERVICES if other != name]
    configure = [_names(exchange_of(name), *queues)]
    # A reply to a trusted subscriber's call goes to that subscriber's own RPC exchange.
    write = [*configure, _names(RPC_EXCHANGE), f"^{SUBSCRIBER_RPC_EXCHANGE_PATTERN}$"]
    read = [_names(*queues, RPC_EXCHANGE, *other_exchanges)]
    # Every service may reply, with any routing key that does not begin like a call to a service.
    sent_keys = [rf"^(?!({_any_of(SERVICES)})\.)"]
    received_keys = [rf"^{name}\."]
    if name in CALLING_SERVICES:
        reply_queues = rf"^rpc\.reply-{name}-"
        for patterns in (configure, write, read):
            patterns.append(reply_queues)
        sent_keys.append(rf"^[a-z]+\.{CALLING_SERVICES[name]}$")
        received_keys.append(f"^{REPLY_KEY}$")
    topics = Topics(RPC_EXCHANGE, write="|".join(sent_keys), read="|".join(received_keys))
    return User(name, "|".join(configure), "|".join(write), "|".join(read), [topics])


def subscriber(name: str, events: Collection[str] = (), *, is_trusted: bool = False) -> User:
    """Define the broker user of an external system that may receive the event types in `events`.

    By default, the user can only consume the queue called `name`. A trusted user can also declare
    and bind its own queues and exchanges, and use RPC. Server-named queues are not allowed, because
    that permission would cover every user's queues. Raises ValueError for an invalid name.
    """
    if not NAME.fullmatch(name) or name in RESERVED_NAMES:
        raise ValueError(
            f"{name!r} can't be a user. Use small letters, digits and _, but none of "
            f"{', '.join(sorted(RESERVED_NAMES))}."
        )
    # An untrusted user cannot bind at all. It gets topic permissions only to record its grant.
    topics = []
    for source in SERVICES:
        keys = sorted(
            routing_key(event_type) for event_type in events if event_type.startswith(f"{source}.")
        )
        if keys:
            topics.append(Topics(exchange_of(source), write=NOTHING, read=_names(*keys)))
    if not is_trusted:
        return User(name, configure=NOTHING, write=NOTHING, read=_names(name), topics=topics)
    own = f"{owned_by(name)}|{STANDALONE_REPLIES}"
    read = "|".join([own, *(_names(topic.exchange) for topic in topics)])
    calls = Topics(
        rpc_exchange_of(name),
        # Any routing key except an internal call, such as `mail.internal_export_person`.
        write=rf"^(?!({_any_of(SERVICES)})\.{INTERNAL_PREFIX})",
        # Calls to the subscriber's own services, and replies to its calls.
        read=rf"^{name}[.:-]|^{REPLY_KEY}$",
    )
    all_topics = [*topics, calls]
    return User(name, configure=own, write=own, read=read, topics=all_topics, owns_exchanges=True)


def names_in(pattern: str) -> list[str]:
    """Return the names in a permission regex of the form `^(a|b)$`."""
    return pattern.removeprefix("^(").removesuffix(")$").replace(r"\.", ".").split("|")


def owned_by(name: str) -> str:
    """Return a regex for the names of the queues and exchanges that an external system owns.

    A name is the system's name, optionally followed by `.`, `-` or `:` and a suffix. It may have a
    prefix that nameko or Spring Cloud Stream adds. System names contain none of these separators,
    and nameko's prefix ends at the first `--`, so no queue belongs to two systems.

    For example, the system `atlas` owns these names:

    - `atlas` and `atlas.parked`, which have no prefix
    - `evt-campaign-area_assigned--atlas.on_area`, the queue of a nameko event handler
    - `rpc-atlas` and `rpc.reply-atlas-1f0c…`, nameko's queues for calls and replies
    - `campaign.events.atlas`, the queue of a Spring consumer group
    """
    nameko = r"evt-((?!--).)+--|rpc-|rpc\.reply-"
    spring = rf"({_any_of(map(exchange_of, SERVICES))})\."
    return f"^({nameko}|{spring})?{name}([.:-].*)?$"


def definitions(vhost: str, users: Sequence[User], passwords: Mapping[str, str]) -> dict[str, Any]:
    """Build the document for `rabbitmqctl import_definitions` and `load_definitions`.

    A user is created only if it has an entry in `passwords`. Other users must already exist on the
    broker.

    The document includes exchanges, so that a subscriber can start before its producers, and the
    bindings that bring calls from external systems and to spare queues. It includes no queues.
    """
    created = [
        account(user, hashed(passwords[user.name])) for user in users if user.name in passwords
    ]
    external = [user.name for user in users if user.owns_exchanges]
    exchanges = [*map(exchange_of, [*SERVICES, *external]), *map(rpc_exchange_of, external)]
    # Each spare queue is fed by an exchange with the same name as the queue.
    exchanges += [SPARE_RPC_EXCHANGE, *map(spare_queue_of, SERVICES)]
    users_section = {"users": created} if created else {}
    return {
        **users_section,
        "vhosts": [{"name": vhost}],
        "permissions": [permissions(user, vhost) for user in users],
        "topic_permissions": [
            {"user": user.name, "vhost": vhost, **asdict(topics)}
            for user in users
            for topics in user.topics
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
            for exchange in [*exchanges, RPC_EXCHANGE]
        ],
        # If no queue is bound for a call, RPC_EXCHANGE hands the call to SPARE_RPC_EXCHANGE.
        "policies": [
            {
                "name": SPARE_RPC_EXCHANGE,
                "vhost": vhost,
                "pattern": _names(RPC_EXCHANGE),
                "apply-to": "exchanges",
                "priority": 100,  # Only one policy applies, and a hosted broker has its own.
                "definition": {"alternate-exchange": SPARE_RPC_EXCHANGE},
            }
        ],
        "bindings": [
            binding(vhost, route.source, f"{route.service}.*", route.destination, "exchange")
            for route in _call_routes(external)
        ],
    }


def _call_routes(external_systems: Sequence[str]) -> list[CallRoute]:
    from_systems = [
        CallRoute(rpc_exchange_of(system), RPC_EXCHANGE, callee)
        for system in external_systems
        for callee in SERVICES
    ]
    to_spare_queues = [
        CallRoute(SPARE_RPC_EXCHANGE, spare_queue_of(callee), callee) for callee in SERVICES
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


def _names(*names: str) -> str:
    """Return a regex that matches exactly these names."""
    return f"^({_any_of(names)})$"


def _any_of(names: Iterable[str]) -> str:
    return "|".join(name.replace(".", r"\.") for name in names)
