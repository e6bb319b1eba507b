"""The `samtal import` commands."""

import sys
from pathlib import Path
from typing import Any
from uuid import UUID

import click

from infra import config
from infra.organisation.tree import ROOT
from infra.tables.cells import UNCLEAR_ORDER
from infra.tables.columns import Columns, header_test
from infra.tables.errors import TableError
from infra.tables.tables import Layout, Table, read
from samtal.client import Client
from samtal.data_key import exposure
from samtal.demo.separation import check_not_demo
from samtal.importing import organisation
from samtal.importing.columns import choose_columns, chosen_columns, column_notes
from samtal.importing.importer import Importer, Reject
from samtal.importing.options import (
    TableOptions,
    file_options,
    table_options,
    unit_option,
)
from samtal.importing.rejects import rejects_file
from samtal.importing.summary import Summary
from samtal.terminal import progress
from services.membership.import_files.items import MEMBER_KEYS, RowRules
from services.membership.members.models import HOME_KINDS
from services.membership.register.schemas import FIELD_TYPES

OPTIONS = {"sheet": "--sheet", "header": "--header-row", "encoding": "--encoding"}
"""The option that solves each kind of problem with a file."""


class ImportCommands(click.Group):
    def invoke(self, ctx: click.Context) -> Any:
        try:
            return super().invoke(ctx)
        except TableError as error:
            hint = f"\nThe option is {OPTIONS[error.kind]}." if error.kind in OPTIONS else ""
            raise click.ClickException(error.message + hint) from error


@click.group("import", cls=ImportCommands)
def command() -> None:
    """Import tables from CSV, .xlsx and .ods files.

    Columns are named like the fields of the HTTP API, or as in common Swedish and English
    registers. On a terminal, the command asks for the meaning of other columns, shows the first
    rows and remembers the answers. It names everything in the file that it does not import.
    Importing a file again changes nothing.
    """


@command.command("units")
@file_options
@click.option("--first", is_flag=True, help="Do nothing if there is an organisation already.")
def units(file: Path, first: bool, **layout: Any) -> None:
    """Load the party's units from an organisation file. A file with errors changes nothing."""
    client = _client(["membership:read", "membership:appoint"])
    if first and client.get("membership", "/units", limit=1)["items"]:
        click.echo("There is an organisation already. Nothing was loaded.")
        return
    table = organisation.read_table(file, Layout(**layout))
    _print(table.notes + column_notes(organisation.columns_of(table)))
    response = organisation.load(client, table)
    counts = ", ".join(f"{name} {n}" for name, n in response.items() if isinstance(n, int))
    click.echo(f"The organisation was loaded from {file.name}. {counts}".strip())


@command.command("members")
@table_options
@unit_option
@click.option("--update", is_flag=True, help="Apply the rows that differ, after a summary.")
def members(unit: str | None, update: bool, **values: Any) -> None:
    """Import members, with their posts, and former members with `left_on` and `reason`.

    Each row needs an id, a personal_number, a member_number, an email or a phone. A row that
    differs from the stored member is rejected, unless you pass --update.
    """
    scopes = ["membership:read", "membership:write", "membership:personal", "membership:appoint"]
    options = TableOptions(**values)
    rules = RowRules(MEMBER_KEYS, {}, unit, HOME_KINDS, options.date_order)
    client = _client(scopes)
    importer = Importer(client, "membership", "/members", rules, more_fields=FIELD_TYPES)
    if warning := exposure(config.load()):
        click.echo(f"Warning: {warning}", err=True)
    table, columns = _open(importer, "members", options)
    if update:
        preview = _run(importer, table, columns, {"update": True, "dry_run": True})
        click.echo(f"Preview: {_counts(preview, 'update')}")
        check_leaves(client, preview.leaves)
        if _is_terminal():
            _print(preview.rejections())
            click.confirm("Continue?", abort=True)
    _import(importer, table, columns, options.rejects, "update" if update else "compare")


