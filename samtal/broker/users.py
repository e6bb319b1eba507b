"""Decides what each RabbitMQ user may do: the operator, a service or a subscriber.

Each user has three name patterns: configure (declare, delete), write (publish, bind a queue) and
read (consume, bind to an exchange). The patterns apply to both exchanges and queues. Topic
permissions further restrict the routing keys on an exchange.

Each service publishes its events on its own exchange, such as `campaign.events`. RPC calls and
their replies share RPC_EXCHANGE. A call's routing key is `service.method`, such as
`mail.internal_export_person`, and a reply's is a UUID that the caller has chosen. A service also
has a spare queue, which gets its calls while the broker node with its main RPC queue is down.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass

from infra.config import SERVICES
from infra.events.event import routing_key
from infra.security.system_names import NAME, RESERVED_NAMES, STANDALONE_CLIENTS
from infra.transport.rabbitmq.topology import (
    INTERNAL_PREFIX,
    RPC_EXCHANGE,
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
    "|list_changes|list_leaders|list_leader_offers|get_leader_sheet|list_not_restored)",
}
"""Maps each service that may make RPC calls to a regex of the methods that it may call."""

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
    configure = [exact_names(exchange_of(name), *queues)]
    # A reply to a trusted subscriber's call goes to that subscriber's own RPC exchange.
    write = [*configure, exact_names(RPC_EXCHANGE), f"^{SUBSCRIBER_RPC_EXCHANGE_PATTERN}$"]
    read = [exact_names(*queues, RPC_EXCHANGE, *other_exchanges)]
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
            topics.append(Topics(exchange_of(source), write=NOTHING, read=exact_names(*keys)))
    if not is_trusted:
        return User(name, configure=NOTHING, write=NOTHING, read=exact_names(name), topics=topics)
    own = f"{owned_by(name)}|{STANDALONE_REPLIES}"
    read = "|".join([own, *(exact_names(topic.exchange) for topic in topics)])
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


def exact_names(*names: str) -> str:
    """Return a regex that matches exactly these names."""
    return f"^({_any_of(names)})$"


def _any_of(names: Iterable[str]) -> str:
    return "|".join(name.replace(".", r"\.") for name in names)
