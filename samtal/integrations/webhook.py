import re
import sys
from datetime import timedelta
from urllib.parse import quote

import click
from rich.table import Table

from infra import config
from infra.config import SERVICES, Config
from infra.localisation import clock
from samtal.client import Client, Json, Refused
from samtal.integrations import event_types
from samtal.terminal import stdout_console
from services.access.webhooks.models import CONTENT_TYPES

SECONDS_PER_UNIT = {"s": 1, "m": 60, "h": 3600, "d": 86400}
MAX_SECONDS = 366 * 86400

EVENTS = event_types.option("The events to send.", required=True)
HEADER = click.option(
    "--header", help="The name of a secret header to send. Type or pipe its value when asked."
)
CONTENT_TYPE = click.option(
    "--content-type",
    type=click.Choice(CONTENT_TYPES),
    help="A new webhook gets the first. A receiver built on a CloudEvents SDK needs the second.",
)


def _read_header(name: str | None) -> Json:
    """Read the header's value from stdin, since an argument would stay in the shell's history."""
    if name is None:
        return {}
    if ":" in name:
        raise click.UsageError("Give --header only the name. You will be asked for the value.")
    is_typed = sys.stdin.isatty()
    value = click.prompt(name, hide_input=True, err=True) if is_typed else sys.stdin.readline()
    return {"header": {"name": name, "value": value.strip()}}


def parse_duration(ctx: click.Context, parameter: click.Parameter, value: str) -> int:
    """Parse a duration such as `90s`, `15m`, `1h` or `7d` into seconds, up to one year."""
    match = re.fullmatch(r"(\d{1,6})([smhd])", value)
    if match is None:
        raise click.BadParameter("write it as 90s, 15m, 1h or 7d")
    seconds = int(match[1]) * SECONDS_PER_UNIT[match[2]]
    if seconds > MAX_SECONDS:
        raise click.BadParameter("use at most 366d")
    return seconds


@click.group("webhook")
def command() -> None:
    """Send events to a connected system over HTTP. NAME is the name of its connection."""


@command.command("add")
@click.argument("name")
@click.argument("url")
@EVENTS
@HEADER
@CONTENT_TYPE
@click.option("--from-start", is_flag=True, help="Start with the first event ever published.")
def add(
    name: str,
    url: str,
    events: list[str],
    header: str | None,
    content_type: str | None,
    from_start: bool,
) -> None:
    """Send new events to URL, and print the signing secret."""
    body = {"url": url, "events": events, "from_start": from_start, **_read_header(header)}
    if content_type:
        body["content_type"] = content_type
    missing = f"There is no connection {name}. First run: samtal connection add {name}"
    click.echo(_call("POST", name, "", body, missing)["secret"])


@command.command("change")
@click.argument("name")
@click.argument("url")
@EVENTS
@HEADER
@CONTENT_TYPE
@click.option("--no-header", is_flag=True, help="Remove the present secret header.")
def change(
    name: str,
    url: str,
    events: list[str],
    header: str | None,
    content_type: str | None,
    no_header: bool,
) -> None:
    """Replace a webhook's URL and event types. Its secret and undelivered events are kept."""
    removal = {"header": None} if no_header else {}
    body = {"url": url, "events": events, **removal, **_read_header(header)}
    if content_type:
        body["content_type"] = content_type
    _call("PUT", name, "", body)


@command.command("test")
@click.argument("name")
def send_test(name: str) -> None:
    """Send a signed test event, and print the receiver's HTTP status."""
    result = _call("POST", name, "/test", {})
    if result["error"]:
        raise click.ClickException(f"{name} did not accept the test event: {result['error']}")
    click.echo(f"{name} accepted the test event: answered {result['status']}")


@command.command("rotate-secret")
@click.argument("name")
@click.option(
    "--overlap",
    default="7d",
    callback=parse_duration,
    help="How long the old secret also signs. Use 0s to end it now.",
)
def rotate_secret(name: str, overlap: int) -> None:
    """Print a new signing secret. During --overlap, the old secret also signs each request."""
    end = f"{clock.rfc3339(clock.now() + timedelta(seconds=overlap))[:19]}Z"
    click.echo(_call("POST", name, "/secret", {"overlap_seconds": overlap})["secret"])
    click.echo(f"Give {name} the new secret. The old one stops signing by {end}.", err=True)


@command.command("list")
def list_webhooks() -> None:
    """List the webhooks with their positions in the feeds, and their last errors."""
    table = Table()
    for column in ("Webhook", "Feed", "Position", "Failures", "Next try", "Error"):
        table.add_column(column, overflow="fold")
    for webhook in client(config.load()).get("access", "/webhooks")["items"]:
        for feed in webhook["feeds"]:
            next_try = "stopped" if feed["is_stopped"] else "now"
            if feed["retry_at"] is not None:
                next_try = f"{feed['retry_at'][:19]}Z"
            if webhook["suspended_at"]:
                next_try = "suspended"
            counts = (str(feed["position"]), str(feed["failures"] or ""))
            table.add_row(webhook["name"], feed["source"], *counts, next_try, feed["error"])
    stdout_console().print(table)


@command.command("replay")
@click.argument("name")
@click.option("--source", type=click.Choice(SERVICES), help="Only this service's feed.")
@click.option("--since", help="Send again from this day or instant, such as 2026-05-01T12:00:00Z.")
@click.option("--after", type=int, help="Continue after this position, to resend or skip events.")
def replay(name: str, source: str | None, since: str | None, after: int | None) -> None:
    """Restart delivery to a webhook now. With --since or --after, send events again."""
    body = {"source": source, "since": since, "after": after}
    moves = _call("POST", name, "/replay", body)["moves"]
    for move in moves:
        click.echo(f"{move['source']}: {_describe_move(move)}")
    if not moves:
        click.echo(f"{name} continues where it was. No delivered event will be sent again.")


def _describe_move(move: Json) -> str:
    old_position = move["from_position"]
    position = move["to_position"]
    if position == old_position:
        return f"stays at position {position}, so no delivered event will be sent again"
    events = "1 event" if move["count"] == 1 else f"{move['count']:,} events"
    limit = "" if move["is_count_exact"] else "at most "
    fate = "sent again" if position < old_position else "skipped"
    return f"from position {old_position} to {position}, {limit}{events} will be {fate}"


@command.command("remove")
@click.argument("name")
def remove(name: str) -> None:
    """Delete the webhook. The system stays connected."""
    _call("DELETE", name, "", None)


def client(settings: Config) -> Client:
    return Client(settings, ["access:settings", "ops"])


def _call(method: str, name: str, path: str, body: Json | None, missing: str = "") -> Json:
    url = f"/connections/{quote(name, safe='')}/webhook{path}"
    try:
        return client(config.load()).call("access", method, url, body)
    except Refused as error:
        if error.status != 404:
            raise
        missing = missing or f"There is no webhook {name}. See: samtal webhook list"
        raise click.ClickException(missing) from error
