"""`samtal migrate`, and the helper with which all commands open a service's database."""

import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from importlib import import_module

import click
from sqlalchemy import inspect
from sqlalchemy.exc import OperationalError, SQLAlchemyError

from infra import config
from infra.config import SERVICES, Config
from infra.database import Database, first_formats, migrate
from infra.observability.remedies import explain_outage
from infra.programme.current import PROGRAMME
from infra.programme.faults import ProgrammeError
from infra.programme.model import Programme
from samtal.installation.command_log import record_command
from samtal.installation.installed_services import require_services

RETRY_SECONDS = 0.5

DATA_CHECKS = {
    "membership": "services.membership.organisation.programme_faults",
    "campaign": "services.campaign.activities.kinds",
    "training": "services.training.courses.programme_changes",
}
"""For each service, the module whose `find_faults` checks a programme against the stored data."""


@click.command("migrate")
@click.option("--service", multiple=True, type=click.Choice(SERVICES), help="Only this service.")
@click.option("--wait", type=click.IntRange(0), default=0, help="Seconds to wait for a database.")
def command(service: tuple[str, ...], wait: int) -> None:
    """Upgrade the databases to the current schema. Concurrent runs are safe.

    If the programme does not fit the data in an up-to-date database, nothing changes, and the exit
    status is 2. A database that still needs upgrading is checked when its service starts.
    """
    names = service or SERVICES
    require_services(names)
    settings = config.load()
    settings.home.mkdir(parents=True, exist_ok=True)
    deadline = time.monotonic() + wait
    for name in names:
        with open_database(settings, name) as database:
            _await_answer(database, name, deadline)
    # All are checked first, so that the version that wrote a refused one can still open the rest.
    for name in names:
        with open_database(settings, name) as database, database.read_only() as session:
            migrate.check_first_formats(session.connection(), name)
            first_formats.check_stopped(session.connection(), name)
    check_data(settings, PROGRAMME, names)
    for name in names:
        with open_database(settings, name) as database:
            with database.read_only() as session:
                is_current = migrate.is_ready(session.connection(), name)
                is_new = not inspect(session.connection()).get_table_names()
            if not is_current:
                migrate.upgrade(database.engine, name, settings.secrets.data_keys)
            if not (is_current or is_new):
                with database.transaction() as session:
                    record_command(session, "migrate")
        click.echo(f"{name}: {'is current' if is_current else 'migrated'}")


def check_data(
    settings: Config, programme: Programme, services: Collection[str] = SERVICES
) -> bool:
    """Raise ProgrammeError if the programme conflicts with these services' data. Changes nothing.

    Databases that are missing or have an older schema are skipped. Returns whether any was checked.
    """
    faults = []
    is_checked = False
    for name, module in DATA_CHECKS.items():
        is_missing = settings.embedded and not (settings.home / f"{name}.db").exists()
        if name not in services or is_missing:
            continue
        # Import before the transaction begins. On a busy machine, importing takes longer than
        # PostgreSQL lets a transaction be idle.
        checks = import_module(module)
        with open_database(settings, name) as database, database.read_only() as session:
            if migrate.is_ready(session.connection(), name):
                faults += checks.find_faults(session, programme)
                is_checked = True
    if faults:
        raise ProgrammeError(programme.folder, faults)
    return is_checked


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
        cause = explain_outage("postgres", error) or f"{service}: {first_line(error)}"
        raise click.ClickException(cause) from error
    finally:
        database.close()


def first_line(error: Exception) -> str:
    return (str(error).strip() or type(error).__name__).splitlines()[0]
