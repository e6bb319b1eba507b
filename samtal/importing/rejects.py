"""Writes rejected rows to a CSV file that can be corrected and imported."""

import codecs
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import click

from infra.formats import csv
from samtal.importing.columns import PROBLEM_COLUMN
from samtal.importing.importer import Reject
from samtal.importing.tables import Table


@contextmanager
def rejects_file(path: Path | None, table: Table) -> Iterator[Reject]:
    """Yield a callback that writes rejected rows to `path`.

    If `path` is None, the callback does nothing. A new file is readable only by its owner.
    """
    if path is None:
        yield lambda row, problem: None
        return
    if path.exists() and path.samefile(table.path):
        raise click.ClickException("--rejects would overwrite the imported file.")
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    except OSError as error:
        raise click.FileError(str(path), error.strerror) from error
    with os.fdopen(descriptor, "wb") as output:
        # Without a byte order mark, Excel reads the file as Windows-1252.
        output.write(codecs.BOM_UTF8 + _line(table.columns, table.columns, PROBLEM_COLUMN))
        yield lambda row, problem: output.write(_line(table.columns, row.texts, problem))


def _line(columns: list[str], texts: list[str], problem: str) -> bytes:
    """Return a rejected row as a CSV line, with the error message in the "problem" column.

    If the row already has that column, the old message is overwritten.
    """
    padded = texts + [""] * (len(columns) - len(texts))
    if PROBLEM_COLUMN in columns:
        padded[columns.index(PROBLEM_COLUMN)] = problem
    else:
        padded.insert(len(columns), problem)
    return csv.lines([padded])
