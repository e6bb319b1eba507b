"""RabbitMQ connection helpers for the CLI commands."""

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import click
import pika
from pika.exceptions import AMQPError, ChannelClosedByBroker

from infra.config import Config
from infra.config.server_trust import CERTIFICATE_ADVICE, tls_context
from infra.observability.remedies import explain_outage

# AMQP's reply codes.
ACCESS_REFUSED = 403
NOT_FOUND = 404
PRECONDITION_FAILED = 406

TIMEOUT_SECONDS = 10
CONNECTION_ADVICE = (
    ("vhost .* not found", "The vhost does not exist. Create it: rabbitmqctl add_vhost …"),
    ("access to vhost", "The user has no access to the vhost: rabbitmqctl set_permissions …"),
    (
        "ACCESS_REFUSED|Authentication",
        (
            "The login was refused. If RabbitMQ's disk has been full, restart RabbitMQ. Otherwise "
            "check the user name and password"
        ),
    ),
    ("SSL", CERTIFICATE_ADVICE),
    ("gaierror", "The host name does not exist. Start RabbitMQ, or correct it"),
    ("Refused", "The port is closed. Check that RabbitMQ is running, and the host and port"),
    ("[Tt]ime.*out", "The host does not answer. Check for a firewall, or a hanging broker"),
)


def advice_for(error: Exception, advice: Sequence[tuple[str, str]], default: str) -> str:
    return next((text for pattern, text in advice if re.search(pattern, repr(error))), default)


@contextmanager
def connect(settings: Config) -> Iterator[Any]:
    """Yield a connection to one of the broker's nodes.

    Raises ClickException if no node responds, or if the connection is lost during the block.
    """
    try:
        nodes = [pika.URLParameters(uri) for uri in (settings.amqp_uri or "").split(";") if uri]
        for node in nodes:
            if node.ssl_options:
                node.ssl_options = pika.SSLOptions(tls_context())
            node.virtual_host = node.virtual_host or "/"
            node.socket_timeout = TIMEOUT_SECONDS
            node.stack_timeout = TIMEOUT_SECONDS
            node.blocked_connection_timeout = TIMEOUT_SECONDS
        connection = pika.BlockingConnection(nodes)
    except (OSError, AMQPError, ValueError) as error:
        advice = advice_for(error, CONNECTION_ADVICE, "Check that RabbitMQ is running")
        raise click.ClickException(
            explain_outage("rabbitmq", error)
            or f"{advice} (SAMTAL_AMQP_URI): {str(error) or type(error).__name__}"
        ) from error
    try:
        yield connection
    except AMQPError as error:
        raise click.ClickException(
            explain_outage("rabbitmq", error)
            or f"The connection to the broker was lost: {error or type(error).__name__}. Try again"
        ) from error
    finally:
        if connection.is_open:
            connection.close()


def queue_counts(connection: Any, queue: str) -> tuple[int, int] | None:
    """Return (ready message count, consumer count), or None if the queue does not exist."""
    channel = connection.channel()
    try:
        declared = channel.queue_declare(queue, passive=True).method
    except ChannelClosedByBroker as error:
        if error.reply_code != NOT_FOUND:
            raise
        return None
    channel.close()
    return declared.message_count, declared.consumer_count
