"""`samtal subscriber`: gives other systems access to the events on the broker.

A subscriber has two records with the same name: a RabbitMQ user with a password, and a connection
in the access service with a client secret, for reading the feeds over HTTP.
"""

import sys
from urllib.parse import urlsplit

import click
from rich.table import Table

from infra import config
from infra.config import Config
from infra.programme.tree import ROOT
from infra.transport.rabbitmq import topology
from samtal.broker import rabbitmq_subscribers, users
from samtal.broker.amqp import connect
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import SUBSCRIBER_SCOPE, TRUSTED_SCOPE, Grant
from samtal.client import Json
from samtal.integrations import connection, event_types
from samtal.integrations.subscriber_secrets import SubscriberSecrets, choose_secrets
from samtal.terminal import stdout_console

LOOPBACK = ("localhost", "127.0.0.1")

MAX_EVENTS = 500_000
"""The default capacity of a subscriber's queue. A full queue takes less than 0.5 GB."""

NEW_CONNECTION: Json = {"scopes": [], "events": [], "unit": ROOT}
"""The values that a new subscriber gets for the options that are left out."""

TRUSTED_ALLOWS = (
    "A trusted subscriber gets no prepared queue. It can declare its own queues, bind them to its "
    "granted events, and use RPC. It can therefore also stop everybody's events, with a queue that "
    "rejects messages or by filling the broker."
)


def _check_name(ctx: click.Context, parameter: click.Parameter, value: str) -> str:
    try:
        return users.subscriber(value).name
    except ValueError as error:
        raise click.BadParameter(str(error)) from error