@command.command("conversations")
@table_options
@unit_option
def conversations(unit: str | None, **values: Any) -> None:
    """Import conversations. Each row needs an id."""
    options = TableOptions(**values)
    client = _client(["membership:read", "campaign:read", "campaign:write"])
    rules = RowRules(("id",), unit=unit, date_order=options.date_order)
    importer = Importer(client, "campaign", "/conversations", rules)
    _import(importer, *_open(importer, "conversations", options), options.rejects)


@command.command("completions")
@table_options
@click.option("--session", type=click.UUID, help="The session of rows without a session_id.")
@click.option("--on", help="The day of rows without a completed_on.")
def completions(session: UUID | None, on: str | None, **values: Any) -> None:
    """Import course completions. Each row needs a member_number or a member_id.

    For a course that is always open, use the course id as the session id.
    """
    options = TableOptions(**values)
    defaults = {"session_id": str(session or ""), "completed_on": on or ""}
    importer = Importer(
        _client(["membership:personal", "training:read", "training:write"]),
        "training",
        "/completions",
        RowRules(("member_number", "member_id"), defaults, date_order=options.date_order),
        "/sessions/{session_id}/completions",
        {"session_id": "string", "member_number": "string"},
    )
    _import(importer, *_open(importer, "completions", options), options.rejects)


def check_leaves(client: Client, leaves: int) -> None:
    """Ask before half the memberships end. Without a terminal, refuse. One leave is no mistake."""
    if leaves < 2:
        return
    total = client.get("membership", "/member-list/counts", unit=ROOT)["all"]
    if leaves * 2 >= total:
        text = f"The file ends or corrects {leaves} memberships, and the party has {total} members."
        if not _is_terminal():
            raise click.ClickException(f"{text} Nothing was changed. Confirm it on a terminal.")
        click.confirm(f"{text} Is that right?", abort=True)


def _client(scopes: list[str]) -> Client:
    settings = config.load()
    client = Client(settings, scopes)
    check_not_demo(settings, client)
    return client


def _open(importer: Importer, name: str, options: TableOptions) -> tuple[Table, Columns]:
    """Read the file and return its table and column mapping. Prints notes on skipped content."""
    remembered = config.load().home / f"columns-{name}.toml"
    is_header = header_test(importer.fields, chosen_columns(options.columns, remembered))
    table = read(options.file, is_header, options)
    _print(table.notes)
    columns = choose_columns(table, importer.fields, options.columns, remembered, _is_terminal())
    _print(column_notes(columns))
    return table, columns


def _import(
    importer: Importer, table: Table, columns: Columns, rejects: Path | None, mode: str = ""
) -> None:
    """Import the table and print the summary. Exits with status 1 if a row was rejected."""
    with rejects_file(rejects, table) as reject:
        summary = _run(importer, table, columns, {mode: True} if mode else {}, reject)
    _print(summary.rejections(), err=True)
    if any(UNCLEAR_ORDER in problem for problem in summary.rejected):
        click.echo("--date-order chooses the order of day and month.", err=True)
    if summary.rejected and rejects is None:
        click.echo("--rejects FILE writes every rejected row to a file, to correct.", err=True)
    click.echo(f"{table.path.name}: {_counts(summary, mode)}")
    if summary.rejected:
        sys.exit(1)


def _counts(summary: Summary, mode: str) -> str:
    has_changes = mode == "update" or summary.counts["changed"]
    statuses = ("created", *(["changed"] if has_changes else []), "exists", "rejected")
    return ", ".join(f"{summary.counts[status]} {status}" for status in statuses)


def _run(
    importer: Importer,
    table: Table,
    columns: Columns,
    options: dict[str, bool],
    reject: Reject = lambda row, problem: None,
) -> Summary:
    with progress() as bars:
        task = bars.add_task(f"Importing {table.path.name}", total=table.last_row)
        return importer.run(
            table, columns, options, reject, lambda row: bars.update(task, completed=row)
        )


def _print(lines: list[str], *, err: bool = False) -> None:
    for line in lines:
        click.echo(line, err=err)


def _is_terminal() -> bool:
    return sys.stdin.isatty() and sys.stdout.isatty()
