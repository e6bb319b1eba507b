"""Opens the CSV file for rejected rows, which can be corrected and imported."""

import os
from pathlib import Path
from typing import BinaryIO

import click


def open_rejects(path: Path | None, imported: Path) -> BinaryIO:
    """Open `path` for the rows rejected from `imported`. Without a path, the rows are discarded."""
    if path is not None and path.exists() and path.samefile(imported):
        raise click.ClickException("--rejects would overwrite the imported file.")
    try:
        descriptor = os.open(path or os.devnull, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    except OSError as error:
        raise click.FileError(str(path), error.strerror) from error
    return os.fdopen(descriptor, "wb")
