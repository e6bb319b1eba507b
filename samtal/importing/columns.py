"""Asks the operator which field each column of an imported file contains, and saves the answers."""

import tomllib
from collections.abc import Collection, Mapping
from itertools import islice
from pathlib import Path

import click
import orjson
from rich.table import Table as RichTable

from infra.tables.cells import plain_number
from infra.tables.tables import Table
from samtal.terminal import stdout_console
from services.membership.importing.files.columns import (
    SKIPPED,
    Columns,
    check_columns,
    fields_of_row,
    with_name_parts,
)
from services.membership.importing.files.header_guesses import header_test, propose_columns

PREVIEW_ROWS = 10


def choose_columns(
    table: Table, fields: Mapping[str, str], file: Path | None, remembered: Path, is_terminal: bool
) -> Columns:
    """Return the mapping from the table's column headers to field names.

    `fields` has the type of each field. Known headers are mapped automatically. `file` is an
    optional mapping file, and `remembered` is the file of saved answers.

    On a terminal without a mapping file, the user is asked about unknown columns. Otherwise,
    they are left out, unless one of them may hold a field, which raises ClickException.
    """
    if file is None and all(name in fields for name in table.columns if name):
        return {name: name for name in table.columns if name}
    chosen = chosen_columns(file, remembered)
    columns = propose_columns(table.columns, fields, chosen)
    unknown = [name for name in table.columns if name and name not in columns]
    if is_terminal and file is None:
        columns = check_columns({**columns, **_ask(unknown, fields)}, fields)
        _confirm(table, columns)
        write_columns(remembered, {**chosen, **columns})
        return columns
    doubtful = [name for name in unknown if _may_hold_field(table, name, fields, columns)]
    columns = {name: columns.get(name, SKIPPED) for name in table.columns if name}
    if doubtful:
        raise click.ClickException(
            f"{table.path.name} has columns whose meaning is unclear: {', '.join(doubtful)}. Write "
            "these lines to a file, correct them, and pass it with --columns. An empty text leaves "
            f"a column out, and a field can have only one column. Fields: {', '.join(fields)}.\n"
            + _as_toml(columns).rstrip()
        )
    return check_columns(columns, fields)


def _may_hold_field(table: Table, name: str, fields: Mapping[str, str], columns: Columns) -> bool:
    """Return whether leaving out a column that has no field could give wrong values.

    That is so if its header means a field that another column has taken, as with "Date" and "Day".
    It is also so for a column of numbers in a file without a count, whose rows would count as 1.
    """
    if header_test(fields, {})(name):
        return True
    if all(field in columns.values() for field, kind in fields.items() if kind == "integer"):
        return False
    return any(plain_number(row.cells.get(name, "")).isdecimal() for row in table.records())


def chosen_columns(file: Path | None, remembered: Path) -> Columns:
    if file is not None:
        return read_columns(file)
    return read_columns(remembered) if remembered.exists() else {}


def column_notes(columns: Columns) -> list[str]:
    """Return messages that list the renamed columns and the skipped columns."""
    renamed = [f"“{name}” as {field}" for name, field in columns.items() if field not in ("", name)]
    left_out = [f"“{name}”" for name, field in columns.items() if not field]
    notes = [f"Columns are read: {', '.join(renamed)}."] if renamed else []
    if left_out:
        notes.append(f"Columns without a field are not imported: {', '.join(left_out)}.")
    return notes


def read_columns(file: Path) -> dict[str, str]:
    try:
        columns = tomllib.loads(file.read_text(encoding="utf-8-sig"))
    except (tomllib.TOMLDecodeError, UnicodeDecodeError) as error:
        raise click.ClickException(f"{file.name} is not a TOML file: {error}.") from error
    wrong = [name for name, field in columns.items() if not isinstance(field, str)]
    if wrong:
        raise click.ClickException(f'{file.name}: write {wrong[0]} as "column" = "field".')
    return columns


def write_columns(file: Path, columns: Columns) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(_as_toml(columns), encoding="utf-8")


def _ask(unknown: list[str], fields: Collection[str]) -> dict[str, str]:
    if unknown:
        click.echo(f"Fields: {', '.join(with_name_parts(fields))}")
    return {
        name: click.prompt(
            f"Which field is the column “{name}”? Enter leaves it out",
            default="",
            show_default=False,
        ).strip()
        for name in unknown
    }


def _confirm(table: Table, columns: Columns) -> None:
    """Preview the first rows and abort unless the user confirms the import."""
    rows = [fields_of_row(row, columns) for row in islice(table.rows(), PREVIEW_ROWS)]
    preview = RichTable(*dict.fromkeys(field for row in rows for field in row))
    names = [str(column.header) for column in preview.columns]
    for row in rows:
        preview.add_row(*(row.get(name, "") for name in names))
    stdout_console().print(preview)
    click.confirm("Import the file like this?", abort=True)


def _as_toml(columns: Columns) -> str:
    # A JSON string is also a valid TOML string.
    return "".join(f"{_quote(name)} = {_quote(field)}\n" for name, field in columns.items())


def _quote(text: str) -> str:
    return orjson.dumps(text).decode()
