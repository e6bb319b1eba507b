"""Reads the unit tree from a CSV file and loads it into the membership service."""

from pathlib import Path
from typing import Any

import click

from infra.errors import Invalid, describe_errors
from infra.tables import tables
from infra.tables.cells import plain_number, restore, restore_unit_code
from infra.tables.columns import Columns
from infra.tables.tables import Layout, Row, Table
from samtal.client import Client
from services.membership.organisation.organisation_file import COLUMNS, read_units


def read_table(file: Path, layout: Layout | None = None) -> Table:
    table = tables.read(file, lambda text: text in COLUMNS, layout)
    table.require(*COLUMNS)
    return table


def columns_of(table: Table) -> Columns:
    return {name: name if name in COLUMNS else "" for name in table.columns if name}


def load(client: Client, table: Table) -> dict[str, Any]:
    """Upload the table as the new unit tree, and return the counts of changes."""
    edition = {"national": True, "units": units_of(table)}
    return client.post("membership", "/units/editions", edition)


def units_of(table: Table) -> list[dict[str, Any]]:
    """Parse the table into units. Raises ClickException naming invalid rows and columns."""
    try:
        return read_units((row.number, _cells(row)) for row in table.rows())
    except Invalid as error:
        raise click.ClickException(describe_errors(error.detail, error.errors)) from error


def _cells(row: Row) -> dict[str, str]:
    if row.problem:
        raise click.ClickException(f"Row {row.number}: {row.problem}")
    cells = {}
    for column in COLUMNS:
        try:
            cells[column] = plain_number(restore(column, row.cells[column]))
        except ValueError as error:
            raise click.ClickException(f"{column}: Row {row.number}: {error}") from error
    # Restore the leading zero. Otherwise the import would close the branch and create a new one.
    return cells | {"municipality_code": restore_unit_code(cells["municipality_code"])}
