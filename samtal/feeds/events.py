import time
from typing import Any

import click
import orjson
from rich.table import Table

from infra import config
from infra.config import SERVICES
from samtal.client import Client
from samtal.feeds.catalogue import all_event_classes, describe, public_event_classes
from samtal.terminal import stdout_console

POLL_SECONDS = 0.5
PAGE_SIZE = 1000
PRINTED_FIELDS = ("position", "type", "subject", "data")


@click.group("events")
def command() -> None:
    """Follow the published events, or list their types."""


@command.command("tail")
@click.option("--type", "types", multiple=True, help="Only this type. The name alone is enough.")
@click.option("--source", multiple=True, type=click.Choice(SERVICES), help="Only this service.")
@click.option("--from-start", is_flag=True, help="Start with the first event ever published.")
def tail(types: tuple[str, ...], source: tuple[str, ...], from_start: bool) -> None:
    """Print new events as JSON lines until Ctrl-C."""
    known = {
        name
        for event_class in all_event_classes()
        for name in (event_class.type(), event_class.event_name)
    }
    if unknown := sorted(set(types) - known):
        raise click.BadParameter(
            f"no such type: {', '.join(unknown)}. List them with: samtal events catalogue",
            param_hint="--type",
        )
    client = Client(config.load(), ["events:read"])
    feeds = [Feed(client, name, from_start=from_start) for name in source or SERVICES]
    try:
        while True:
            events = [event for feed in feeds for event in feed.read()]
            for event in events:
                if not types or {event["type"], event["type"].split(".")[1]} & {*types}:
                    click.echo(orjson.dumps({name: event.get(name) for name in PRINTED_FIELDS}))
            if not events:
                time.sleep(POLL_SECONDS)
    except KeyboardInterrupt:
        return


@command.command("catalogue")
@click.option("--json", "as_json", is_flag=True, help="Print JSON instead of a table.")
def show_catalogue(as_json: bool) -> None:
    """List the public events, with their exchanges, routing keys and fields."""
    events = [describe(event_class) for event_class in public_event_classes()]
    if as_json:
        click.echo(orjson.dumps(events, option=orjson.OPT_INDENT_2))
        return
    table = Table(show_lines=True)
    for name in ("Exchange", "Routing key", "Data", "What happened"):
        table.add_column(name, overflow="fold")
    for event in events:
        data = ", ".join(f"{name}: {kind}" for name, kind in event["fields"].items())
        table.add_row(event["exchange"], event["routing_key"], data, event["about"])
    stdout_console().print(table)


class Feed:
    """Reads one service's event feed, from the beginning or from the current position."""

    def __init__(self, client: Client, source: str, *, from_start: bool) -> None:
        self._client, self._source = client, source
        self._position, self._epoch = 0, ""
        if not from_start:
            page = self._page(limit=1)
            self._position, self._epoch = page["head"], page["epoch"]

    def read(self) -> list[dict[str, Any]]:
        """Return the next page of events, which may be empty."""
        page = self._page(PAGE_SIZE)
        self._position, self._epoch = page["next"], page["epoch"]
        return list(page["items"])

    def _page(self, limit: int) -> dict[str, Any]:
        place = {"after": self._position, "epoch": self._epoch or None}
        return self._client.get(self._source, "/events", limit=limit, **place)
