"""Suggests commands with which an operator can fix an outage, for each kind of installation."""

import os
import re

from infra.config import SERVICES, is_compose_demo, is_external

SERVERS = {"postgres": "PostgreSQL", "rabbitmq": "RabbitMQ"}
"""Maps the Docker Compose containers of the database and the broker to their product names."""

STOPPED = re.compile(
    "translate host name|gaierror|NameResolution|Connection ?[Rr]efused|ECONNREFUSED|No route"
    "|EHOSTUNREACH|shutting down|starting up|stopped or unknown|failed to resolve"
    "|Nothing answers at"
)
"""Matches the connection errors that indicate that a server is not running."""

DISCONNECTED = re.compile(
    "closed the connection|terminating connection|already closed|SSL SYSCALL"
    "|reset by peer|the database system is"
)
"""Matches the errors of a connection to PostgreSQL that was lost, for example in a restart."""

HANGING = re.compile("timeout expired|timed out|Timeout")

BROKER_REFUSAL = re.compile("ACCESS_REFUSED|NOT_ALLOWED|INTERNAL_ERROR|Probable(Auth|Access)")
"""Matches the errors with which a running RabbitMQ refuses or closes a connection.

A full disk stops RabbitMQ 4's store of users and queues, and nothing but a restart starts it again:
https://github.com/rabbitmq/ra/issues/585. Under Compose, a restart also reloads the passwords.
"""


def is_compose() -> bool:
    return os.environ.get("SAMTAL_INSTALLATION") == "compose"


def start_command(*names: str) -> str:
    """Return the command that starts these services or containers, or all if none is named."""
    if is_compose():
        words = ["scripts/compose up --detach", *names]
    elif is_compose_demo():
        words = ["scripts/compose-demo start", *names]
    elif "KUBERNETES_SERVICE_HOST" in os.environ:
        words = ["kubectl --namespace samtal rollout restart deployment", *names]
    elif names == ("watch",):
        words = ["samtal watch"]
    else:
        words = ["samtal run", *([] if names == SERVICES else names)]
    return " ".join(words)


def explain_outage(container: str, error: Exception) -> str | None:
    """Return advice for the operator if `error` shows that a Compose container does not work."""
    if not is_compose() or is_external(container):
        return None
    if STOPPED.search(repr(error)):
        return f"{SERVERS[container]} is not running. Run: {start_command(container)}"
    if HANGING.search(repr(error)):
        return f"{SERVERS[container]} does not answer. Run: docker compose restart {container}"
    if BROKER_REFUSAL.search(repr(error)):
        return "RabbitMQ is running, but refuses connections. Run: docker compose restart rabbitmq"
    return None
