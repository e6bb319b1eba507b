import signal
from datetime import timedelta
from ipaddress import ip_network
from threading import Event
from typing import Any

import click
from cryptography.fernet import InvalidToken
from rich.table import Table
from sqlalchemy import delete, select, update

from infra import clock, config
from infra.config import SERVICES, Config
from infra.events.event import Fact
from infra.observability import library_output, logging
from infra.security.encryption import Cipher
from samtal.client import Client
from samtal.subscriber import EVENTS
from samtal.terminal import stdout_console
from samtal.token import parse_duration
from samtal.webhook import signing_secrets
from samtal.webhook.deliverer import Deliverer
from samtal.webhook.store import NAME, FeedPosition, Webhook, open_database
from samtal.webhook.url_policy import HostNotFound, Network, UrlRefused, parse, resolve

MAX_POSITION = 2**53 - 1
PAGE_SIZE = 100


@click.group("webhook")
def command() -> None:
    """Manage webhooks, which send events to other systems over HTTP."""


@command.command("add")
@click.argument("name")
@click.argument("url")
@EVENTS
@click.option("--from-start", is_flag=True, help="Start with the first event ever published.")
def add(name: str, url: str, events: list[type[Fact]], from_start: bool) -> None:
    """Add a webhook that sends new events to URL, and print its signing secret."""
    settings = config.load(decrypts=True)
    allowed = _allowed_networks(settings)
    try:
        resolve(parse(url, allowed), allowed)
    except HostNotFound:
        pass  # The DNS record may be added later, and deliveries are retried for days.
    except UrlRefused as error:
        raise click.UsageError(str(error)) from error
    client = Client(settings, ["events:read"])
    feeds = []
    for source in sorted({event.event_source for event in events}):
        page = client.get(source, "/events", after=MAX_POSITION, limit=1)
        position = 0 if from_start else page["head"]
        feeds.append(
            FeedPosition(webhook=name, source=source, epoch=page["epoch"], position=position)
        )
    stored = signing_secrets.generate()
    encrypted = Cipher(settings.secrets.data_keys).encrypt(stored)
    types = [event.type() for event in events]
    with open_database(settings).transaction() as session:
        if session.get(Webhook, name) is not None:
            raise click.ClickException(
                f"The webhook {name} exists already. For a new secret, run: "
                f"samtal webhook rotate-secret {name}"
            )
        session.add(Webhook(name=name, url=url, secret=encrypted, events=types))
        session.flush()
        session.add_all(feeds)
    click.echo(stored["secret"])


@command.command("rotate-secret")
@click.argument("name")
@click.option(
    "--overlap",
    default="7d",
    callback=parse_duration,
    help="How long the old secret also signs. Use 0s to end it now.",
)
def rotate_secret(name: str, overlap: int) -> None:
    """Print a new signing secret. Both secrets sign each request until the overlap ends."""
    settings, now = config.load(decrypts=True), clock.now()
    cipher = Cipher(settings.secrets.data_keys)
    with open_database(settings).transaction() as session:
        webhook = session.get(Webhook, name, with_for_update=True)
        if webhook is None:
            raise click.ClickException(f"There is no webhook {name}. See: samtal webhook list")
        try:
            stored = signing_secrets.rotate(cipher.decrypt(webhook.secret), now, overlap)
        except InvalidToken as error:
            raise click.ClickException(
                f"No key decrypts the secret of {name}. Add its key to SAMTAL_DATA_KEY."
            ) from error
        webhook.secret = cipher.encrypt(stored)
    click.echo(stored["secret"])
    end = f"{clock.rfc3339(now + timedelta(seconds=overlap))[:19]}Z"
    click.echo(f"Give {name} the new secret. The old one stops signing at {end}.", err=True)


@command.command("list")
def list_webhooks() -> None:
    """List the webhooks with their positions in the feeds, and their last errors."""
    table = Table()
    for column in ("Webhook", "Feed", "Position", "Failures", "Next try", "Error"):
        table.add_column(column, overflow="fold")
    query = select(FeedPosition).order_by(FeedPosition.webhook, FeedPosition.source)
    with open_database(config.load()).read_only() as session:
        for feed in session.scalars(query):
            next_try = "stopped" if feed.is_stopped else "now"
            if feed.retry_at is not None:
                next_try = f"{clock.rfc3339(feed.retry_at)[:19]}Z"
            counts = (str(feed.position), str(feed.failures or ""))
            table.add_row(feed.webhook, feed.source, *counts, next_try, feed.error)
    stdout_console().print(table)


@command.command("replay")
@click.argument("name")
@click.option("--source", type=click.Choice(SERVICES), help="Only this service's feed.")
@click.option("--after", type=click.IntRange(0, MAX_POSITION), help="Continue after this position.")
def replay(name: str, source: str | None, after: int | None) -> None:
    """Restart delivery to a webhook now. Use --after to resend or skip events."""
    statement = update(FeedPosition).where(FeedPosition.webhook == name)
    if source is not None:
        statement = statement.where(FeedPosition.source == source)
    if after is not None:
        statement = statement.values(position=after)
    _execute(statement.values(failures=0, retry_at=None, error=None), name)


@command.command("remove")
@click.argument("name")
def remove(name: str) -> None:
    """Delete the webhook."""
    _execute(delete(FeedPosition).where(FeedPosition.webhook == name), name)
    _execute(delete(Webhook).where(Webhook.name == name), name)


@command.command("run")
def run() -> None:
    """Deliver events until stopped. Run only one instance of this command."""
    settings, stop = config.load(decrypts=True), Event()
    logging.setup(settings.log_level, settings.log_format, settings.replica, NAME)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    client = Client(settings, ["events:read"], caller=f"service:{NAME}")

    def read(source: str, after: int, epoch: str) -> dict[str, Any]:
        return client.get(source, "/events", after=after, epoch=epoch, limit=PAGE_SIZE)

    cipher = Cipher(settings.secrets.data_keys)
    with library_output.capture_prints():
        Deliverer(open_database(settings), cipher, read, _allowed_networks(settings)).run(stop)


def _allowed_networks(settings: Config) -> list[Network]:
    return [ip_network(each) for each in settings.webhook_networks]


def _execute(statement: Any, name: str) -> None:
    with open_database(config.load()).transaction() as session:
        if not session.execute(statement).rowcount:  # type: ignore[attr-defined]
            raise click.ClickException(f"There is no webhook {name}.")
