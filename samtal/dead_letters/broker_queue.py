"""The `samtal dead-letters broker` commands, for messages that RabbitMQ dead-lettered.

RabbitMQ dead-letters a message after 200 deliveries without an acknowledgement, which means that
the service crashed or stopped each time.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

import click
import pika
from pika.exceptions import ChannelClosedByBroker, NackError, UnroutableError

from infra import config
from infra.config import SERVICES, Config
from infra.core.errors import DecodeError
from infra.events.dead_letter_admin import REMOVAL_EVENTS
from infra.events.event import decode
from infra.transport.rabbitmq.topology import dead_letter_queue_of, queue_of
from samtal.broker.amqp import ACCESS_REFUSED, connect, queue_counts
from samtal.dead_letters.confirmation import YES, confirm_discard, refuse_discard
from samtal.dead_letters.sanitize import sanitize

IDLE_TIMEOUT_SECONDS = 2.0
MAX_SHOWN = 100
MAX_PREFETCH = 65_535
"""AMQP's highest limit on unacknowledged messages, which include all that a command skips."""

SERVICE = click.argument("service", type=click.Choice(SERVICES))


class Message(NamedTuple):
    delivery_tag: int
    properties: Any
    body: bytes

    @property
    def is_removal(self) -> bool:
        try:
            return decode(self.body).type in REMOVAL_EVENTS
        except DecodeError:
            return False


@click.group("broker")
def command() -> None:
    """Manage messages that RabbitMQ dead-lettered after 200 deliveries.

    Each service has its own dead-letter queue, such as campaign.subscription.dead.
    """


@command.command("show")
@SERVICE
@click.option("--limit", default=10, type=click.IntRange(1, MAX_SHOWN))
def show(service: str, limit: int) -> None:
    """Show the oldest messages. They stay in the queue."""
    with connect(_load_settings()) as connection:
        total, _ = queue_counts(connection, dead_letter_queue_of(service)) or (0, 0)
        messages = list(_consume(connection.channel(), service, limit))
        for message in messages:
            _print(message)
    if not messages:
        click.echo(f"{dead_letter_queue_of(service)} is empty.")
    elif total > len(messages):
        click.echo(f"These are the oldest {len(messages)} of {total}. Raise --limit to see more.")


@command.command("retry")
@SERVICE
def retry(service: str) -> None:
    """Move the messages back to the service's queue.

    Connect as the operator, because the services lack the permission. A message that still crashes
    the service is dead-lettered again after 200 more deliveries.
    """
    with connect(_load_settings()) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        count = 0
        for message in _consume(channel, service):
            _republish(channel, queue_of(service), message)
            channel.basic_ack(message.delivery_tag)
            count += 1
    click.echo(f"{_count(count)} moved back to {queue_of(service)}.")


@command.command("discard")
@SERVICE
@YES
def discard(service: str, yes: bool) -> None:
    """Discard the broker's copies, except of events that can remove a right or erase a person.

    The service fetches their events from the feeds by itself. An event that still crashes it
    becomes an ordinary dead letter, which `samtal dead-letters discard` removes for good.
    """
    with connect(_load_settings()) as connection:
        if not yes:
            ready, _ = queue_counts(connection, dead_letter_queue_of(service)) or (0, 0)
            confirm_discard(_count(ready))
        channel = connection.channel()
        count = 0
        kept = 0
        for message in _consume(channel, service):
            if message.is_removal:
                kept += 1
            else:
                channel.basic_ack(message.delivery_tag)
                count += 1
    click.echo(f"{_count(count)} discarded.")
    if kept:
        raise refuse_discard(_count(kept), f"samtal dead-letters broker retry {service}")


def count_messages(settings: Config, services: Sequence[str]) -> dict[str, int]:
    """Return the number of dead-lettered messages for each service that has any."""
    counts = {}
    with connect(settings) as connection:
        for service in services:
            ready, _ = queue_counts(connection, dead_letter_queue_of(service)) or (0, 0)
            if ready:
                counts[service] = ready
    return counts


def _load_settings() -> Config:
    settings = config.load()
    if settings.embedded:
        raise click.ClickException("Embedded mode has no broker, and so no messages here.")
    return settings


def _consume(channel: Any, service: str, limit: int | None = None) -> Iterator[Message]:
    """Yield the messages currently in the dead-letter queue.

    Messages that the caller does not acknowledge are requeued.
    """
    queue = dead_letter_queue_of(service)
    remaining = channel.queue_declare(queue, passive=True).method.message_count
    remaining = remaining if limit is None else min(remaining, limit)
    if not remaining:
        return
    channel.basic_qos(prefetch_count=min(remaining, MAX_PREFETCH))
    for method, properties, body in channel.consume(queue, inactivity_timeout=IDLE_TIMEOUT_SECONDS):
        if method is None:
            return
        yield Message(method.delivery_tag, properties, body)
        remaining -= 1
        if not remaining:
            return


def _republish(channel: Any, queue: str, message: Message) -> None:
    old = message.properties
    # Drop RabbitMQ's own headers, so that they describe only the latest failure if the message is
    # dead-lettered again.
    headers = {k: v for k, v in (old.headers or {}).items() if not k.startswith("x-")}
    properties = pika.BasicProperties(
        content_type=old.content_type,
        content_encoding=old.content_encoding,
        headers=headers,
        message_id=old.message_id,
        delivery_mode=2,
    )
    try:
        channel.basic_publish("", queue, message.body, properties, mandatory=True)
    except (UnroutableError, NackError) as error:
        raise click.ClickException(
            f"{queue} does not accept the message. Check that the queue exists and is not full."
        ) from error
    except ChannelClosedByBroker as error:
        if error.reply_code != ACCESS_REFUSED:
            raise
        raise click.ClickException(
            "This user may not publish to the queue. Set SAMTAL_AMQP_URI to the operator's."
        ) from error


def _print(message: Message) -> None:
    headers = message.properties.headers or {}
    death = (headers.get("x-death") or [{}])[0]
    details = {
        "message id": message.properties.message_id,
        "routing key": ", ".join(death.get("routing-keys", [])),
        "time": death.get("time"),
        "reason": death.get("reason"),
    }
    for name, value in details.items():
        click.echo(f"{name:<12}{sanitize(str(value or 'unknown'))}")
    click.echo(f"{sanitize(message.body.decode('utf-8', 'backslashreplace'))}\n")


def _count(number: int) -> str:
    return f"{number} message{'' if number == 1 else 's'}"