def _check_url(ctx: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    if value is not None and not urlsplit(value).netloc:
        raise click.BadParameter(f"{value} is not a URL such as {parameter.metavar}")
    return value


NAME = click.argument("name", callback=_check_name)


@click.group("subscriber")
def command() -> None:
    """Manage the systems that use the broker, for events or RPC."""


@command.command("add")
@NAME
@event_types.option("The events that the system may read, from the broker and from the feeds.")
@click.option(
    "--trusted", is_flag=True, help=f"Needed for RPC and nameko's @event_handler. {TRUSTED_ALLOWS}"
)
@connection.SCOPE
@click.option(
    "--unit",
    help="Limit calls to this unit and below. Only for a trusted system without events, because a "
    "queue gets the events of all units.",
)
@click.option(
    "--max-events", type=click.IntRange(1), help=f"Limit of each queue. [default: {MAX_EVENTS}]"
)
@click.option("--new-password", is_flag=True, help="Replace the password and the client secret.")
@click.option(
    "--broker",
    metavar="amqps://HOST:5671",
    callback=_check_url,
    help="Print this address of the broker, if the system reaches it by another way.",
)
@click.option("--yes", is_flag=True, help="Do not ask before deleting the system's queues.")
def add(
    name: str,
    events: list[str],
    trusted: bool,
    scopes: list[str],
    unit: str | None,
    max_events: int | None,
    new_password: bool,
    broker: str | None,
    yes: bool,
) -> None:
    """Give a system a broker user and a connection, and print its settings.

    By default, the user can only consume the queue that this command prepares, and the system's
    tokens can read only the same event types from the feeds.

    Run the command again to print the same settings, or to change the access. --events replaces
    the granted events. An option that you leave out keeps its value, except --trusted.

    If you take an event away, or add or leave out --trusted, the command closes the system's
    connections to the broker and deletes its queues. The system then catches up from the feeds.
    """
    settings, management = _connect()
    rabbitmq_subscribers.check_name_not_taken(management, name)
    broker_user = rabbitmq_subscribers.find_user(management, name)
    stored_connection = connection.find(settings, name)
    if stored_connection:
        _check_not_plain_connection(management, stored_connection)
    secrets = choose_secrets(settings, name, broker_user, stored_connection, renew=new_password)

    previous = stored_connection or NEW_CONNECTION
    grant = _choose_grant(events or previous["events"], is_trusted=trusted)
    deletes_queues = rabbitmq_subscribers.needs_clearing(management, name, grant)
    if deletes_queues and not yes and sys.stdin.isatty():
        click.confirm(f"This change deletes the queues of {name}. Continue?", abort=True, err=True)

    scopes = _with_broker_scopes(scopes or previous["scopes"], grant)
    unit = unit or previous["unit"]
    connection.save(settings, name, scopes, sorted(grant.events), unit, secrets.client_secret)
    max_events = max_events or rabbitmq_subscribers.load_limits(management).get(name, MAX_EVENTS)
    rabbitmq_subscribers.save(management, name, secrets.password_hash, grant, max_events)

    _print_consequences(name, grant, has_deleted_queues=deletes_queues)
    if secrets.replace_earlier:
        _disconnect_old_password(management, name)
    _print_settings(settings, name, secrets, grant, broker)
    has_withdrawn_events = not grant.events.issuperset(previous["events"])
    if has_withdrawn_events:
        # The system's present tokens can still read those events from the feeds.
        connection.wait_for_token_expiry(settings, name)


def _check_not_plain_connection(management: ManagementApi, stored: Json) -> None:
    """Refuse to take over the connection of a system that is not a subscriber."""
    name = stored["name"]
    is_on_broker = rabbitmq_subscribers.is_subscriber(management, name)
    if not is_on_broker and SUBSCRIBER_SCOPE not in stored["scopes"]:
        raise click.ClickException(
            f"{name} is a connection without a broker user. Use another name, or first run: "
            f"samtal connection revoke {name}"
        )


def _choose_grant(events: list[str], *, is_trusted: bool) -> Grant:
    if not (events or is_trusted):
        raise click.UsageError("Name the events with --events, or use --trusted for RPC alone.")
    return Grant(frozenset(events), is_trusted)


def _with_broker_scopes(chosen: list[str], grant: Grant) -> list[str]:
    """Add the scopes that a subscriber needs. Only `grant` decides if it gets TRUSTED_SCOPE."""
    scopes = [scope for scope in chosen if scope != TRUSTED_SCOPE]
    scopes += ["events:read", SUBSCRIBER_SCOPE]
    if grant.is_trusted:
        scopes.append(TRUSTED_SCOPE)
    return scopes


def _print_consequences(name: str, grant: Grant, *, has_deleted_queues: bool) -> None:
    if has_deleted_queues:
        click.echo(f"The queues of {name} were deleted. Their events are in the feeds.", err=True)
    if grant.is_trusted:
        click.echo(f"{name} is trusted. {TRUSTED_ALLOWS}", err=True)


def _disconnect_old_password(management: ManagementApi, name: str) -> None:
    """Close the AMQP connections that were opened with the old password, and tell the operator."""
    management.delete("connections", "username", name)
    click.echo(f"The earlier settings of {name} no longer work. Give it these.", err=True)


def _print_settings(
    settings: Config, name: str, secrets: SubscriberSecrets, grant: Grant, broker: str | None
) -> None:
    if broker is None:
        _warn_if_port_is_closed(settings)
    click.echo(f"AMQP_URI={_amqp_uri(settings, name, secrets.password, broker)}")
    if grant.is_trusted:
        click.echo(f"RPC_EXCHANGE={topology.rpc_exchange_of(name)}")
    else:
        click.echo(f"AMQP_QUEUE={name}")
    connection.print_credentials(settings, name, secrets.client_secret)
    for service in config.SERVICES:
        click.echo(f"{service.upper()}_URL={settings.public_url(service)}")


@command.command("remove")
@NAME
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
def remove(name: str, yes: bool) -> None:
    """Revoke a system's connection, and delete its broker user, queues and exchanges."""
    settings, management = _connect()
    rabbitmq_subscribers.check_name_not_taken(management, name)
    if not rabbitmq_subscribers.is_subscriber(management, name):
        # A broker that was wiped has forgotten its subscribers, but their connections remain.
        stored = connection.find(settings, name)
        if stored is None or SUBSCRIBER_SCOPE not in stored["scopes"]:
            click.echo(f"There is no subscriber {name}, so nothing was removed.")
            return
    if not yes and sys.stdin.isatty():
        click.confirm(f"Delete {name} and its queues?", abort=True)
    # Revoke first. If the access service is down, nothing has changed, and a rerun works.
    connection.revoke(settings, name)
    rabbitmq_subscribers.remove(management, name)
    click.echo(f"{name} was removed. Its tokens end within a minute.")


@command.command("list")
def list_subscribers() -> None:
    """List the subscribers, their queues and their events."""
    settings, management = _connect()
    table = Table()
    for column in ("Subscriber", "Waiting", "Consumers", "Events"):
        table.add_column(column, overflow="fold")
    with connect(settings) as broker:
        queues = rabbitmq_subscribers.load_queues(management, broker)
    for name, grant in sorted(rabbitmq_subscribers.load_grants(management).items()):
        label = f"{name} (trusted)" if grant.is_trusted else name
        own_queues = [queue for queue in queues if queue.subscriber == name]
        for queue in own_queues:
            waiting = f"{queue.waiting} of {queue.max_events}"
            if queue.is_full:
                waiting += ": full, drops the oldest"
            table.add_row(label, waiting, str(queue.consumers), "\n".join(queue.events) or "none")
        if not own_queues:
            table.add_row(label, "no queue", "", "\n".join(sorted(grant.events)))
    stdout_console().print(table)


def _connect() -> tuple[Config, ManagementApi]:
    settings = config.load()
    if settings.embedded:
        raise click.ClickException("Embedded mode has no broker. Read the events from the feeds.")
    return settings, ManagementApi(settings)


def _warn_if_port_is_closed(settings: Config) -> None:
    """Warn if the broker has a public host name, but listens only on this machine."""
    if not settings.public_broker or urlsplit(settings.public_broker).hostname in LOOPBACK:
        return
    if settings.broker_bind in LOOPBACK:
        click.echo(
            "The broker's port is closed to the network. To open it, add "
            "SAMTAL_BROKER_BIND=0.0.0.0 to .env, and run: scripts/compose up --detach",
            err=True,
        )


def _amqp_uri(settings: Config, name: str, password: str, broker: str | None) -> str:
    """Return the subscriber's URI. It names the virtual host that Samtal's services use."""
    internal_uri = (settings.amqp_uri or "").split(";")[0]  # There is one URI for each node.
    address = urlsplit(broker or settings.public_broker or internal_uri)
    host = address.netloc.rpartition("@")[2]
    return f"{address.scheme}://{name}:{password}@{host}{urlsplit(internal_uri).path}"
