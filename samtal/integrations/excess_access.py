"""Takes from each broker user what its connection does not grant. The watcher does this.

The access service revokes and changes connections, but has no right to manage RabbitMQ's users.
"""

from collections.abc import Sequence

import structlog

from infra.config import Config
from infra.programme.tree import ROOT
from samtal.broker import rabbitmq_subscribers
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import SUBSCRIBER_SCOPE, Grant
from samtal.client import Client, Json

log = structlog.get_logger(__name__)

NO_ACCESS = Grant()


def read_allowed(connections: Sequence[Json]) -> dict[str, Grant]:
    """Return what each system may do on the broker. One that may do nothing is left out."""
    allowed = {}
    for connection in connections:
        # A new connection may have a revoked system's name, but it then lacks the scope.
        if SUBSCRIBER_SCOPE not in connection["scopes"] or connection["suspended_at"]:
            continue
        # A queue gets the events of all units, which is more than a grant for one unit allows.
        events = connection["events"] if connection["unit"] == ROOT else []
        allowed[connection["name"]] = Grant.of_connection(connection["scopes"], events)
    return {name: grant for name, grant in allowed.items() if grant != NO_ACCESS}


def remove_excess_access(settings: Config) -> None:
    """Narrow or remove the broker users that exceed their grants. Raises ClickException.

    This closes their connections and deletes their queues, with the events that wait there.
    """
    management = ManagementApi(settings)
    limits = rabbitmq_subscribers.load_limits(management)
    if not limits:
        return
    # `samtal subscriber add` saves the connection before the broker user. Reading them in the
    # opposite order ensures that access which is being granted now is never taken for an excess.
    grants = rabbitmq_subscribers.load_grants(management)
    connections = Client(settings, ["access:settings"]).get_once("access", "/connections")
    allowed = read_allowed(connections["items"])
    for name, max_events in sorted(limits.items()):
        if name not in allowed:
            rabbitmq_subscribers.remove(management, name)
            log.info("subscriber_removed", subscriber=name)
        # A subscriber has no grant while a command is changing it.
        elif grants.get(name, NO_ACCESS).exceeds(allowed[name]):
            rabbitmq_subscribers.save(management, name, None, allowed[name], max_events)
            log.info("subscriber_narrowed", subscriber=name)
