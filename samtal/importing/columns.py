"""Maps the columns of an imported file to API request fields."""

import re
import tomllib
from collections.abc import Collection, Mapping, Sequence
from itertools import combinations, islice
from pathlib import Path

import click
import orjson
from rich.table import Table as RichTable

from infra.errors import invalid
from samtal.importing.sheets import IsHeader
from samtal.importing.tables import Row, Table
from samtal.terminal import stdout_console

NAME_PARTS = ("first_name", "last_name")
"""Columns that are joined into the `name` field."""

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
"""Alternative column headers for each field. The field's own name always matches."""

PROBLEM_COLUMN = "problem"
"""The extra column in a file of rejected rows. It is ignored on re-import."""

PREVIEW_ROWS = 10

Columns = Mapping[str, str]
"""Maps column headers to field names. An empty field name skips the column."""


def header_test(fields: Collection[str], chosen: Columns) -> IsHeader:
    """Return a predicate that tests whether a cell is a known or user-mapped header."""
    known = _fields_by_header(fields)
    return lambda text: text in chosen or _normalise(text) in known


def choose_columns(
    table: Table, fields: Collection[str], file: Path | None, remembered: Path, is_terminal: bool
) -> Columns:
    """Return the mapping from the table's column headers to field names.

    Known headers are mapped automatically. `file` is an optional mapping file, and `remembered` is
    the file of saved answers.

    On a terminal without a mapping file, the user is asked about unknown columns. Otherwise,
    unknown columns raise ClickException.
    """
    if file is None and all(name in fields for name in table.columns if name):
        return {name: name for name in table.columns if name}
    chosen = chosen_columns(file, remembered)
    columns = propose_columns(table.columns, fields, chosen)
    unknown = [name for name in table.columns if name and name not in columns]
    if is_terminal and file is None:
        columns = _check({**columns, **_ask(unknown, fields)}, fields)
        _confirm(table, columns)
        write_columns(remembered, {**chosen, **columns})
        return columns
    if unknown:
        raise click.ClickException(
            f"{table.path.name} has columns that are not known: {', '.join(unknown)}. Write these "
            "lines to a file, and pass it with --columns. An empty text leaves a column out, and "
            "a field can have only one column.\n"
            + _as_toml({name: columns.get(name, "") for name in table.columns if name}).rstrip()
        )
    return _check(columns, fields)


def chosen_columns(file: Path | None, remembered: Path) -> Columns:
    if file is not None:
        return read_columns(file)
    return read_columns(remembered) if remembered.exists() else {}


def propose_columns(headers: Sequence[str], fields: Collection[str], chosen: Columns) -> Columns:
    """Propose a mapping from column headers to field names.

    The user's own mapping, `chosen`, takes priority. The remaining headers are matched by name. A
    field that is already taken is not proposed again.
    """
    known = _fields_by_header(fields)
    columns = {name: chosen[name] for name in headers if name in chosen}
    guesses = {name: known[_normalise(name)] for name in headers if _normalise(name) in known}
    # Match the name parts before other columns. If the file has them, a "Medlem" column is unlikely
    # to hold the name.
    for name, field in sorted(guesses.items(), key=lambda guess: guess[1] not in NAME_PARTS):
        if not any(_collide(field, other) for other in columns.values()):
            columns.setdefault(name, field)
    return {name: columns[name] for name in headers if name in columns}


def column_notes(columns: Columns) -> list[str]:
    """Return messages that list the renamed columns and the skipped columns."""
    renamed = [f"“{name}” as {field}" for name, field in columns.items() if field not in ("", name)]
    left_out = [f"“{name}”" for name, field in columns.items() if not field]
    notes = [f"Columns are read: {', '.join(renamed)}."] if renamed else []
    if left_out:
        notes.append(f"Columns without a field are not imported: {', '.join(left_out)}.")
    return notes


def read_columns(file: Path) -> dict[str, str]:
    """Read a column mapping from a TOML file."""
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


def fields_of_row(row: Row, columns: Columns) -> dict[str, str]:
    """Return the row's cells by field, with first and last name joined into `name`."""
    cells = {columns[name]: text for name, text in row.cells.items() if columns.get(name)}
    parts = [cells.pop(part, "") for part in NAME_PARTS]
    if any(parts):
        cells["name"] = " ".join(filter(None, parts))
    return cells


def check_whole_name(row: Row, columns: Columns) -> None:
    """Raise Invalid if only one of the first and last name is filled in.

    Importing such a row would overwrite the member's full name.
    """
    parts = [name for name, text in row.cells.items() if text and columns.get(name) in NAME_PARTS]
    if len(parts) == 1:
        raise invalid("name", "Fill in both the first and the last name, or use one column, name.")


def _fields_by_header(fields: Collection[str]) -> dict[str, str]:
    targets = _with_name_parts(fields)
    known = {_normalise(name): name for name in targets}
    for field, names in HEADERS.items():
        if field in targets:
            known |= {_normalise(name): field for name in names}
    return known | {PROBLEM_COLUMN: ""}


def _with_name_parts(fields: Collection[str]) -> list[str]:
    return sorted([*fields, *(NAME_PARTS if "name" in fields else ())])


def _collide(field: str, other: str) -> bool:
    pair = {field, other}
    return bool(field) and (field == other or ("name" in pair and not pair.isdisjoint(NAME_PARTS)))


def _check(columns: Columns, fields: Collection[str]) -> Columns:
    """Raise ClickException if a field is unknown or two columns map to the same field."""
    targets = _with_name_parts(fields)
    for field in filter(None, columns.values()):
        if field not in targets:
            raise click.ClickException(
                f"There is no field {field}. The fields are: {', '.join(targets)}."
            )
    for (name, field), (other_name, other) in combinations(columns.items(), 2):
        if _collide(field, other):
            raise click.ClickException(
                f"Two columns have the field {field}: {name} and {other_name}. Leave one out "
                "with --columns."
            )
    return columns


def _ask(unknown: list[str], fields: Collection[str]) -> dict[str, str]:
    if unknown:
        click.echo(f"Fields: {', '.join(_with_name_parts(fields))}")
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


def _normalise(header: str) -> str:
    return re.sub(r"[\W_]", "", header.casefold())


def _as_toml(columns: Columns) -> str:
    # A JSON string is also a valid TOML string.
    return "".join(f"{_quote(name)} = {_quote(field)}\n" for name, field in columns.items())


def _quote(text: str) -> str:
    return orjson.dumps(text).decode()
