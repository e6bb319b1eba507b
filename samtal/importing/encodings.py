"""Lets the operator check the encoding of a file that is not Unicode."""

import click

from infra.tables.encodings import OldEncoding, Reading
from samtal.importing.options import TableOptions
from samtal.importing.shared_steps import has_terminal

NAMES: dict[OldEncoding, str] = {"cp1252": "Windows", "mac_roman": "older Mac", "cp850": "DOS"}
USUAL_ENCODING = "cp1252"


def check_encoding(readings: list[Reading], options: TableOptions) -> None:
    """Print the accented words. Stop at a rare encoding, unless the operator has accepted it."""
    if not readings:
        return
    used = next(reading for reading in readings if reading.is_used)
    click.echo(f"The letters are read as {NAMES[used.encoding]} saves them: {_words(used)}")
    if options.encoding:
        return
    if used.encoding == USUAL_ENCODING:
        click.echo("If those words are wrong, choose another encoding with --encoding.")
        return
    if has_terminal() and click.confirm("Are those words right?"):
        return
    for reading in readings:
        click.echo(
            f"  --encoding {reading.encoding} ({NAMES[reading.encoding]}): {_words(reading)}"
        )
    raise click.ClickException(
        f"{options.file.name} seems to have a rare encoding. Nothing was imported. "
        "Give the --encoding that shows the right words. If none does, the file is damaged, "
        "so export it again."
    )


def _words(reading: Reading) -> str:
    return ", ".join(reading.words)
