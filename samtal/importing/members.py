"""`samtal import members`: uploads a file of members to the membership service, and applies it.

The service keeps the import's state. The command asks for a preview, which counts the changes and
has "findings": warnings, and questions such as whether to add the file's roles. Each preview
replaces the one before, and `Upload.apply` carries out the latest.

On a terminal, the operator confirms the preview. A script must instead confirm departures with
`--ended <their number>`. If that option is missing or wrong, this happens:

    the file ends        on a terminal           in a script
    a few memberships    no extra question       the rest is applied, and the exit status is 1
    many (`ends_many`)   an extra question       nothing is applied
"""

import sys
from typing import Any, NamedTuple

import click

from infra import config
from infra.programme.tree import ROOT
from infra.tables.encodings import Reading
from infra.tables.tables import Layout
from samtal.client import Client, Json
from samtal.importing.answers import (
    ask_open_questions,
    check_answers,
    describe_findings,
    has_single_sign_on,
    parse_answers,
)
from samtal.importing.columns import column_notes, read_columns
from samtal.importing.encodings import check_encoding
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
from samtal.importing.summary import Summary
from samtal.importing.upload import Upload
from samtal.keys.data_key import exposure_warning
from services.membership.importing.files.columns import (
    NAME_PARTS,
    SKIPPED,
    check_columns,
)


class UnconfirmedChange(NamedTuple):
    """A change in a file of members that is left out by answering `question` with "skip"."""

    question: str
    how_to_confirm: str


