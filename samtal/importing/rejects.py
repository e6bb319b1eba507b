"""Writes rejected rows to a CSV file that can be corrected and imported."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import click

from infra.tables.rejects import header_line, rejected_line
from infra.tables.tables import Table
from samtal.importing.importer import Reject


@contextmanager
def rejects_file(path: Path | None, table: Table) -> Iterator[Reject]:
    """Yield a callback that writes rejected rows to `path`.

    If `path` is None, the callback does nothing. A new file is readable only by its owner.
    """
    if path is None:
        yield lambda row, problem: None
        return
    if isinstance(table.path, Path) and path.exists() and path.samefile(table.path):
        raise click.ClickException("--rejects would overwrite the imported file.")
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    except OSError as error:
        raise click.FileError(str(path), error.strerror) from error
    with os.fdopen(descriptor, "wb") as output:
        output.write(header_line(table.columns))
        yield lambda row, problem: output.write(rejected_line(table.columns, row.texts, problem))
