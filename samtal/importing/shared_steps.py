"""The steps that all `samtal import` commands share: connecting, finding a unit and reporting."""

import sys
from collections.abc import Collection

import click

from infra import config
from infra.tables.cells import restore_unit_code
from infra.tables.days import UNCLEAR_ORDER
from samtal.client import Client
from samtal.demo.separation import check_not_demo
from samtal.importing.options import (
    TableOptions,
)
from samtal.importing.summary import Summary
from services.membership.importing.files.unit_names import UnitNames
from services.membership.member_details.member import HOME_KINDS


def connect(scopes: list[str]) -> Client:
    settings = config.load()
    client = Client(settings, scopes)
    check_not_demo(settings, client)
    return client


def code_of_unit(client: Client, name: str, kinds: Collection[str] = HOME_KINDS) -> str:
    units = UnitNames(client.pages("membership", "/units"), kinds)
    try:
        return units.code_of(restore_unit_code(name))
    except ValueError as error:
        raise click.ClickException(f"--unit: {error}") from error


def report_and_exit_if_rejected(summary: Summary, options: TableOptions) -> None:
    """Print the summary. Exits with status 1 if a row was rejected."""
    print_lines(summary.omissions())
    print_lines(summary.rejections(), err=True)
    if any(UNCLEAR_ORDER in problem for problem in summary.rejected):
        click.echo("Choose the order with --date-order dmy, mdy or ymd.", err=True)
    if summary.rejected and options.rejects is None:
        click.echo("--rejects FILE writes every rejected row to a file, to correct.", err=True)
    click.echo(f"{options.file.name}: {summary.totals()}")
    if summary.rejected:
        sys.exit(1)


def print_lines(lines: list[str], *, err: bool = False) -> None:
    for line in lines:
        click.echo(line, err=err)


def has_terminal() -> bool:
    return sys.stdin.isatty() and sys.stdout.isatty()
