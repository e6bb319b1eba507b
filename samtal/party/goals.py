from collections.abc import Mapping
from typing import Any
from urllib.parse import urlencode

import click
from rich.table import Table

from infra import config
from infra.programme.tree import ROOT
from samtal.client import Client, sign_token
from samtal.terminal import stdout_console


@click.command("goals")
@click.option("--unit", default=ROOT, help="The unit's code.")
@click.option("--year", type=click.IntRange(2000, 2100), help="[default: the current year]")
@click.option(
    "--link",
    metavar="ADDRESS",
    help="Print a link that opens the goals at this address of Samtal, signed in for an hour.",
)
def command(unit: str, year: int | None, link: str | None) -> None:
    """Print each goal's value, target and status."""
    settings = config.load()
    if link is not None:
        query = urlencode({"unit": unit, "year": year} if year else {"unit": unit})
        click.echo(f"{link.rstrip('/')}/goals?{query}#token={sign_token(settings, 'metrics:read')}")
        return
    scoreboard = Client(settings, ["metrics:read"]).get("metrics", "/goals", unit=unit, year=year)
    table = Table("goal", "result", "status", box=None)
    for goal in scoreboard["goals"]:
        if goal["value"] is not None:
            table.add_row(goal["key"], format_result(goal), goal["status"])
    click.echo(f"{scoreboard['name']} {scoreboard['year']}, as of {scoreboard['as_of']}")
    stdout_console().print(table)


def format_result(goal: Mapping[str, Any]) -> str:
    """Word a goal from `GET /goals` as the goal board does, such as `23 of 28`."""
    if goal["yes_or_no"]:
        return "Yes" if goal["value"] else "No"
    kind = goal["kind"]
    value = format_number(goal["value"], kind)
    if not goal["target"]:
        return value
    target = format_number(goal["target"], kind)
    if kind == "panel" and goal["target"] == goal["baseline"]:
        direction = "up" if goal["value"] > goal["baseline"] else "down"
        return f"{value}, unchanged" if value == target else f"{value}, {direction} from {target}"
    if kind in ("share", "panel"):
        return value if goal["target"] == 1 else f"{value} (target {target})"
    return f"{value} of at most {target}" if kind == "ceiling" else f"{value} of {target}"


def format_number(number: float, kind: str) -> str:
    if kind not in ("share", "panel"):
        return f"{number:,.1f}".removesuffix(".0")
    # Rounding 0.9996 up to "100.0%" would say that nobody was missed.
    share = min(number, 0.999) if number < 1 else number
    return f"{share:.1%}"
