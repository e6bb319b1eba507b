"""`samtal upgrade-steps`: what scripts/upgrade prints, for an operator without containers."""

import subprocess
import zipfile
from io import BytesIO
from pathlib import Path
from typing import BinaryIO

import click

FOLDER = Path(__file__).parent
CHANGELOG = "samtal/installation/changelog"
"""A link to CHANGELOG.md, of which a wheel has a copy."""


@click.command("upgrade-steps")
@click.argument("new_version", type=click.File("rb"))
def command(new_version: BinaryIO) -> None:
    """Print the steps of an upgrade from this version. Run it before you install the new one.

    NEW_VERSION is that version's wheel or its CHANGELOG.md, or - for standard input.
    """
    content = new_version.read()
    if zipfile.is_zipfile(BytesIO(content)):
        packed = zipfile.Path(BytesIO(content), CHANGELOG)
        content = packed.read_bytes() if packed.exists() else b""
    if b"\n## From format " not in content:
        raise click.ClickException(
            "That file has no changelog of Samtal. Give the new version's wheel or CHANGELOG.md."
        )
    awk: list[str | Path] = ["awk", "-f", FOLDER / "upgrade_steps.awk", FOLDER / "changelog", "-"]
    click.echo(subprocess.check_output(awk, input=content), nl=False)
