import secrets
from collections.abc import Sequence
from datetime import datetime
from http import HTTPStatus
from time import sleep

import click
from rich.table import Table

from infra import config
from infra.config import Config
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.scopes import CONNECTION_SCOPES
from samtal.broker.rabbitmq_subscribers import SUBSCRIBER_SCOPE
from samtal.client import Client, Json, Refused
from samtal.integrations import event_types
from samtal.terminal import stdout_console
from services.access.connections.oauth import CONNECTION_TOKEN_SECONDS

SCOPE = click.option(
    "--scope",
    "scopes",
    multiple=True,
    callback=lambda _ctx, _parameter, values: " ".join(values).split(),
    help="What the system may do, separated by spaces. See: samtal connection --help",
)
EVENTS = event_types.option("The events that the scope events:read may read from the feeds.")
UNIT = click.option("--unit", default=ROOT, help="Grant this unit and all below it.")
SCOPES_HELP = "\n".join(f"  {scope:22}{text}" for scope, text in CONNECTION_SCOPES.items())


@click.group("connection", epilog=f"\b\nA scope lets a system:\n{SCOPES_HELP}")
def command() -> None:
    """Manage the systems that call Samtal. The party's chair can also do so, under Settings."""


@command.command("add")
@click.argument("name")
@SCOPE
@EVENTS
@UNIT
def add(name: str, scopes: list[str], events: list[str], unit: str) -> None:
    """Connect a system, and print its OAuth 2 credentials. They are shown only once."""
    _check_feed_options(scopes, events)
    settings = config.load()
    secret = secrets.token_urlsafe(32)
    body = {"name": name, "scopes": scopes, "events": events, "unit": unit, "secret": secret}
    _client(settings).post("access", "/connections", body)
    print_credentials(settings, name, secret)


@command.command("change")
@click.argument("name")
@SCOPE
@EVENTS
@click.option("--unit", help="Grant this unit and all below it.")
@click.option("--new-secret", is_flag=True, help="Replace the secret, and print the new one.")
def change(
    name: str, scopes: list[str], events: list[str], unit: str | None, new_secret: bool
) -> None:
    """Replace a system's scopes, events, unit or secret. Omitted options are unchanged."""
    if not (scopes or events or unit or new_secret):
        raise click.UsageError("Use --scope, --events, --unit or --new-secret.")
    settings = config.load()
    stored = find(settings, name)
    if stored is None:
        raise _unknown(name)
    if events or "events:read" in scopes:
        _check_feed_options(scopes or stored["scopes"], events or stored["events"])
    secret = secrets.token_urlsafe(32) if new_secret else None
    body = {"scopes": scopes or None, "events": events or None, "unit": unit, "secret": secret}
    _client(settings).call("access", "PATCH", f"/connections/{name}", body)
    click.echo(f"{name} was changed. Its earlier tokens end within a minute.", err=True)
    if (scopes or events) and SUBSCRIBER_SCOPE in stored["scopes"]:
        click.echo(
            "If it has lost access, the watcher narrows its broker user and deletes its queues. "
            f"To give the broker user more, run: samtal subscriber add {name}",
            err=True,
        )
    if secret:
        print_credentials(settings, name, secret)


@command.command("list")
def list_connections() -> None:
    """List the connected systems, and when each last got a token."""
    table = Table("Connection", "Unit", "Scopes and events", "Last used (UTC)")
    for name, connection in _load_all(config.load()).items():
        used = (connection["last_used_at"] or "never")[:16].replace("T", " ")
        label = f"{name} (suspended)" if connection["suspended_at"] else name
        table.add_row(
            label, connection["unit"], "\n".join(connection["scopes"] + connection["events"]), used
        )
    stdout_console().print(table)


@command.command("revoke")
@click.argument("name")
def revoke_command(name: str) -> None:
    """Revoke a system's access within a minute, with its webhook and its broker user."""
    settings = config.load()
    if not revoke(settings, name):
        raise _unknown(name)
    click.echo(f"{name} was revoked. Its calls end within a minute.")


def save(
    settings: Config, name: str, scopes: list[str], events: list[str], unit: str, secret: str
) -> None:
    """Create the connection, or replace its scopes, event types, unit and secret."""
    client = _client(settings)
    body = {"scopes": scopes, "events": events, "unit": unit, "secret": secret}
    if name in _load_all(settings):
        client.call("access", "PATCH", f"/connections/{name}", body)
    else:
        client.post("access", "/connections", {"name": name, **body})


def find(settings: Config, name: str) -> Json | None:
    return _load_all(settings).get(name)


def has_secret(settings: Config, stored: Json, secret: str) -> bool:
    """Whether `secret` is the client secret of the connected system that `stored` describes."""
    # Creating the same connection again changes nothing, and conflicts if the secret differs.
    body = {field: stored[field] for field in ("name", "scopes", "events", "unit")}
    try:
        _client(settings).post("access", "/connections", body | {"secret": secret})
    except Refused as error:
        if error.status != HTTPStatus.CONFLICT:
            raise
        return False
    return True


def revoke(settings: Config, name: str) -> bool:
    """Revoke a connection. Returns False if there is no such connection."""
    if name not in _load_all(settings):
        return False
    _client(settings).call("access", "DELETE", f"/connections/{name}")
    return True


def print_credentials(settings: Config, name: str, secret: str) -> None:
    click.echo(f"TOKEN_URL={settings.public_url('access')}/oauth/token")
    click.echo(f"CLIENT_ID={name}")
    click.echo(f"CLIENT_SECRET={secret}")


def wait_for_token_expiry(settings: Config, name: str) -> None:
    """Wait until all access tokens issued so far to the named system have expired."""
    stored = find(settings, name)
    if stored is None or stored["last_used_at"] is None:
        return
    age = clock.now() - datetime.fromisoformat(stored["last_used_at"])
    # The token is signed just after `last_used_at` is recorded.
    seconds = CONNECTION_TOKEN_SECONDS + 1 - age.total_seconds()
    if seconds > 0:
        click.echo(f"Waiting {seconds:.0f} seconds for its earlier tokens to expire.", err=True)
        sleep(seconds)


def _check_feed_options(scopes: Sequence[str], events: Sequence[str]) -> None:
    if ("events:read" in scopes) != bool(events):
        raise click.UsageError("To grant the feeds, use both --scope events:read and --events.")


def _load_all(settings: Config) -> dict[str, Json]:
    return {
        connection["name"]: connection
        for connection in _client(settings).get("access", "/connections")["items"]
    }


def _unknown(name: str) -> click.ClickException:
    return click.ClickException(f"There is no connection {name}. See: samtal connection list")


def _client(settings: Config) -> Client:
    return Client(settings, ["access:settings", "ops"])
