import secrets
import sys
from collections.abc import Sequence
from datetime import UTC, datetime
from urllib.parse import quote, urlsplit

import click
from rich.table import Table

from infra import config
from infra.config import Config
from infra.events.event import Fact
from infra.organisation.tree import ROOT
from infra.rabbitmq import users
from infra.security.auth import Tokens
from samtal import rabbitmq_subscribers
from samtal.amqp import connect
from samtal.catalogue import facts
from samtal.client import Client
from samtal.management_api import ManagementApi
from samtal.terminal import stdout_console
from samtal.token import parse_duration

MAX_EVENTS = 500_000
"""The default queue limit. At a few hundred bytes per event, it stays under 0.5 GB."""


def _check_name(ctx: click.Context, parameter: click.Parameter, value: str) -> str:
    try:
        return users.reader(value).name
    except ValueError as error:
        raise click.BadParameter(str(error)) from error


def _find_events(
    ctx: click.Context, parameter: click.Parameter, value: Sequence[str]
) -> list[type[Fact]]:
    selected: dict[str, type[Fact]] = {}
    for name in ",".join(value).split(",") if value else ():
        matching = {
            fact.type(): fact
            for fact in facts()
            if name in (fact.type(), fact.event_source, f"{fact.event_source}.{fact.routing_key()}")
        }
        if not matching:
            raise click.BadParameter(
                f"no such event: {name}. List them with: samtal events catalogue"
            )
        selected |= matching
    return list(selected.values())


def _check_url(ctx: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    if value is not None and not urlsplit(value).netloc:
        raise click.BadParameter(f"{value} is not a URL such as {parameter.metavar}")
    return value


NAME = click.argument("name", callback=_check_name)
EVENTS = click.option(
    "--events",
    required=True,
    multiple=True,
    callback=_find_events,
    help="Events, such as campaign.conversation_logged, or all events of a service: campaign.",
)


@click.group("subscriber")
def command() -> None:
    """Manage external systems that consume events from their own queue, or call over RPC."""


@command.command("add")
@NAME
@click.option(
    "--events",
    multiple=True,
    callback=_find_events,
    help="Events, such as campaign.conversation_logged, or all events of a service: campaign.",
)
@click.option("--rpc", is_flag=True, help="Let the system call RPC methods, with a token.")
@click.option(
    "--max-events",
    default=MAX_EVENTS,
    type=click.IntRange(1),
    help="Queue limit, in events.",
)
@click.option("--new-password", is_flag=True, help="Replace the password and the token.")
@click.option("--ttl", default="365d", callback=parse_duration, help="Lifetime of the token.")
@click.option(
    "--broker",
    metavar="amqp://HOST:5672",
    callback=_check_url,
    help="Broker address for the other system. [default: as in SAMTAL_AMQP_URI]",
)
@click.option(
    "--gateway",
    metavar="http://HOST:8080",
    callback=_check_url,
    help="Gateway address for the other system. [default: the services' own addresses]",
)
def add(
    name: str,
    events: list[type[Fact]],
    rpc: bool,
    max_events: int,
    new_password: bool,
    ttl: int,
    broker: str | None,
    gateway: str | None,
) -> None:
    """Create a RabbitMQ user and queue for an external system, and print its settings.

    Run the command again to subscribe to more events. A full queue drops its oldest events, but the
    external system can still read them from the feeds.

    The user cannot declare queues. To allow that, use `samtal broker-definitions --subscriber`.
    """
    if not events and not rpc:
        raise click.UsageError("Use --events, --rpc or both.")
    settings, management = _connect()
    password = None
    if new_password or not rabbitmq_subscribers.exists(management, name):
        password = secrets.token_urlsafe(24)
    if name in settings.secrets.revoked_subjects:
        raise click.ClickException(f"{name} is in SAMTAL_REVOKED_SUBJECTS. Use another name.")
    rabbitmq_subscribers.check_creatable(management, name, max_events)
    if new_password:
        _revoke_tokens(settings, name)
    rabbitmq_subscribers.create(management, name, events, max_events, password, rpc=rpc)
    if password is None:
        click.echo(
            f"{name} keeps its password and its token. To replace them, or to let it read the "
            "feed of another service, use --new-password.",
            err=True,
        )
        return
    click.echo(f"AMQP_URI={_amqp_uri(settings, name, password, broker)}")
    click.echo(f"AMQP_QUEUE={name}")
    sources = rabbitmq_subscribers.sources(management, name)
    _print_feeds(settings, name, sources, gateway, ttl)


def _print_feeds(
    settings: Config, name: str, sources: list[str], gateway: str | None, ttl: int
) -> None:
    for source in sources:
        # The gateway serves each service under a path with the service's name.
        url = f"{gateway.rstrip('/')}/{source}" if gateway else settings.url(source)
        click.echo(f"{source.upper()}_URL={url}")
    if sources and settings.secrets.can_sign:
        token = Tokens(settings.secrets).sign(name, "events:read", ROOT, ttl, sources)
        click.echo(f"FEED_TOKEN={token}")


@command.command("remove")
@NAME
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
def remove(name: str, yes: bool) -> None:
    """Revoke the token, and delete the user and its queue. The events remain in the feeds."""
    settings, management = _connect()
    if not yes and sys.stdin.isatty():
        click.confirm(f"Delete {name} and its queue?", abort=True)
    rabbitmq_subscribers.check_removable(management, name)
    # Revoke the tokens first, so that the command can be rerun if a service is unreachable.
    _revoke_tokens(settings, name)
    rabbitmq_subscribers.remove(management, name)
    click.echo(f"{name} was removed.")


@command.command("list")
def list_subscribers() -> None:
    """List the subscribers and their queues."""
    settings, management = _connect()
    table = Table()
    for column in ("Subscriber", "Waiting", "Consumers", "Events"):
        table.add_column(column, overflow="fold")
    with connect(settings) as connection:
        subscribers = rabbitmq_subscribers.load_all(management, connection)
    for each in subscribers:
        waiting = f"{each.waiting} of {each.max_events}"
        if each.is_full:
            waiting += ": full, drops the oldest"
        table.add_row(each.name, waiting, str(each.consumers), "\n".join(each.events))
    stdout_console().print(table)


def _revoke_tokens(settings: Config, name: str) -> None:
    """Revoke the subscriber's feed tokens in every service.

    This includes services that the subscriber no longer reads from. An old token may still grant
    access to their feeds.
    """
    if not settings.secrets.can_sign:
        click.echo(f"If {name} has a token from another issuer, revoke it there.", err=True)
        return
    client = Client(settings, ["ops"])
    tokens = {"subscriber": name, "issued_before": datetime.now(UTC)}
    for service in config.SERVICES:
        client.post(service, "/events/revoke", tokens)


def _connect() -> tuple[Config, ManagementApi]:
    settings = config.load()
    if settings.embedded:
        raise click.ClickException("Embedded mode has no broker. Read the events from the feeds.")
    return settings, ManagementApi(settings)


def _amqp_uri(settings: Config, name: str, password: str, broker: str | None) -> str:
    own = urlsplit((settings.amqp_uri or "").split(";")[0])
    address = urlsplit(broker) if broker else own
    host = address.netloc.rpartition("@")[2]
    return f"{address.scheme}://{name}:{quote(password, '')}@{host}{own.path}"
