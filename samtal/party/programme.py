"""The `samtal programme` commands.

This module imports nothing that reads SAMTAL_PROGRAMME, which may name a faulty programme.
"""

import os
from collections import Counter
from importlib import import_module
from pathlib import Path

import click

from infra.programme.loader import DEFAULT, find_folder, load_programme
from infra.programme.model import Programme


@click.group("programme")
def command() -> None:
    """Check a programme: the folder with the organisation's units, roles and goals."""


@command.command("check")
@click.argument("folder", envvar="SAMTAL_PROGRAMME", default=DEFAULT)
def check(folder: str) -> None:
    """Check the programme in FOLDER, and that it fits this installation's data. Changes nothing.

    FOLDER is a path, or a name in programmes/. The default is SAMTAL_PROGRAMME. If something is
    wrong, the output gives the file, the key and the remedy, and the exit status is 2.
    """
    programme = load_programme(find_folder(folder))
    click.echo(f"The files in {programme.folder} are in order.")
    click.echo(_summarise(programme))
    os.environ["SAMTAL_PROGRAMME"] = str(programme.folder)
    module = programme.country.personal_number
    rules = import_module("infra.localisation.country.personal_numbers").rules_of(module)
    if module and not rules.has_birth_date:
        click.echo(
            f'Warning: Samtal cannot read a date of birth from the personal numbers of "{module}". '
            "Import the dates in their own column, or ages will count as unknown."
        )
    import_module("samtal.installation.installed_services").require_all_services()
    config = import_module("infra.config")
    migrate = import_module("samtal.installation.migrate")
    home = Path(os.environ.get("SAMTAL_HOME", config.DEFAULT_HOME)).absolute()
    postgres = os.environ.get("SAMTAL_DATABASE_URL") or os.environ.get("SAMTAL_DATABASE_URL_FILE")
    place = "PostgreSQL" if postgres else home
    # Reading the settings would create the data folder.
    if (postgres or any(home.glob("*.db"))) and migrate.check_data(config.load(), programme):
        click.echo(f"The programme fits the data in {place}.")
    else:
        click.echo(f"There is no data in {place}, so only the files were checked.")


def _summarise(programme: Programme) -> str:
    kinds = Counter(unit.kind for unit in programme.units if unit.merged_into is None)
    levels = [
        f"{kinds[key]} {(level.one if kinds[key] == 1 else level.other)[programme.language]}"
        for key, level in programme.levels.items()
        if key != "party" and kinds[key]
    ]
    lines = {
        "units": ", ".join([programme.root.name, *levels]),
        "country": f"{programme.country.code}, {programme.country.time_zone}",
        "languages": ", ".join(programme.languages),
        "roles": len(programme.roles),
        "goals": len(programme.goals),
        "digest": programme.digest,
    }
    return "\n".join(f"  {name:<10} {value}" for name, value in lines.items())
