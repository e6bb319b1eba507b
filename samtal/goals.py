import time
from collections.abc import Callable, Mapping
from typing import Any

import click
from rich.live import Live

from infra import config
from infra.formats import csv
from infra.organisation.tree import ROOT
from samtal.board import board
from samtal.client import Client, Unreachable, sign_token
from samtal.terminal import stdout_console

REFRESH_SECONDS = 1.0
COLUMNS = (
    *("key", "value", "target", "local_target", "status"),
    *("expected", "gap", "rate_needed", "forecast", "baseline"),
)


@click.command("goals")
@click.option("--unit", default=ROOT, help="The unit's code.")
@click.option("--year", type=click.IntRange(2000, 2100), help="[default: the current year]")
@click.option("--watch", is_flag=True, help="Refresh the board until Ctrl-C.")
@click.option("--csv", "as_csv", is_flag=True, help="Print CSV with all values of each goal.")
@click.option(
    "--link",
    metavar="ADDRESS",
    help="Print a link that opens the goals at this address of Samtal, signed in for an hour.",
)
def command(unit: str, year: int | None, *, watch: bool, as_csv: bool, link: str | None) -> None:
    """Show the goal board: each goal's value, target, forecast and status."""
    settings = config.load()
    if link is not None:
        click.echo(f"{link.rstrip('/')}/goals#token={sign_token(settings, 'metrics:read')}")
        return
    client = Client(settings, ["metrics:read"])

    def load() -> dict[str, Any]:
        return client.get("metrics", "/goals", unit=unit, year=year)

    if watch and as_csv:
        raise click.UsageError("Use --watch or --csv, not both.")
    if watch:
        _watch(load)
    elif as_csv:
        click.echo(csv_lines(load()), nl=False)
    else:
        console = stdout_console()
        console.print(board(load(), console.width))


def csv_lines(goals: Mapping[str, Any]) -> bytes:
    """Return the goal board as CSV, with one line per goal and unrounded numbers."""
    about = [goals[name] for name in ("unit", "year", "as_of")]
    rows = [[*about, *(goal[name] for name in COLUMNS)] for goal in goals["goals"]]
    return csv.lines([("unit", "year", "as_of", *COLUMNS), *rows])


def _watch(load: Callable[[], dict[str, Any]]) -> None:
    """Refresh the board until Ctrl-C.

    The last known numbers stay visible while the metrics service is unreachable.
    """
    console = stdout_console()
    if not console.is_terminal:
        raise click.UsageError("--watch needs a terminal.")
    goals = load()
    try:
        with Live(
            board(goals, console.width),
            console=console,
            auto_refresh=False,
            vertical_overflow="crop",
        ) as live:
            while True:
                time.sleep(REFRESH_SECONDS)
                note = ""
                try:
                    goals = load()
                except Unreachable as error:
                    note = f"These are the last known numbers. {error.message}"
                live.update(board(goals, console.width, note), refresh=True)
    except KeyboardInterrupt:
        return
