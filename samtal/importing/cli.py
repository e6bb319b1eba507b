"""The `samtal import` commands.

Conversations and completions are read here, and an `Importer` sends their rows to the API.

A file of members is instead uploaded to the membership service, which keeps the import's state. The
command asks for a preview, which counts the changes and has "findings": warnings, and questions
such as whether to add the file's roles. Each preview replaces the one before, and `Upload.apply`
carries out the latest.
"""

import sys
from collections.abc import Collection
from typing import Any, NamedTuple
from uuid import UUID

import click

from infra import config
from infra.programme.tree import KINDS, ROOT
from infra.validation.schema import schema_of
from samtal.client import Client, Json
from samtal.demo.separation import check_not_demo
from samtal.importing.answers import (
    ask_open_questions,
    check_answers,
    describe_findings,
    has_single_sign_on,
    parse_answers,
)
from samtal.importing.columns import choose_columns, chosen_columns, column_notes, read_columns
from samtal.importing.importer import Importer
from samtal.importing.options import TableOptions, table_options, unit_option
from samtal.importing.rejects import open_rejects
from samtal.importing.summary import Summary
from samtal.importing.upload import Upload
from samtal.keys.data_key import exposure_warning
from samtal.terminal import progress
from services.campaign.conversations.schemas import ConversationRequest
from services.membership.importing.files.columns import NAME_PARTS, check_columns
from services.membership.importing.files.header_guesses import header_test
from services.membership.importing.files.unit_names import UnitNames
from services.membership.importing.spreadsheets.cells import UNCLEAR_ORDER, restore_unit_code
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.fields import types_of
from services.membership.importing.spreadsheets.tables import Layout, read
from services.membership.member_details.member import HOME_KINDS
from services.training.completions.schemas import SessionCompletionRequest

OPTIONS = {"sheet": "--sheet", "header": "--header-row", "encoding": "--encoding"}
"""Maps each kind of error in reading a file to the command-line option that fixes it."""


class UnconfirmedChange(NamedTuple):
    """A change in a file of members that is left out by answering `question` with "skip"."""

    question: str
    how_to_confirm: str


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


@command.command("members")
@table_options
@unit_option
@click.option("--ended", type=int, help="Confirm that the file ends this many memberships.")
@click.option(
    "--answer",
    multiple=True,
    metavar="QUESTION=CHOICE",
    help="Another answer than the proposed one, such as roles=invite. Can be repeated.",
)
@click.option("--fees-only", is_flag=True, help="Only change fees, and fill in missing numbers.")
@click.option("--complete/--partial", default=None, help="Whether the file has all members.")
@click.option("--any-year", is_flag=True, help="Apply a file that seems to be for another year.")
def members(
    unit: str | None,
    ended: int | None,
    answer: tuple[str, ...],
    fees_only: bool,
    complete: bool | None,
    any_year: bool,
    **values: Any,
) -> None:
    """Upload a file of members, print a preview of the changes, and apply them.

    If the file raises questions, the command prints them and uses the proposed answers. On a
    terminal, it asks those that have no safe default, and asks before it applies the changes.
    Without a terminal, it stops at such a question and prints the --answer that settles it. It also
    grants no permissions without --answer, and ends no membership without --ended.
    """
    scopes = ["membership:read", "membership:write", "membership:personal", "membership:appoint"]
    options = TableOptions(**values)
    client = _client(scopes)
    code = ROOT if unit is None else _code_of_unit(client, unit)
    if warning := exposure_warning(config.load()):
        click.echo(f"Warning: {warning}", err=True)
    upload = Upload(client, is_fees_only=fees_only)
    answers = parse_answers(answer)
    if options.date_order:
        # --date-order answers both questions about dates, unless an --answer does.
        answers = {
            "date_order": options.date_order,
            "short_date_order": options.date_order,
        } | answers
    with open_rejects(options.rejects, options.file) as rejects:
        try:
            fields = _choose_fields(upload, code, options)
            preview, answers = _settle_questions(upload, fields, answers)
            findings = upload.findings()
            check_answers(findings, answers)
            unconfirmed = _list_unconfirmed(client, findings, preview, answers, ended)
            if unconfirmed:
                skips = {change.question: "skip" for change in unconfirmed}
                preview = upload.preview(fields, answers | skips)
            _print(describe_findings(upload.findings()))  # Those of the latest preview.
            _print([change.how_to_confirm for change in unconfirmed])
            is_complete = _check_coverage(preview, complete=complete, any_year=any_year)
            _confirm(upload.summarise(preview), preview, ended)
            result = upload.apply(preview["counts"]["ended"], is_complete=is_complete)
        except BaseException:
            upload.cancel()
            raise
        if options.rejects:
            rejects.write(upload.download_rejected())
    _report(upload.summarise(result), options)
    if unconfirmed:  # Tell a script that a part of the file was not applied.
        sys.exit(1)


@command.command("conversations")
@table_options
@unit_option
def conversations(unit: str | None, **values: Any) -> None:
    """Import conversations. Each row needs an id."""
    options = TableOptions(**values)
    client = _client(["membership:read", "campaign:read", "campaign:write"])
    code = _code_of_unit(client, unit, KINDS) if unit else None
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
    client = _client(["membership:personal", "training:read", "training:write"])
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


def _code_of_unit(client: Client, name: str, kinds: Collection[str] = HOME_KINDS) -> str:
    units = UnitNames(client.pages("membership", "/units"), kinds)
    try:
        return units.code_of(restore_unit_code(name))
    except ValueError as error:
        raise click.ClickException(f"--unit: {error}") from error


