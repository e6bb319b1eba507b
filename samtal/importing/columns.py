"""Matches the columns of a file with the fields of a request."""

import re
import tomllib
from collections.abc import Collection, Mapping, Sequence
from itertools import islice
from pathlib import Path

import click
import orjson
from rich.table import Table as RichTable

from samtal.importing.tables import Row, Table
from samtal.terminal import stdout_console

NAME_PARTS = ("first_name", "last_name")
"""Columns that become one `name`."""

HEADERS = {
    "id": ("medlemsid",),
    "member_id": ("medlemsid",),
    "session_id": ("kurstillfälle",),
    "completed_on": ("genomförd", "slutförd", "kursdatum", "completed"),
    "personal_number": ("personnummer", "personnr", "pnr", "födelsedatpersonnr"),
    "member_number": ("medlemsnr", "medlemsnummer", "member no"),
    "left_on": ("utträdesdatum", "gick ur", "left"),
    "reason": ("orsak", "utträdesorsak"),
    "name": ("namn", "fullständigt namn", "full name", "medlem"),
    "first_name": ("förnamn", "tilltalsnamn", "given name"),
    "last_name": ("efternamn", "surname", "family name"),
    "birth_date": ("födelsedatum", "född", "date of birth", "birthday"),
    "email": ("e-post", "epostadress", "mejl", "e-post kontakt", "mail", "email address"),
    "phone": ("telefon", "mobil", "mobiltelefon", "telefon mobil", "telefonnummer", "mobile"),
    "unit": ("enhet", "kommunkod", "kommun", "arbetarekommun", "folkbokföring kommunkod", "branch"),
    "joined_on": ("medlem sedan", "inträdesdatum", "inträdesdag", "gick med", "member since"),
    "paid_until": ("medlem t.o.m.", "betald till", "betalt till", "paid to"),
    "source": ("källa", "rekryterad genom"),
    "recruited_by": ("rekryterad av", "värvad av"),
    "interests": ("intressen",),
    "competences": ("kunskaper", "kompetenser"),
    "affiliations": ("sidoorganisationer",),
    "union.organisation": ("fackförbund", "union"),
    "arena": ("arena", "plats"),
    "held_on": ("datum", "dag", "date", "day"),
    "count": ("antal", "antal samtal", "number"),
    "topics": ("ämnen",),
}
"""Headers by field, besides the field's own name."""

PREVIEW_ROWS = 10

Columns = Mapping[str, str]
"""The field of each column; an empty text leaves the column out."""


def choose_columns(
    table: Table, fields: Collection[str], file: Path | None, remembered: Path, is_terminal: bool
) -> Columns:
    """The columns from `file`, or those chosen before, or the proposed ones.

    On a terminal the user completes and confirms the proposal, and it is remembered. Elsewhere,
    unknown columns raise ClickException.
    """
    if file is not None:
        return _check(table, read_columns(file), fields)
    if all(name in fields for name in table.columns if name):
        return {name: name for name in table.columns if name}
    chosen_before = read_columns(remembered) if remembered.exists() else {}
    columns: Columns = propose_columns(table.columns, fields) | chosen_before
    unknown = [name for name in table.columns if name and name not in columns]
    if is_terminal:
        columns = _check(table, {**columns, **_ask(unknown, fields)}, fields)
        _confirm(table, columns)
        write_columns(remembered, {**chosen_before, **columns})
        return columns
    if unknown:
        raise click.ClickException(
            f"{table.path.name} has columns that are not known: {', '.join(unknown)}. Write a file "
            "with a line for each, and pass it with --columns. An empty text leaves a column out:\n"
            + "\n".join(f'"{name}" = ""' for name in unknown)
        )
    return _check(table, columns, fields)


def propose_columns(headers: Sequence[str], fields: Collection[str]) -> dict[str, str]:
    """The field of each header that names one, in Swedish or English."""
    known = {_normalise(name): name for name in (*fields, *NAME_PARTS)}
    for field, names in HEADERS.items():
        if field in fields or field in NAME_PARTS:
            known |= {_normalise(name): field for name in names}
    return {name: known[_normalise(name)] for name in headers if _normalise(name) in known}


def read_columns(file: Path) -> dict[str, str]:
    """A TOML file with the field of each column."""
    try:
        columns = tomllib.loads(file.read_text(encoding="utf-8"))
    except (tomllib.TOMLDecodeError, UnicodeDecodeError) as error:
        raise click.ClickException(f"{file.name} is not a TOML file: {error}.") from error
    wrong = [name for name, field in columns.items() if not isinstance(field, str)]
    if wrong:
        raise click.ClickException(f'{file.name}: write {wrong[0]} as "column" = "field".')
    return columns


def write_columns(file: Path, columns: Columns) -> None:
    # A JSON text is a TOML text as well.
    lines = (f"{_quote(name)} = {_quote(field)}\n" for name, field in sorted(columns.items()))
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("".join(lines), encoding="utf-8")


def fields_of_row(row: Row, columns: Columns) -> dict[str, str]:
    """The cells by field. A first and a last name become one."""
    cells = {columns[name]: text for name, text in (row.cells or {}).items() if columns.get(name)}
    parts = [cells.pop(part, "") for part in NAME_PARTS]
    if any(parts):
        cells["name"] = " ".join(filter(None, parts))
    return cells


def _check(table: Table, columns: Columns, fields: Collection[str]) -> Columns:
    """The columns of the table. Each must have a field that exists, and no field two columns."""
    used = {name: columns.get(name) for name in table.columns if name}
    missing = [name for name, field in used.items() if field is None]
    if missing:
        raise click.ClickException(f"No field is named for the column {', '.join(missing)}.")
    chosen = [field for field in used.values() if field]
    for field in chosen:
        if field not in fields and field not in NAME_PARTS:
            raise click.ClickException(
                f"There is no field {field}. The fields are: {', '.join(sorted(fields))}."
            )
        if chosen.count(field) > 1 or (field in NAME_PARTS and "name" in chosen):
            raise click.ClickException(f"Two columns have the field {field}. Leave one out.")
    return {name: field or "" for name, field in used.items()}


def _ask(unknown: list[str], fields: Collection[str]) -> dict[str, str]:
    if unknown:
        click.echo(f"Fields: {', '.join(sorted([*fields, *NAME_PARTS]))}")
    return {
        name: click.prompt(
            f"Which field is the column “{name}”? Enter leaves it out",
            default="",
            show_default=False,
        ).strip()
        for name in unknown
    }


def _confirm(table: Table, columns: Columns) -> None:
    """Show the first rows as they would be stored, and end the command unless that is right."""
    rows = [fields_of_row(row, columns) for row in islice(table.rows(), PREVIEW_ROWS)]
    preview = RichTable(*dict.fromkeys(field for row in rows for field in row))
    names = [str(column.header) for column in preview.columns]
    for row in rows:
        preview.add_row(*(row.get(name, "") for name in names))
    stdout_console().print(preview)
    click.confirm("Import the file like this?", abort=True)


def _normalise(header: str) -> str:
    return re.sub(r"[\W_]", "", header.casefold())


def _quote(text: str) -> str:
    return orjson.dumps(text).decode()
