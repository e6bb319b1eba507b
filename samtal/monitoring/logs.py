import os
import sys
from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from select import select

import click
import orjson

from infra.localisation import clock
from samtal.monitoring.log_events import LOG_EVENTS
from samtal.monitoring.log_search import Line, LogSearch
from samtal.terminal import progress

HIDDEN_FIELDS = {
    "timestamp", "level", "event", "service", "replica",
    "correlation_id", "correlation_ids", "causation_id", "exception", "totals",
    "trace_id", "trace_ids", "event_ids",
}  # fmt: skip
COLOURS = {"warning": "yellow", "error": "red"}

MAX_SHOWN_IDS = 3

PAUSE_SECONDS = 2.0
CHUNK_BYTES = 2**16


@click.group("logs")
def command() -> None:
    """Read the logs of the services."""


@command.command("follow")
@click.argument("request_id", metavar="ID")
@click.argument("files", nargs=-1, type=click.Path(exists=True, dir_okay=False))
@click.option("--text", "as_text", is_flag=True, help="Print text, as on a terminal.")
def follow(request_id: str, files: tuple[str, ...], *, as_text: bool) -> None:
    """Show the log lines from all services for one request, report or unit.

    ID is the X-Request-Id of the response, a correlation id from the log, the id of a trace, an
    event or a report, or a unit's code. An application to join leads to its confirmation.
    Without FILES, the command reads standard input. The lines are sorted by when the logged work
    began. The command prints JSON unless the output is a terminal.
    """
    search = LogSearch(request_id)
    lines = _read_files(files, search) if files else _read_input(search)
    has_matches = False
    for line in lines:
        has_matches = True
        if as_text or sys.stdout.isatty():
            text = format_line(line) if search.is_of_request(line) else _format_record(line)
            click.secho(text, fg=COLOURS.get(line.get("level", "")))
        else:
            click.echo(orjson.dumps(line))
    if not search.blocks_read:
        raise click.ClickException(
            "The input was empty, so no log was searched. Name the log files, or pipe the logs in, "
            f"for example: docker compose logs --no-color | samtal logs follow {request_id}"
        )
    if not has_matches:
        raise click.ClickException(f"No log line belongs to {request_id}.")


def _read_files(files: Iterable[str], search: LogSearch) -> list[Line]:
    with progress() as bars:
        for name in files:
            with bars.open(name, "rb", description=name) as file:
                while block := file.read(CHUNK_BYTES) + file.readline():
                    search.read(block)
    return _by_time(search.take())


def _read_input(search: LogSearch) -> Iterator[Line]:
    """Yield the lines that belong from standard input, sorting them whenever the input pauses."""
    rest = b""
    while chunk := os.read(sys.stdin.fileno(), CHUNK_BYTES):
        block, _, rest = (rest + chunk).rpartition(b"\n")
        search.read(block)
        if search.found and not select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
            yield from _by_time(search.take())
    if rest:
        search.read(rest)
    yield from _by_time(search.take())


def _by_time(lines: list[Line]) -> list[Line]:
    # A request is logged when it ends, after its events, so change its timestamp to when it began.
    for line in lines:
        if "ms" in line:
            ended_at = datetime.fromisoformat(line["timestamp"])
            line["timestamp"] = clock.rfc3339(ended_at - timedelta(milliseconds=line["ms"]))
    return sorted(lines, key=lambda line: str(line.get("timestamp")))


def format_line(line: Line) -> str:
    """Format a log line for a terminal, adding advice to warnings and errors."""
    time, service, event = (str(line.get(name, "")) for name in ("timestamp", "service", "event"))
    details = _format_fields(line)
    for total in line.get("totals", []):
        details += f"\n    {_format_fields(total)}"
    log_event = LOG_EVENTS.get(event)
    advice = log_event.action if log_event and line.get("level") != "info" else ""
    return f"{time[11:23]}  {service:<10}  {event:<22}  {details}" + (advice and f"\n    {advice}")


def _format_record(line: Line) -> str:
    """Format a line that was found by its report or unit, with its date and its request's id."""
    if request_id := line.get("correlation_id"):
        line = line | {"request": request_id}
    return f"{line.get('timestamp', '')[:10]} {format_line(line)}"


def _format_fields(fields: Line) -> str:
    shown = {name: value for name, value in fields.items() if name not in HIDDEN_FIELDS}
    if fields.get("event") in ("request_answered", "call_answered") and "trace_id" in fields:
        shown["trace_id"] = fields["trace_id"]
    if ids := shown.get("report_ids"):
        shown["report_ids"] = ",".join(ids[:MAX_SHOWN_IDS])
        if len(ids) > MAX_SHOWN_IDS:
            shown["report_ids"] += ",…"
    return " ".join(f"{name}={value}" for name, value in shown.items())
