"""Checks over AMQP that the exchanges and queues match the services' declarations."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

import click
from pika.exceptions import ChannelClosedByBroker

from infra.config import SERVICES, Config
from infra.core.errors import DeclarationConflict
from infra.observability.remedies import start_command
from infra.transport.rabbitmq import topology
from infra.transport.rabbitmq.topology import Queue
from samtal.broker.amqp import ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED, connect, queue_counts
from samtal.doctor import management, permissions
from samtal.doctor.finding import Finding, check

Check = Callable[[Any, str], str]
"""A function that checks one broker resource of a service and returns a status text."""


def connection_finding(settings: Config) -> Finding:
    if settings.embedded:
        return Finding(True, "broker", "one process needs none", remark="unused")
    try:
        with connect(settings):
            return Finding(True, "broker", "connected")
    except click.ClickException as error:
        return Finding(False, "broker", error.message)


def findings(settings: Config) -> Iterator[Finding]:
    try:
        with connect(settings) as connection:
            for service in SERVICES:
                for name, function in CHECKS.items():
                    yield check(f"{service} {name}", _if_allowed, function, connection, service)
    except click.ClickException as error:
        yield Finding(False, "queues", error.message)
        return
    yield from management.findings(settings)
    yield from permissions.findings(settings)


def _if_allowed(function: Check, connection: Any, service: str) -> str:
    """Run the check, or report it as skipped if the broker denies access.

    Since RabbitMQ 4.2.6, even a passive declare needs a permission.
    """
    try:
        return function(connection, service)
    except ChannelClosedByBroker as error:
        if error.reply_code != ACCESS_REFUSED:
            raise
        return "not checked: this user has no permission"


def _check_exchange(connection: Any, service: str) -> str:
    exchange = topology.exchange_of(service)
    channel = connection.channel()
    try:
        channel.exchange_declare(exchange, passive=True)
    except ChannelClosedByBroker as error:
        if error.reply_code != NOT_FOUND:
            raise
        raise _missing("exchange", exchange, service) from error
    channel.close()
    return f"{exchange} exists{_compare_exchange(connection, exchange, 'topic')}"


def _check_queue(connection: Any, service: str) -> str:
    _, queue = topology.queues(service)
    counts = queue_counts(connection, queue.name)
    if counts is None:
        raise _missing("queue", queue.name, service)
    waiting, consumers = counts
    if consumers:
        # The running service already verified the queue's arguments at startup.
        return f"{waiting} waiting, {consumers} consumers"
    _compare_queue(connection, queue)
    raise click.ClickException(
        f"{queue.name} has {waiting} messages and no consumer. "
        f"Start it with: {start_command(service)}"
    )


def _check_dead_letter_queue(connection: Any, service: str) -> str:
    queue, _ = topology.queues(service)
    counts = queue_counts(connection, queue.name)
    if counts is None:
        raise _missing("queue", queue.name, service)
    unchecked_note = _compare_queue(connection, queue)
    unchecked_note = _compare_exchange(connection, queue.name, "fanout") or unchecked_note
    if counts[0]:
        raise click.ClickException(
            f"{counts[0]} in {queue.name}. Show them, with RabbitMQ's reason for each: "
            f"samtal dead-letters broker show {service}"
        )
    return f"empty{unchecked_note}"


def _missing(kind: str, name: str, service: str) -> click.ClickException:
    return click.ClickException(
        f"the {kind} {name} does not exist. Create it with: {start_command(service)}"
    )


def _compare_exchange(connection: Any, exchange: str, kind: str) -> str:
    channel = connection.channel()
    declare = partial(channel.exchange_declare, exchange, kind, durable=True)
    return _compare(channel, "exchange", exchange, declare)


def _compare_queue(connection: Any, queue: Queue) -> str:
    """Verify the arguments of an existing queue by redeclaring it.

    The caller must first check that the queue exists. Otherwise this call would create the queue,
    and nobody would notice that it had been missing.
    """
    channel = connection.channel()
    declare = partial(channel.queue_declare, queue.name, durable=True, arguments=queue.declared())
    return _compare(channel, "queue", queue.name, declare)


def _compare(channel: Any, kind: str, name: str, declare: Callable[[], object]) -> str:
    """Raise ClickException if the exchange or queue exists with different arguments.

    Returns an empty string if the arguments match. Returns a "not checked" message if the broker
    denies access.
    """
    try:
        declare()
    except ChannelClosedByBroker as error:
        if error.reply_code == ACCESS_REFUSED:
            return ". Its arguments were not checked: this user has no permission"
        if error.reply_code != PRECONDITION_FAILED:
            raise
        conflict = DeclarationConflict(kind, name, error.reply_text)
        raise click.ClickException(str(conflict)) from error
    channel.close()
    return ""


CHECKS: dict[str, Check] = {
    "exchange": _check_exchange,
    "queue": _check_queue,
    "dead-letter queue": _check_dead_letter_queue,
}
