from urllib.parse import urlencode

import click
from rich.table import Column, Table

from infra import config
from infra.programme.tree import ROOT
from samtal.client import Client, sign_token
from samtal.terminal import stdout_console

NUMBERS = ("value", "target")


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
    board = Client(settings, ["metrics:read"]).get("metrics", "/goals", unit=unit, year=year)
    table = Table("goal", *(Column(name, justify="right") for name in NUMBERS), "status", box=None)
    for goal in board["goals"]:
        numbers = [format_number(goal[name], goal["kind"]) for name in NUMBERS]
        table.add_row(goal["key"], *numbers, goal["status"])
    click.echo(f"{board['name']} {board['year']}, as of {board['as_of']}")
    stdout_console().print(table)


def format_number(number: float | None, kind: str) -> str:
    if number is None:
        return "-"
    if kind not in ("share", "panel"):
        return f"{number:,.1f}".removesuffix(".0")
    # Rounding 0.9996 up to "100.0%" would say that nobody was missed.
    share = min(number, 0.999) if number < 1 else number
    return f"{share:.1%}"
