"""Options shared by the `samtal import` commands."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

from infra.tables.days import DateOrder
from infra.tables.tables import Layout

EXISTING_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)
Command = Callable[..., Any]

unit_option = click.option(
    "--unit", help="The unit of the whole file, by code or name. Rows can name a unit below it."
)


@dataclass(frozen=True, kw_only=True)
class TableOptions(Layout):
    """The parsed values of the options that `table_options` adds."""

    file: Path
    columns: Path | None
    rejects: Path | None
    date_order: DateOrder | None


def table_options(function: Command) -> Command:
    """Add the file argument and the options shared by commands that import rows."""
    options = (
        click.argument("file", type=EXISTING_FILE),
        click.option("--sheet", help="The sheet, if several have a table."),
        click.option(
            "--header-row",
            type=click.IntRange(1),
            help="The number of the header's row, if it can't be detected.",
        ),
        click.option("--encoding", help="The encoding of a CSV file: cp1252, mac_roman or cp850."),
        click.option(
            "--columns",
            type=EXISTING_FILE,
            help='The field of each column, as lines of "column" = "field". "" leaves one out.',
        ),
        click.option(
            "--date-order",
            type=click.Choice(["dmy", "mdy", "ymd"]),
            help="Whether 1/3/24 is 1 March (dmy), 3 January (mdy) or 24 March 2001 (ymd).",
        ),
        click.option(
            "--rejects",
            type=click.Path(dir_okay=False, writable=True, path_type=Path),
            help="Write rejected rows to this CSV file, with the reason. Correct it and import it.",
        ),
    )
    for option in reversed(options):
        function = option(function)
    return function
