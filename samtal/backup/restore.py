"""`samtal restore`: loads a backup into a stopped installation.

The command backs up any present data, empties the databases, loads the backup, and repeats
what has been taken away since the backup (see `removals`). If that fails, it empties the
databases again, because half of a backup could expose people who have been erased.

Two files in the data folder let the operator simply run the command again:

- UNFINISHED_RESTORE exists while the databases may hold a part of the backup. It is left behind
  only if the process is killed, and the services then refuse to start.
- `saving.FILE` has the removals of the replaced data. It stays until a restore has succeeded.
"""

import json
import signal
import sqlite3
import sys
from datetime import datetime, timedelta
from pathlib import Path
from zipfile import ZipFile

import click
from sqlalchemy import select
from sqlalchemy.exc import SQLAlchemyError

from infra import config
from infra.config import SERVICES, Config
from infra.database import migrate
from infra.localisation import clock
from infra.observability.remedies import is_compose, start_command
from infra.security.encryption import Cipher
from samtal.backup import (
    archive,
    data_key,
    encryption,
    last_backup,
    move,
    postgres,
    sqlite,
    subscribers,
    target,
)
from samtal.backup.archive import Manifest
from samtal.backup.catch_up import catch_up
from samtal.backup.finish_restore import mark_restored
from samtal.backup.removals import saving
from samtal.backup.removals.repeating import repeat_removals
from samtal.backup.take import REPLACED_FILE_NAME, save
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import Grant
from samtal.demo.server_process import Stopped
from samtal.installation.command_log import record_command
from samtal.installation.migrate import first_line, open_database
from samtal.installation.preflight import UNFINISHED_RESTORE
from services.access.connections.models import Connection


@click.command("restore")
@click.argument("path", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--replace",
    is_flag=True,
    help="Back up and delete the present data, and repeat what was erased, ended or revoked in it.",
)
@click.option("--without-backup", is_flag=True, help="Do not back up the data that is replaced.")
@click.option("--subscribers-only", is_flag=True, help="Restore only the broker's subscribers.")
def command(path: Path, replace: bool, without_backup: bool, subscribers_only: bool) -> None:
    """Restore a backup into a stopped installation that has the backup's data key.

    The command first says how old the backup is. On a terminal, it asks before it replaces data.
    It then runs the services until they have caught up with each other. Afterwards, start them as
    usual.

    A backup of embedded mode can also be restored into PostgreSQL.
    """
    header = encryption.read_header(path)
    data_key.check_exists(header)
    settings = config.load(decrypts=True)
    # Treat SIGTERM like Ctrl-C, so that `_restore_or_clear` can clear a half-loaded backup.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    data_key.check(settings, header, [header.encrypted_key])
    try:
        with archive.decrypted(path, Cipher(settings.secrets.data_keys), settings.home) as file:
            manifest = archive.read_manifest(path, file)
            # The first check was for the archive, and this one is for the encrypted data inside it.
            data_key.check(settings, header, manifest.key_samples)
            _check_engine(settings, manifest)
            if subscribers_only:
                _restore_subscribers(settings, file)
                click.echo(f"Restored the subscribers of {manifest.taken_at[:19]}Z.")
                return
            has_data = target.check(settings, replace=replace)  # Refuses data without --replace.
            _announce(manifest, replaces_data=has_data)
            if has_data:
                _save_present_data(settings, path, manifest, without_backup=without_backup)
            report = _restore_or_clear(settings, manifest, file)
    except (OSError, sqlite3.Error, SQLAlchemyError) as error:
        reason = getattr(error, "strerror", None) or first_line(error)
        raise click.ClickException(
            f"Nothing was restored ({reason}): solve that, and restore again."
        ) from error
    except KeyboardInterrupt:
        raise click.ClickException("The restore was interrupted: restore again.") from None
    _print_outcome(settings, manifest, report)
    _catch_up(settings)
    click.echo(f"The restore is complete. Start Samtal with: {start_command()}")


def _print_outcome(settings: Config, manifest: Manifest, report: str) -> None:
    click.echo(f"Restored the data of {manifest.taken_at[:19]}Z. The services are catching up.")
    click.echo(report)
    if manifest.why_no_subscribers:
        click.echo(
            "This backup lacks the broker's users for other systems. If the broker has lost them, "
            "run samtal restore --subscribers-only with an earlier backup."
        )
    if len(settings.secrets.data_keys) > 1:
        click.echo("If the backup is older than your newest data key, run samtal rotate-keys now.")


def _check_engine(settings: Config, manifest: Manifest) -> None:
    """Raise ClickException if this installation's kind of database cannot take the backup."""
    if manifest.engine == "postgresql":
        if settings.embedded:
            raise click.ClickException(
                "This backup is from PostgreSQL: set SAMTAL_DATABASE_URL and SAMTAL_AMQP_URI."
            )
        postgres.check_can_restore(settings)
        return
    if settings.embedded:
        return
    # `read_manifest` has refused backups that newer code took. A migration can still be unknown, if
    # the operator upgraded, went back to older code, and then took the backup. Moving from SQLite
    # to PostgreSQL builds the schema from the migrations, so this version must have them all.
    if unknown := archive.list_unknown_migrations(manifest.revisions):
        raise click.ClickException(
            f"This backup was taken after a rollback. To move it to PostgreSQL, install the "
            f"version that has the migration {', '.join(unknown)}, and restore again."
        )


