import os
import re
import sys
from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from select import select
from typing import Any

import click
import orjson

from infra.localisation import clock
from samtal.monitoring.log_events import LOG_EVENTS
from samtal.terminal import progress

HIDDEN_FIELDS = {
    "timestamp", "level", "event", "service", "replica",
    "correlation_id", "correlation_ids", "causation_id", "exception", "totals",
}  # fmt: skip
COLOURS = {"warning": "yellow", "error": "red"}

MAX_SHOWN_IDS = 3

PAUSE_SECONDS = 2.0
CHUNK_BYTES = 2**16

DOCKER_STAMP = re.compile(rb"\| \d{4}-\S+ \{")
"""The time in nanoseconds that `docker compose logs --timestamps` puts before a line."""

Line = dict[str, Any]


@click.group("logs")
def command() -> None:
    """Read the logs of the services."""


@command.command("follow")
@click.argument("request_id", metavar="ID")
@click.argument("files", nargs=-1, type=click.Path(exists=True, dir_okay=False))
@click.option("--text", "as_text", is_flag=True, help="Print text, as on a terminal.")
def follow(request_id: str, files: tuple[str, ...], *, as_text: bool) -> None:
    """Show the log lines from all services for one request, report or unit.

    ID is the X-Request-Id of the response, a correlation id from the log, a report's id or a unit's
    code. Without FILES, the command reads standard input. The lines are sorted by when the logged
    work began. The command prints JSON unless the output is a terminal.
    """
    lines = _read_files(files, request_id) if files else _read_input(request_id)
    has_matches = False
    for line in lines:
        has_matches = True
        if as_text or sys.stdout.isatty():
            text = format_line(line) if _is_of_request(line, request_id) else _format_record(line)
            click.secho(text, fg=COLOURS.get(line.get("level", "")))
        else:
            click.echo(orjson.dumps(line))
    if not has_matches:
        raise click.ClickException(f"No log line belongs to {request_id}.")


def _read_files(files: Iterable[str], request_id: str) -> list[Line]:
    matches: list[Line] = []
    seen: set[bytes] = set()
    bytes_read = 0
    with progress() as bars:
        for name in files:
            with bars.open(name, "rb", description=name) as texts:
                for text in texts:
                    bytes_read += len(text)
                    matches += _matching([text], request_id, seen)
    if not bytes_read:
        raise _empty_input_error(request_id)
    return _by_time(matches)


def _read_input(request_id: str) -> Iterator[Line]:
    """Yield a request's log lines from standard input, sorting them whenever the input pauses."""
    matches: list[Line] = []
    seen: set[bytes] = set()
    rest = b""
    bytes_read = 0
    while chunk := os.read(sys.stdin.fileno(), CHUNK_BYTES):
        bytes_read += len(chunk)
        *texts, rest = (rest + chunk).split(b"\n")
        matches += _matching(texts, request_id, seen)
        if matches and not select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
            yield from _by_time(matches)
            matches = []
    if not bytes_read:
        raise _empty_input_error(request_id)
    yield from _by_time([*matches, *_matching([rest], request_id, seen)])


def _empty_input_error(request_id: str) -> click.ClickException:
    return click.ClickException(
        "The input was empty, so no log was searched. Name the log files, or pipe the logs in, "
        f"for example: docker compose logs --no-color | samtal logs follow {request_id}"
    )


def _matching(lines: Iterable[bytes], request_id: str, seen: set[bytes]) -> Iterator[Line]:
    """Yield the parsed log lines that have the id, ignoring any prefix added by a log collector.

    Saved logs overlap, so a line with Docker's timestamp is added to `seen`, and yielded only once.
    """
    for text in lines:
        if request_id.encode() not in text:
            continue
        if stamp := DOCKER_STAMP.search(text):
            stamped_line = text[stamp.start() :].rstrip()
            if stamped_line in seen:
                continue
            seen.add(stamped_line)
        try:
            line = orjson.loads(text[text.find(b"{") :])
        except orjson.JSONDecodeError:
            continue
        if _is_of_request(line, request_id) or _is_about(line, request_id):
            yield line
        # Of a summary, show only the totals that concern the report or the unit.
        elif totals := [total for total in line.get("totals", []) if _is_about(total, request_id)]:
            yield line | {"totals": totals}


def _is_of_request(line: Line, request_id: str) -> bool:
    ids = [line.get("correlation_id"), line.get("causation_id"), *line.get("correlation_ids", [])]
    return request_id in ids


def _is_about(fields: Line, id_or_code: str) -> bool:
    return id_or_code in [
        fields.get("unit"),
        fields.get("report_id"),
        *fields.get("report_ids", []),
    ]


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
    if ids := shown.get("report_ids"):
        shown["report_ids"] = ",".join(ids[:MAX_SHOWN_IDS])
        if len(ids) > MAX_SHOWN_IDS:
            shown["report_ids"] += ",…"
    return " ".join(f"{name}={value}" for name, value in shown.items())
