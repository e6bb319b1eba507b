from collections.abc import Sequence
from pathlib import Path

import click
import orjson

from infra.config import SERVICES
from samtal.broker import definitions_json, users
from samtal.broker.users import User


@click.command("broker-definitions")
@click.option("--vhost", default="samtal", help="The virtual host.")
@click.option(
    "--passwords",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="Create users. The folder has a file with the password for each of them.",
)
def command(vhost: str, passwords: Path | None) -> None:
    """Print RabbitMQ definitions: Samtal's own users, permissions and exchanges.

    Import them with `rabbitmqctl import_definitions FILE`. Users without a file in --passwords
    must exist already. The definitions contain password hashes only.
    """
    everyone = own_users()
    by_user = {} if passwords is None else _read_passwords(passwords, everyone)
    definitions = definitions_json.definitions(vhost, everyone, by_user)
    click.echo(orjson.dumps(definitions, option=orjson.OPT_INDENT_2))


def own_users() -> list[User]:
    """Return the broker users of the operator and the services."""
    return [users.operator(), *map(users.service, SERVICES)]


def _read_passwords(folder: Path, everyone: Sequence[User]) -> dict[str, str]:
    files = [path for path in sorted(folder.iterdir()) if path.is_file()]
    passwords = {path.name: path.read_text(encoding="utf-8").strip() for path in files}
    if unknown := sorted(passwords.keys() - {user.name for user in everyone}):
        raise click.ClickException(
            f"{folder} has a password for {', '.join(unknown)}, but there is no such user. "
            "Remove the file. Add other systems with: samtal subscriber add"
        )
    if empty := [name for name, password in passwords.items() if not password]:
        raise click.ClickException(f"{folder} has an empty password for {', '.join(empty)}.")
    return passwords
