"""The `samtal import` commands.

Conversations and completions are read here, and an `Importer` sends their rows to the API. A file
of members is instead uploaded whole, by the command in `members.py`.
"""

from typing import Any
from uuid import UUID

import click

from infra import config
from infra.programme.tree import KINDS
from infra.tables.encodings import readings_of
from infra.tables.errors import TableError
from infra.tables.fields import types_of
from infra.tables.tables import read
from infra.validation.schema import schema_of
from samtal.importing.columns import choose_columns, chosen_columns, column_notes
from samtal.importing.encodings import check_encoding
from samtal.importing.importer import Importer
from samtal.importing.members import members
from samtal.importing.options import (
    TableOptions,
    table_options,
    unit_option,
)
from samtal.importing.rejects import open_rejects
from samtal.importing.shared_steps import (
    code_of_unit,
    connect,
    has_terminal,
    print_lines,
    report_and_exit_if_rejected,
)
from samtal.terminal import progress
from services.campaign.conversations.schemas import ConversationRequest
from services.membership.importing.files.header_guesses import header_test
from services.training.completions.schemas import SessionCompletionRequest

OPTIONS = {"sheet": "--sheet", "header": "--header-row", "encoding": "--encoding"}
"""Maps each kind of error in reading a file to the command-line option that fixes it."""


class ImportCommands(click.Group):
    """Turns an unreadable file's error into a message that names the option to use."""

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
    registers. The command names everything in the file that it does not import.
    Importing a file again changes nothing.
    """


command.add_command(members)


@command.command("conversations")
@table_options
@unit_option
def conversations(unit: str | None, **values: Any) -> None:
    """Import conversations. Each row needs an id."""
    options = TableOptions(**values)
    client = connect(["membership:read", "campaign:read", "campaign:write"])
    code = code_of_unit(client, unit, KINDS) if unit else None
    fields = types_of(schema_of(ConversationRequest))
    importer = Importer(
        client,
        "campaign",
        "/conversations",
        fields,
        keys=("id",),
        date_order=options.date_order,
        unit=code,
    )
    _import(importer, "conversations", options)


@command.command("completions")
@table_options
@click.option("--session", type=click.UUID, help="The session of rows without a session_id.")
@click.option("--on", help="The day of rows without a completed_on.")
def completions(session: UUID | None, on: str | None, **values: Any) -> None:
    """Import course completions. Each row needs a member_number or a member_id.

    For a self-paced course, which has no scheduled sessions, use the course id as the session id.
    """
    options = TableOptions(**values)
    defaults = {"session_id": str(session or ""), "completed_on": on or ""}
    client = connect(["membership:personal", "training:read", "training:write"])
    keys = ("member_number", "member_id")
    fields = types_of(schema_of(SessionCompletionRequest)) | {"member_number": "string"}
    importer = Importer(
        client,
        "training",
        "/completions",
        fields,
        keys=keys,
        date_order=options.date_order,
        defaults=defaults,
    )
    _import(importer, "completions", options)


def _import(importer: Importer, name: str, options: TableOptions) -> None:
    """Import the file's table. On a terminal, the operator may be asked about its columns."""
    remembered = config.load().home / f"columns-{name}.toml"  # The operator's earlier choices.
    is_header = header_test(importer.fields, chosen_columns(options.columns, remembered))
    table = read(options.file, is_header, options)
    check_encoding(readings_of(table.sheet), options)
    print_lines(table.notes)
    columns = choose_columns(table, importer.fields, options.columns, remembered, has_terminal())
    print_lines(column_notes(columns))
    with open_rejects(options.rejects, options.file) as rejects, progress() as bars:
        task = bars.add_task(f"Importing {table.path.name}", total=table.last_row)
        summary = importer.run(
            table, columns, rejects, lambda row: bars.update(task, completed=row)
        )
    report_and_exit_if_rejected(summary, options)
