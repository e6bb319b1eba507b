"""Checks that the installation into which a backup is restored is ready for it."""

import click
from sqlalchemy import inspect, literal, select, table

from infra.config import SERVICES, Config
from infra.transport.rabbitmq.topology import queue_of
from samtal.backup import postgres, sqlite
from samtal.broker.amqp import connect, queue_counts
from samtal.broker.management_api import ManagementApi
from samtal.client import Client
from samtal.installation.migrate import open_database

DATA_TABLES = {"feed", "outbox", "unit"}
"""The tables that show whether a database has data. If they are empty, so is the database."""


def check(settings: Config, *, replace: bool) -> bool:
    """Check that a backup can be restored here, and return whether it would replace any data.

    Raises ClickException if the installation is running, or has data and `replace` is false.
    """
    names = existing_databases(settings)
    check_stopped(settings, names, "stop all services before a restore")
    used = [name for name in names if _has_data(settings, name)]
    if used and not replace:
        raise click.ClickException(
            f"The database of {used[0]} has data: add --replace, which deletes the present data, "
            "and repeats what was erased, ended or revoked in it."
        )
    if settings.is_demo and not settings.embedded:
        raise click.ClickException(
            "These databases belong to the demo, which anybody at this computer can sign in to: "
            "restore with scripts/samtal instead."
        )
    if settings.is_demo:
        raise click.ClickException(
            f"{settings.home} belongs to the demo, which anybody at this computer can sign in to: "
            "move it aside, or set SAMTAL_HOME to a new folder."
        )
    if not settings.embedded:
        ManagementApi(settings).get("users")  # Fail before any data is deleted if the API is down.
    return bool(used)


def existing_databases(settings: Config) -> list[str]:
    if settings.embedded:
        return [name for name in SERVICES if sqlite.file_of(settings, name).exists()]
    return [*SERVICES]


def check_stopped(settings: Config, databases: list[str], remedy: str) -> None:
    """Raise ClickException, ending in `remedy`, if a service runs or one of `databases` is open."""
    client = Client(settings, [])
    for service in SERVICES:
        if client.is_up(service):
            raise click.ClickException(f"{service} runs at {client.address(service)}: {remedy}.")
    for name in databases:
        if (sqlite if settings.embedded else postgres).is_in_use(settings, name):
            raise click.ClickException(f"The database of {name} is in use: {remedy}.")
    if not settings.embedded and (services := consuming_services(settings)):
        raise click.ClickException(f"{services[0]} is connected to this broker: {remedy}.")


def consuming_services(settings: Config) -> list[str]:
    with connect(settings) as connection:
        counts = {name: queue_counts(connection, queue_of(name)) or (0, 0) for name in SERVICES}
    return [name for name, (_, consumers) in counts.items() if consumers]


def _has_data(settings: Config, name: str) -> bool:
    with open_database(settings, name) as database, database.read_only() as session:
        tables = set(inspect(session.connection()).get_table_names())
        if tables and not tables & DATA_TABLES:
            raise click.ClickException(
                f"The database of {name} has data of another program: use an empty one."
            )
        first_rows = (
            select(literal(1)).select_from(table(t)).limit(1) for t in tables & DATA_TABLES
        )
        return any(session.scalar(query) for query in first_rows)