def _announce(manifest: Manifest, *, replaces_data: bool) -> None:
    """State the backup's age. On a terminal, let the operator stop before data is replaced."""
    age = clock.now() - datetime.fromisoformat(manifest.taken_at)
    click.echo(
        f"This backup is {describe_age(age)} old: it was taken at {manifest.taken_at[:19]}Z, "
        "and has nothing that was entered later."
    )
    if replaces_data and sys.stdin.isatty():
        click.confirm("Replace the present data with it?", abort=True)


def describe_age(age: timedelta) -> str:
    """Return an age as rounded text, such as "36 hours" or "3 days"."""
    for unit in ("days", "hours", "minutes"):
        count = age // timedelta(**{unit: 1})
        if count > 1:
            return f"{count} {unit}"
    return "less than two minutes"


def _save_present_data(
    settings: Config, backup: Path, manifest: Manifest, *, without_backup: bool
) -> None:
    """Back up the data that `backup` will replace, and save its removals."""
    # After a killed restore, the present data is only a part of a backup. Saving its removals
    # would overwrite the real ones, which the killed attempt saved.
    if (settings.home / UNFINISHED_RESTORE).exists():
        return
    if not without_backup:
        _back_up_present_data(settings, backup)
    saving.save(settings, datetime.fromisoformat(manifest.taken_at))


def _back_up_present_data(settings: Config, backup: Path) -> None:
    """Save the data that `backup` will replace, since it may be evidence of a breach."""
    folder = Path("/backups") if is_compose() else backup.parent
    try:
        path, _ = save(settings, folder / clock.now().strftime(REPLACED_FILE_NAME))
    except click.ClickException as error:
        raise click.ClickException(
            f"Nothing was restored, because the present data cannot be backed up. {error.message}\n"
            "To restore all the same, and lose the present data for good, add --without-backup."
        ) from error
    # The file is encrypted, and the folder's owner must be able to copy it elsewhere.
    path.chmod(0o644)
    click.echo(f"The present data is saved in {path}. Restore that file to undo this restore.")


def _restore_or_clear(settings: Config, manifest: Manifest, file: ZipFile) -> str:
    """Restore a backup and report the removals that were repeated. A failure leaves no data."""
    engine = sqlite if settings.embedded else postgres
    is_move_to_postgres = manifest.engine == "sqlite" and not settings.embedded
    load = move.load if is_move_to_postgres else engine.load
    taken_at = datetime.fromisoformat(manifest.taken_at)
    marker = settings.home / UNFINISHED_RESTORE
    marker.touch()
    try:
        for service in {*target.existing_databases(settings), *manifest.files}:
            engine.clear(settings, service)
        for service, zip_entry in manifest.files.items():
            load(settings, service, file, zip_entry)
        for service in SERVICES:
            _migrate_restored(settings, service)
        report = repeat_removals(settings, taken_at)
        last_backup.record(settings, taken_at)
        with open_database(settings, "membership") as database, database.transaction() as session:
            record_command(session, "restore_backup")
        if not settings.embedded:
            subscribers.delete_service_queues(ManagementApi(settings))
            if archive.SUBSCRIBERS in file.namelist():
                _restore_subscribers(settings, file)
    except BaseException:
        for service in target.existing_databases(settings):
            engine.clear(settings, service)
        marker.unlink()
        click.echo(
            "The databases are now empty. Restore this or another backup before you start Samtal.",
            err=True,
        )
        raise
    marker.unlink()
    (settings.home / saving.FILE).unlink(missing_ok=True)
    return report


def _migrate_restored(settings: Config, service: str) -> None:
    with open_database(settings, service) as database:
        migrate.upgrade(database.engine, service, settings.secrets.data_keys)
        with database.transaction() as session:
            mark_restored(session)


def _restore_subscribers(settings: Config, file: ZipFile) -> None:
    """Recreate the backup's broker users, if their connections still grant the same access."""
    if archive.SUBSCRIBERS not in file.namelist():
        raise click.ClickException(
            "This backup has no subscribers, because it is from embedded mode or RabbitMQ did not "
            "answer when it was taken: choose another backup."
        )
    with open_database(settings, "access") as database, database.read_only() as session:
        allowed = {
            connection.name: Grant.of_connection(
                connection.scopes.split(), connection.events.split()
            )
            for connection in session.scalars(select(Connection).filter_by(suspended_at=None))
        }
    saved = json.loads(file.read(archive.SUBSCRIBERS))
    not_restored = subscribers.restore(ManagementApi(settings), saved, allowed)
    for name in not_restored:
        click.echo(
            f"The subscriber {name} was not restored, because its connection has been revoked or "
            f"changed since the backup. If you still need it, run samtal connection revoke "
            f"{name}, and then samtal subscriber add."
        )


def _catch_up(settings: Config) -> None:
    """Run the services in a child process until they have handled each other's events."""
    advice = f"The data is restored. Start Samtal, and run samtal doctor: {start_command()}"
    try:
        catch_up(settings)
    except click.ClickException as error:
        raise click.ClickException(f"{error.message}\n{advice}") from error
    except Stopped:  # The operator interrupted the wait.
        raise click.ClickException(advice) from None
