"""The command `samtal import`: the organisation, the wheel, members, conversations, courses."""

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any
from uuid import UUID

import click

from infra import clock, config
from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.separation import check_not_demo
from samtal.importing import organisation, wheel
from samtal.importing.columns import Columns, choose_columns
from samtal.importing.importer import PROBLEM_COLUMN, Importer
from samtal.importing.tables import Table, read

EXISTING_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)
Command = Callable[..., Any]


@click.group("import")
def command() -> None:
    """Import tables from CSV, .xlsx and .ods files.

    Columns are named like the fields of the HTTP API, or as in common Swedish and English
    registers. On a terminal, the command asks for the meaning of other columns, shows the first
    rows and remembers the answers. Importing a file again changes nothing.
    """


@command.command("units")
@click.argument("file", type=EXISTING_FILE)
@click.option("--first", is_flag=True, help="Do nothing if there is an organisation already.")
def units(file: Path, first: bool) -> None:
    """Load a new edition of the organisation. A file with errors changes nothing."""
    client = _client(["membership:read", "membership:write"])
    if first and client.get("membership", "/units", limit=1)["items"]:
        click.echo("There is an organisation already. Nothing was loaded.")
        return
    response = organisation.load(client, file)
    counts = ", ".join(f"{name} {n}" for name, n in response.items() if isinstance(n, int))
    click.echo(f"The organisation was loaded from {file.name}. {counts}".strip())


@command.command("wheel")
@click.argument("file", type=EXISTING_FILE, default=wheel.STARTER)
@click.option("--first", is_flag=True, help="Do nothing if there is a wheel already.")
def national_wheel(file: Path, first: bool) -> None:
    """Create the national wheel from a TOML file of templates, by default the one of Samtal."""
    client = _client(["campaign:read", "campaign:write"])
    templates = wheel.read_templates(file)
    wheel.wait_for_organisation(client)
    if first and client.get("campaign", "/wheels", unit=ROOT, limit=1)["items"]:
        click.echo("There is a wheel already. Nothing was created.")
        return
    entries = wheel.create(client, templates, clock.today())
    click.echo(f"The wheel was created with {len(templates)} templates and {entries} entries.")


def table_options(function: Command) -> Command:
    """The argument and the options of commands that import rows."""
    options = (
        click.argument("file", type=EXISTING_FILE),
        click.option(
            "--columns",
            type=EXISTING_FILE,
            help='The field of each column, as lines of "column" = "field". "" leaves one out.',
        ),
        click.option("--encoding", help="The encoding of a CSV file, if it can't be detected."),
        click.option(
            "--rejects",
            type=click.Path(dir_okay=False, writable=True, path_type=Path),
            help="Write rejected rows to this CSV file, with the reason. Correct it and import it.",
        ),
    )
    for option in reversed(options):
        function = option(function)
    return function


@command.command("members")
@table_options
@click.option("--update", is_flag=True, help="Change members who exist, after a summary.")
def members(
    file: Path, columns: Path | None, encoding: str | None, rejects: Path | None, update: bool
) -> None:
    """Import members, also former ones with `left_on` and `reason`.

    Each row needs an id, a personal_number, a member_number, an email or a phone.
    """
    scopes = ["membership:read", "membership:write"] + ["membership:personal"] * update
    importer = Importer(
        _client(scopes),
        "membership",
        "/members",
        ("id", "personal_number", "member_number", "email", "phone"),
        {"source": "import"},
    )
    table, chosen = _open(importer, "members", file, columns, encoding)
    if update:
        click.echo(importer.preview_update(table, chosen))
        if _is_terminal():
            click.confirm("Continue?", abort=True)
    importer.run(table, chosen, rejects, update=update)


@command.command("conversations")
@table_options
def conversations(
    file: Path, columns: Path | None, encoding: str | None, rejects: Path | None
) -> None:
    """Import conversations. Each row needs an id."""
    client = _client(["membership:read", "campaign:read", "campaign:write"])
    importer = Importer(client, "campaign", "/conversations", ("id",))
    importer.run(*_open(importer, "conversations", file, columns, encoding), rejects)


@command.command("completions")
@table_options
@click.option("--session", type=click.UUID, help="The session, unless the rows have a session_id.")
@click.option("--on", help="The day, unless the rows have a completed_on.")
def completions(
    file: Path,
    columns: Path | None,
    encoding: str | None,
    rejects: Path | None,
    session: UUID | None,
    on: str | None,
) -> None:
    """Import who completed a course. Each row needs a member_number or a member_id.

    A course that is always open has a session with the id of the course.
    """
    defaults = {"session_id": str(session or ""), "completed_on": on or ""}
    importer = Importer(
        _client(["membership:personal", "training:read", "training:write"]),
        "training",
        "/completions",
        ("member_number", "member_id"),
        {name: text for name, text in defaults.items() if text},
        "/sessions/{session_id}/completions",
        ("session_id", "member_number"),
    )
    importer.run(*_open(importer, "completions", file, columns, encoding), rejects)


def _client(scopes: list[str]) -> Client:
    settings = config.load()
    check_not_demo(settings)
    return Client(settings, scopes)


def _open(
    importer: Importer, name: str, file: Path, columns_file: Path | None, encoding: str | None
) -> tuple[Table, Columns]:
    """The table of a file, and the field of each column."""
    table = read(file, encoding, left_out=PROBLEM_COLUMN)
    remembered = config.load().home / f"columns-{name}.toml"
    columns = choose_columns(table, importer.fields, columns_file, remembered, _is_terminal())
    return table, columns


def _is_terminal() -> bool:
    return sys.stdin.isatty() and sys.stdout.isatty()
