"""Keeps the data key of embedded mode outside the data folder."""

import os
from pathlib import Path
from shlex import quote

import click

from infra import config
from infra.config import Config
from infra.config.secrets import new_data_key, remove_data_keys, stored_data_keys


@click.command("data-key")
@click.argument("file", type=click.Path(dir_okay=False, resolve_path=True, path_type=Path))
def command(file: Path) -> None:
    """Store the data key in FILE, outside the data folder.

    If embedded mode has generated a key, the command moves it. In a new installation, the command
    creates a key. It never overwrites FILE.
    """
    # Loading the settings would generate a key in the folder.
    home = Path(os.environ.get("SAMTAL_HOME", config.DEFAULT_HOME)).absolute()
    if file.is_relative_to(home.resolve()):
        raise click.ClickException(f"{file} is in the data folder. Choose a place outside {home}.")
    try:
        stored = stored_data_keys(home)
        _write_once(file, ",".join(stored) or new_data_key(home))
        if stored:
            remove_data_keys(home)
    except OSError as error:
        raise click.ClickException(
            f"can't put the key of {home} into {file}: {error.strerror}. Create its folder, free "
            "some space, or run the command as a user who may write to both."
        ) from error
    if stored and is_configured():
        click.echo(
            f"Moved the folder's data key to {file}. Samtal uses the key in its settings instead: "
            "change those only if samtal doctor says that it does not decrypt the register."
        )
        return
    click.echo(
        f"{'Moved the data key to' if stored else 'Created a data key in'} {file}. Keep a copy "
        "apart from the backups: without it, nobody can read the register.\n"
        f"From now on, start Samtal with SAMTAL_DATA_KEY_FILE={quote(str(file))}"
    )


def is_configured() -> bool:
    """Whether the environment sets a data key, which overrides the key in the data folder."""
    return bool(os.environ.get("SAMTAL_DATA_KEY_FILE") or os.environ.get("SAMTAL_DATA_KEY"))


def exposure_warning(settings: Config) -> str | None:
    """Return a warning if the data key is stored in the data folder, except for the demo."""
    if not settings.embedded or settings.is_demo:
        return None
    home = settings.home
    named = os.environ.get("SAMTAL_DATA_KEY_FILE")
    if stored_data_keys(home):
        remedy = "Move it out with: samtal data-key FILE"
    elif named and Path(named).resolve().is_relative_to(home.resolve()):
        remedy = f"Move {named} elsewhere, and change SAMTAL_DATA_KEY_FILE"
    else:
        return None
    return f"a data key lies in {home}, so a copy of that folder may reveal the register. {remedy}"


def _write_once(file: Path, keys: str) -> None:
    if file.exists():
        # An interrupted move leaves the key in both places.
        if file.read_bytes().strip() == keys.encode():
            return
        raise click.ClickException(f"{file} exists, and may be another key. Choose a new file.")
    descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    try:
        with os.fdopen(descriptor, "w") as opened:
            opened.write(f"{keys}\n")
            opened.flush()
            os.fsync(opened.fileno())
    except OSError:
        # An empty file would pass for a key.
        file.unlink()
        raise
    # The file's name must be on the disk too, before the only other copy is removed.
    folder = os.open(file.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)
