import time
from collections.abc import Iterator
from contextlib import contextmanager

import click
from sqlalchemy.exc import OperationalError, SQLAlchemyError

from infra import config
from infra.config import SERVICES, Config
from infra.database import Database, migrate

RETRY_SECONDS = 0.5


@click.command("migrate")
@click.option("--service", multiple=True, type=click.Choice(SERVICES), help="Only this service.")
@click.option("--wait", type=click.IntRange(0), default=0, help="Seconds to wait for a database.")
def command(service: tuple[str, ...], wait: int) -> None:
    """Upgrade the databases to the current schema. Concurrent runs are safe."""
    settings = config.load()
    settings.home.mkdir(parents=True, exist_ok=True)
    deadline = time.monotonic() + wait
    for name in service or SERVICES:
        with open_database(settings, name) as database:
            _await_answer(database, name, deadline)
            with database.read_only() as session:
                is_current = migrate.is_ready(session.connection(), name)
            if not is_current:
                migrate.upgrade(database.engine, name)
        click.echo(f"{name}: {'is current' if is_current else 'migrated'}")


def _await_answer(database: Database, service: str, deadline: float) -> None:
    """Wait until the database accepts a connection or the deadline passes."""
    is_waiting = False
    while time.monotonic() < deadline:
        try:
            with database.read_only() as session:
                session.connection()
            return
        except OperationalError as error:
            if not is_waiting:
                click.echo(f"{service}: waits for its database: {first_line(error)}", err=True)
            is_waiting = True
            time.sleep(RETRY_SECONDS)


@contextmanager
def open_database(settings: Config, service: str) -> Iterator[Database]:
    """Open a service's database, and convert database errors to ClickException."""
    database = Database(settings.database(service), service)
    try:
        yield database
    except SQLAlchemyError as error:
        raise click.ClickException(f"{service}: {first_line(error)}") from error
    finally:
        database.close()


def first_line(error: Exception) -> str:
    """Return the first line of the error message, or the class name if it is empty."""
    return (str(error).strip() or type(error).__name__).splitlines()[0]