def _choose_fields(upload: Upload, unit: str, options: TableOptions) -> list[str | None]:
    """Upload a file, and return the member field of each column, or None to skip the column."""
    chosen = read_columns(options.columns) if options.columns else {}
    layout = Layout(encoding=options.encoding, sheet=options.sheet, header_row=options.header_row)
    table = upload.read(options.file, unit, layout)
    # Maps each header to a field, or to "" to skip the column. The service has made the headers
    # unique, and has guessed their fields. A choice in the --columns file overrides the guess.
    columns = {
        column["name"]: chosen.get(column["name"], column["field"] or "")
        for column in table["columns"]
    }
    _print(table["notes"] + column_notes(columns))
    check_columns(columns, [field for field in table["fields"] if field not in NAME_PARTS])
    return [field or None for field in columns.values()]


def _settle_questions(
    upload: Upload, fields: list[str | None], answers: dict[str, str]
) -> tuple[Json, dict[str, str]]:
    """Ask until no question is open. Return the last preview, and all the answers."""
    preview = upload.preview(fields, answers)
    while preview["open_questions"]:
        findings = upload.findings()
        check_answers(findings, answers)
        answers = answers | ask_open_questions(findings, is_terminal=_is_terminal())
        preview = upload.preview(fields, answers)
    return preview, answers


def _list_unconfirmed(
    client: Client,
    findings: list[Json],
    preview: Json,
    answers: dict[str, str],
    confirmed_departures: int | None,
) -> list[UnconfirmedChange]:
    """Return the risky changes to skip, because neither an option nor a prompt confirms them."""
    if _is_terminal():
        return []  # The operator confirms the whole preview instead.
    unconfirmed = []
    departures = preview["counts"]["ended"]
    # If the file ends many memberships, `_confirm` refuses the whole file instead.
    if departures and departures != confirmed_departures and not preview["ends_many"]:
        advice = f"No membership is ended. To end {departures}, confirm with --ended {departures}."
        unconfirmed.append(UnconfirmedChange("departures", advice))
    adds_roles = any(
        finding["key"] == "roles" and finding["answer"] == "add" for finding in findings
    )
    # Without single sign-on, an added officer cannot sign in until somebody invites them.
    if adds_roles and "roles" not in answers and has_single_sign_on(client):
        advice = "Single sign-on would open the roles at once. Confirm with --answer roles=add."
        unconfirmed.append(UnconfirmedChange("roles", advice))
    return unconfirmed


def _check_coverage(preview: Json, *, complete: bool | None, any_year: bool) -> bool:
    """Return whether the file is complete, which means that it lists all members.

    A complete file usually comes from the fee system, so the members that it lacks are listed on
    the screen "Fees". The operator must confirm a file that seems to be for another year.
    """
    if preview["is_wrong_year"] and not any_year:
        text = "The file seems to be for another year."
        if not _is_terminal():
            raise click.ClickException(f"{text} Nothing was changed. Confirm with --any-year.")
        click.confirm(f"{text} Is it the right file?", abort=True)
    if complete is None:  # Neither --complete nor --partial was given.
        complete = not (preview["lacks_many"] or preview["is_wrong_year"])
    if preview["missing"]:
        effect = "They are listed under Fees." if complete else "--complete lists them under Fees."
        click.echo(
            f"Not in the file: {preview['missing']} of {preview['members']} members. {effect}"
        )
    return complete


def _confirm(summary: Summary, preview: Json, confirmed_departures: int | None) -> None:
    """Print the preview, and stop unless the operator accepts it."""
    click.echo(f"Preview: {summary.totals()}")
    count = summary.counts["ended"]
    if preview["ends_many"] and count != confirmed_departures:
        text = f"The file ends {count} of {preview['members']} memberships."
        if not _is_terminal():
            raise click.ClickException(f"{text} Nothing was changed. Confirm with --ended {count}.")
        click.confirm(f"{text} Is that right?", abort=True)
    if _is_terminal():
        _print(summary.rejections())
        click.confirm("Apply the file?", abort=True)


def _client(scopes: list[str]) -> Client:
    settings = config.load()
    client = Client(settings, scopes)
    check_not_demo(settings, client)
    return client


def _import(importer: Importer, name: str, options: TableOptions) -> None:
    """Import the file's table. On a terminal, the operator may be asked about its columns."""
    remembered = config.load().home / f"columns-{name}.toml"  # The operator's earlier choices.
    is_header = header_test(importer.fields, chosen_columns(options.columns, remembered))
    table = read(options.file, is_header, options)
    _print(table.notes)
    columns = choose_columns(table, importer.fields, options.columns, remembered, _is_terminal())
    _print(column_notes(columns))
    with open_rejects(options.rejects, options.file) as rejects, progress() as bars:
        task = bars.add_task(f"Importing {table.path.name}", total=table.last_row)
        summary = importer.run(
            table, columns, rejects, lambda row: bars.update(task, completed=row)
        )
    _report(summary, options)


def _report(summary: Summary, options: TableOptions) -> None:
    """Print the summary. Exits with status 1 if a row was rejected."""
    _print(summary.rejections(), err=True)
    if any(UNCLEAR_ORDER in problem for problem in summary.rejected):
        click.echo("--date-order chooses the order of day and month.", err=True)
    if summary.rejected and options.rejects is None:
        click.echo("--rejects FILE writes every rejected row to a file, to correct.", err=True)
    click.echo(f"{options.file.name}: {summary.totals()}")
    if summary.rejected:
        sys.exit(1)


def _print(lines: list[str], *, err: bool = False) -> None:
    for line in lines:
        click.echo(line, err=err)


def _is_terminal() -> bool:
    return sys.stdin.isatty() and sys.stdout.isatty()
