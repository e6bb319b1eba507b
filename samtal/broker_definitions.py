from collections.abc import Sequence
from pathlib import Path

import click
import orjson

from infra.config import SERVICES
from infra.rabbitmq import users
from infra.rabbitmq.users import User


@click.command("broker-definitions")
@click.option("--vhost", default="samtal", help="The virtual host.")
@click.option("--subscriber", "subscribers", multiple=True, help="Add a system that subscribes.")
@click.option("--caller", "callers", multiple=True, help="Add a system that calls RPC methods.")
@click.option("--others-only", is_flag=True, help="Leave out the operator and the services.")
@click.option(
    "--passwords",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="Create users. The folder has a file with the password for each of them.",
)
def command(
    vhost: str,
    subscribers: Sequence[str],
    callers: Sequence[str],
    others_only: bool,
    passwords: Path | None,
) -> None:
    """Print RabbitMQ definitions: users, permissions and exchanges.

    Import them with `rabbitmqctl import_definitions FILE`. Users without a file in --passwords
    must exist already. The definitions contain password hashes only.
    """
    try:
        everyone = external_users(subscribers, callers)
    except ValueError as error:
        raise click.UsageError(str(error)) from error
    if not others_only:
        everyone = [*own_users(), *everyone]
    by_user = {} if passwords is None else _read_passwords(passwords, everyone)
    definitions = users.definitions(vhost, everyone, by_user)
    click.echo(orjson.dumps(definitions, option=orjson.OPT_INDENT_2))


def own_users() -> list[User]:
    """Return the broker users of the operator and the services."""
    return [users.operator(), *map(users.service, SERVICES)]


def external_users(subscribers: Sequence[str], callers: Sequence[str]) -> list[User]:
    """Return the broker users of external systems.

    Raises ValueError for an invalid name.
    """
    by_name = {name: users.subscriber(name) for name in subscribers}
    for name in dict.fromkeys(callers):
        by_name[name] = users.with_rpc(by_name[name]) if name in by_name else users.caller(name)
    return list(by_name.values())


def _read_passwords(folder: Path, everyone: Sequence[User]) -> dict[str, str]:
    files = [path for path in sorted(folder.iterdir()) if path.is_file()]
    passwords = {path.name: path.read_text(encoding="utf-8").strip() for path in files}
    if unknown := sorted(passwords.keys() - {user.name for user in everyone}):
        raise click.ClickException(
            f"{folder} has a password for {', '.join(unknown)}, but there is no such user. "
            "Add it with --subscriber or --caller."
        )
    if empty := [name for name, password in passwords.items() if not password]:
        raise click.ClickException(f"{folder} has an empty password for {', '.join(empty)}.")
    return passwords
