import sys
from collections.abc import Iterable, Iterator
from typing import Any

import click
import orjson

from samtal.log_events import LOG_EVENTS
from samtal.terminal import progress

HIDDEN_FIELDS = {
    *("timestamp", "level", "event", "service", "replica"),
    *("correlation_id", "correlation_ids", "causation_id", "exception"),
}
COLOURS = {"warning": "yellow", "error": "red"}

Line = dict[str, Any]


@click.group("logs")
def command() -> None:
    """Read the logs of the services."""


@command.command("follow")
@click.argument("request_id", metavar="ID")
@click.argument("files", nargs=-1, type=click.Path(exists=True, dir_okay=False))
def follow(request_id: str, files: tuple[str, ...]) -> None:
    """Show the log lines for one request from all services.

    ID is the X-Request-Id of the response. The lines of all FILES are sorted by time. Without
    FILES, the command follows standard input. It prints JSON unless the output is a terminal.
    """
    lines: Iterable[Line] = _matching(sys.stdin.buffer, request_id)
    if files:
        lines = _sorted_lines(files, request_id)
    has_matches = False
    for line in lines:
        has_matches = True
        if sys.stdout.isatty():
            click.secho(format_line(line), fg=COLOURS.get(line.get("level", "")))
        else:
            click.echo(orjson.dumps(line))
    if not has_matches:
        raise click.ClickException(f"No log line belongs to {request_id}.")


def _sorted_lines(files: Iterable[str], request_id: str) -> list[Line]:
    matches: list[Line] = []
    with progress() as bars:
        for name in files:
            with bars.open(name, "rb", description=name) as lines:
                matches += _matching(lines, request_id)
    return sorted(matches, key=lambda line: str(line.get("timestamp")))


def _matching(lines: Iterable[bytes], request_id: str) -> Iterator[Line]:
    """Yield the request's parsed log lines, ignoring any prefix added by a log collector."""
    for text in lines:
        if request_id.encode() not in text:
            continue
        try:
            line = orjson.loads(text[text.find(b"{") :])
        except orjson.JSONDecodeError:
            continue
        ids = [line.get("correlation_id"), line.get("causation_id")]
        if request_id in ids + line.get("correlation_ids", []):
            yield line


def format_line(line: Line) -> str:
    """Format a log line for a terminal, adding advice to warnings and errors."""
    time, service, event = (str(line.get(name, "")) for name in ("timestamp", "service", "event"))
    details = " ".join(
        f"{name}={value}" for name, value in line.items() if name not in HIDDEN_FIELDS
    )
    log_event = LOG_EVENTS.get(event)
    advice = log_event.action if log_event and line.get("level") != "info" else ""
    return f"{time[11:23]}  {service:<10}  {event:<18}  {details}" + (advice and f"\n    {advice}")