@click.command("members")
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
    ends no membership without --ended, and adds no role without --answer if single sign-on would
    let its holder in at once.
    """
    scopes = ["membership:read", "membership:write", "membership:personal", "membership:appoint"]
    options = TableOptions(**values)
    client = connect(scopes)
    code = ROOT if unit is None else code_of_unit(client, unit)
    if warning := exposure_warning(config.load()):
        click.echo(f"Warning: {warning}", err=True)
    upload = Upload(client, is_fees_only=fees_only)
    answers = _read_answers(answer, options)
    with open_rejects(options.rejects, options.file) as rejects:
        try:
            fields = _choose_fields(upload, code, options)
            preview, unconfirmed = _preview_confirmed_changes(
                client, upload, fields, answers, ended
            )
            latest_findings = upload.findings()
            print_lines(describe_findings(latest_findings))
            print_lines([change.how_to_confirm for change in unconfirmed])
            if not any_year:
                _confirm_year(preview)
            is_complete = _seems_complete(preview) if complete is None else complete
            _print_missing(preview, is_complete=is_complete)
            _confirm_preview(upload.summarise(preview), preview, ended)
            result = upload.apply(preview["counts"]["ended"], is_complete=is_complete)
        except BaseException:
            upload.cancel()
            raise
        if options.rejects:
            rejects.write(upload.download_rejected())
    report_and_exit_if_rejected(upload.summarise(result), options)
    if unconfirmed:  # Tell a script that a part of the file was not applied.
        sys.exit(1)


def _read_answers(given: tuple[str, ...], options: TableOptions) -> dict[str, str]:
    """Return the answers by question. --date-order answers two questions, unless --answer does."""
    answers = parse_answers(given)
    if not options.date_order:
        return answers
    return {"date_order": options.date_order, "short_date_order": options.date_order} | answers


def _choose_fields(upload: Upload, unit: str, options: TableOptions) -> list[str | None]:
    """Upload a file, and return the member field of each column, or None to skip the column."""
    chosen = read_columns(options.columns) if options.columns else {}
    layout = Layout(encoding=options.encoding, sheet=options.sheet, header_row=options.header_row)
    table = upload.read(options.file, unit, layout)
    check_encoding([Reading(**reading) for reading in table["readings"]], options)
    # Maps each header to a field, or to SKIPPED. The service has made the headers unique, and has
    # guessed their fields. A choice in the --columns file overrides the guess.
    columns = {
        column["name"]: chosen.get(column["name"], column["field"] or SKIPPED)
        for column in table["columns"]
    }
    print_lines(table["notes"] + column_notes(columns))
    # `check_columns` adds the first and last name to the fields by itself.
    check_columns(columns, [field for field in table["fields"] if field not in NAME_PARTS])
    return [None if field == SKIPPED else field for field in columns.values()]


def _preview_confirmed_changes(
    client: Client,
    upload: Upload,
    fields: list[str | None],
    answers: dict[str, str],
    confirmed_departures: int | None,
) -> tuple[Json, list[UnconfirmedChange]]:
    """Return the preview to apply, and the risky changes that it leaves out."""
    preview, answers = _settle_questions(upload, fields, answers)
    findings = upload.findings()
    check_answers(findings, answers)
    unconfirmed = _list_unconfirmed(client, findings, preview, answers, confirmed_departures)
    if unconfirmed:
        skips = {change.question: "skip" for change in unconfirmed}
        preview = upload.preview(fields, answers | skips)
    return preview, unconfirmed


def _settle_questions(
    upload: Upload, fields: list[str | None], answers: dict[str, str]
) -> tuple[Json, dict[str, str]]:
    """Ask until no question is open. Return the last preview, and all the answers."""
    preview = upload.preview(fields, answers)
    while preview["open_questions"]:
        findings = upload.findings()
        check_answers(findings, answers)
        answers = answers | ask_open_questions(findings, is_terminal=has_terminal())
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
    if has_terminal():
        return []  # The operator confirms the whole preview instead.
    unconfirmed = []
    departures = preview["counts"]["ended"]
    # If the file ends many memberships, `_confirm_preview` refuses the whole file instead.
    if departures and departures != confirmed_departures and not preview["ends_many"]:
        advice = f"No membership is ended. To end {departures}, confirm with --ended {departures}."
        unconfirmed.append(UnconfirmedChange("departures", advice))
    adds_roles = any(
        finding["key"] == "roles" and finding["answer"] == "add" for finding in findings
    )
    # Single sign-on lets an added officer sign in at once. Otherwise they need an invitation first,
    # so adding the role is harmless.
    if adds_roles and "roles" not in answers and has_single_sign_on(client):
        advice = "Single sign-on would open the roles at once. Confirm with --answer roles=add."
        unconfirmed.append(UnconfirmedChange("roles", advice))
    return unconfirmed


def _confirm_year(preview: Json) -> None:
    """If the file seems to be for another year, stop unless the operator accepts it."""
    if preview["is_wrong_year"]:
        text = "The file seems to be for another year."
        if not has_terminal():
            raise click.ClickException(f"{text} Nothing was changed. Confirm with --any-year.")
        click.confirm(f"{text} Is it the right file?", abort=True)


def _seems_complete(preview: Json) -> bool:
    """Guess whether the file lists all members, as one from the fee system usually does.

    A guess is enough, because the members whom a complete file lacks are listed, and not removed.
    """
    return not (preview["lacks_many"] or preview["is_wrong_year"])


def _print_missing(preview: Json, *, is_complete: bool) -> None:
    """Say how many members the file lacks. A complete file puts them on the screen "Fees"."""
    if preview["missing"]:
        effect = (
            "They are listed under Fees." if is_complete else "--complete lists them under Fees."
        )
        click.echo(
            f"Not in the file: {preview['missing']} of {preview['members']} members. {effect}"
        )


def _confirm_preview(summary: Summary, preview: Json, confirmed_departures: int | None) -> None:
    """Print the preview, and stop unless the operator accepts it."""
    click.echo(f"Preview: {summary.totals()}")
    count = summary.counts["ended"]
    if preview["ends_many"] and count != confirmed_departures:
        text = f"The file ends {count} of {preview['members']} memberships."
        if not has_terminal():
            raise click.ClickException(f"{text} Nothing was changed. Confirm with --ended {count}.")
        click.confirm(f"{text} Is that right?", abort=True)
    if has_terminal():
        print_lines(summary.rejections())
        click.confirm("Apply the file?", abort=True)
