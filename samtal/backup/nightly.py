"""Takes the nightly and interim backups, and deletes the old backups and saved logs.

The watcher calls `back_up_if_due` every few seconds. A backup is due each night at
BACKUP_TIME, and is kept for the retention period. With SAMTAL_BACKUP_MINUTES, interim backups are
taken in between. They have the same content, but each is deleted as soon as a newer backup exists.

The reason is the secrecy of ballots. If only one member voted between two backups, anybody who has
both backups and the key can compare them, and see how that member voted.
"""

import os
import shutil
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta
from pathlib import Path
from typing import NamedTuple

import click
import structlog

from infra.config import Config
from infra.database import clock_leaps
from infra.localisation import clock
from infra.programme.retention import RETENTION
from samtal.backup.take import FILE_NAME, REPLACED_FILE_NAME, take
from samtal.installation.migrate import open_database

log = structlog.get_logger(__name__)

BACKUP_TIME = time(3)

MIN_BACKUPS = 3
"""The number of backups that are kept whatever their age.

After a long stop or a lost disk, old backups may be the only ones.
"""

RESERVE_MB = 100
MIN_GAP = timedelta(hours=1)
"""The shortest time from a backup that the operator took to a nightly one."""

INTERIM_FILE_NAME = "samtal-%Y%m%dT%H%M%SZ-interim.backup"
LOGS_FILE_NAME = "logs-%Y%m%dT%H%M%SZ.gz"
"""The name under which the operator's scripts save the containers' logs."""
MAX_SAVED_LOGS_BYTES = 10**9


class DatedFile(NamedTuple):
    taken_at: datetime
    path: Path


def back_up_if_due(settings: Config, folder: Path) -> None:
    """Delete expired backups, and take a nightly or an interim backup if one is due."""
    try:
        backups = _list_files(folder, FILE_NAME)
        _delete_expired(settings, folder, backups)
        _delete_excess_logs(folder)
        if _has_tonights_backup(backups):
            _delete_superseded(folder)
            if not _is_interim_due(settings, folder):
                return
            name_format = INTERIM_FILE_NAME
        else:
            name_format = FILE_NAME
        last_bytes = backups[-1].path.stat().st_size if backups else 0
        _check_room(folder, last_bytes)
        path, manifest = take(settings, folder / clock.now().strftime(name_format))
        # The file is encrypted, and the folder's owner must be able to copy it elsewhere.
        path.chmod(0o644)
        _delete_superseded(folder)
    except OSError as error:
        raise click.ClickException(
            f"The backup folder {folder} cannot be used ({error.strerror}): create it, and let "
            "the watcher's user write to it."
        ) from error
    log.info("backup_taken", file=path.name)
    if manifest.why_no_subscribers:
        log.warning("subscribers_not_saved", file=path.name, reason=manifest.why_no_subscribers)


def _delete_expired(settings: Config, folder: Path, backups: list[DatedFile]) -> None:
    """Delete old backups, old saved logs, and old copies of data that a restore replaced."""
    other_files = _list_files(folder, REPLACED_FILE_NAME) + _list_files(folder, LOGS_FILE_NAME)
    cutoff = clock.now() - RETENTION.backups
    expired = [file.path for file in backups[:-MIN_BACKUPS] + other_files if file.taken_at < cutoff]
    misdated = _list_misdated(folder)
    if not (expired or misdated) or _is_clock_doubted(settings):
        return
    for path in expired:
        path.unlink()
    for path in misdated:
        _expire_misdated(path)


def _delete_excess_logs(folder: Path) -> None:
    """Keep the newest saved logs that fit in MAX_SAVED_LOGS_BYTES."""
    total_bytes = 0
    for file in reversed(_list_files(folder, LOGS_FILE_NAME)):
        total_bytes += file.path.stat().st_size
        if total_bytes > MAX_SAVED_LOGS_BYTES:
            file.path.unlink()


def _is_clock_doubted(settings: Config) -> bool:
    with open_database(settings, "membership") as database, database.read_only() as session:
        return clock_leaps.read(session).is_doubted(clock.now())


def _list_misdated(folder: Path) -> list[Path]:
    """Return the files that a wrong clock has named after a day far ahead."""
    limit = clock.now() + clock.MAX_AHEAD
    return [
        file.path
        for name_format in (FILE_NAME, INTERIM_FILE_NAME, REPLACED_FILE_NAME, LOGS_FILE_NAME)
        for file in _list_all_files(folder, name_format)
        if file.taken_at > limit
    ]


def _expire_misdated(path: Path) -> None:
    """Count the file's age from when it was first found, which its modification time records."""
    now = clock.now()
    modified_at = datetime.fromtimestamp(path.stat().st_mtime, UTC)
    if modified_at < now - RETENTION.backups:
        path.unlink()
    elif modified_at > now + clock.MAX_AHEAD:
        # Another user's file keeps its time. That must not stop the nightly backup.
        with suppress(PermissionError):
            os.utime(path, (now.timestamp(), now.timestamp()))


def _has_tonights_backup(backups: list[DatedFile]) -> bool:
    # A manual backup at 02:30 counts, since two close backups can reveal a ballot.
    return bool(backups) and backups[-1].taken_at > last_night() - MIN_GAP


def _is_interim_due(settings: Config, folder: Path) -> bool:
    if settings.backup_minutes is None:
        return False
    newest = max(_list_files(folder, FILE_NAME) + _list_files(folder, INTERIM_FILE_NAME))
    return clock.now() >= newest.taken_at + timedelta(minutes=settings.backup_minutes)


def _delete_superseded(folder: Path) -> None:
    """Delete each interim backup, unless it is the newest backup of any kind."""
    interim = _list_files(folder, INTERIM_FILE_NAME)
    newest = max(interim + _list_files(folder, FILE_NAME))
    for backup in interim:
        if backup.taken_at < newest.taken_at:
            backup.path.unlink()


def _list_files(folder: Path, name_format: str) -> list[DatedFile]:
    """Return the time and path of each file whose name has this format, oldest first."""
    # Ignore files dated in the future, which would otherwise count as tonight's backup.
    return [file for file in _list_all_files(folder, name_format) if file.taken_at <= clock.now()]


def _list_all_files(folder: Path, name_format: str) -> list[DatedFile]:
    files = []
    for path in folder.iterdir():
        with suppress(ValueError):
            taken_at = datetime.strptime(path.name, name_format).replace(tzinfo=UTC)
            files.append(DatedFile(taken_at, path))
    return sorted(files)


def last_night() -> datetime:
    """Return the most recent BACKUP_TIME, which is today's or yesterday's."""
    today = datetime.combine(clock.today(), BACKUP_TIME, clock.TIME_ZONE)
    return today if today <= clock.now() else today - timedelta(days=1)


def _check_room(folder: Path, last_bytes: int) -> None:
    """Raise ClickException if a backup could fill the disk, which the database may also use."""
    free_mb = shutil.disk_usage(folder).free // 10**6
    needed_mb = last_bytes * 2 // 10**6
    if free_mb < needed_mb + RESERVE_MB:
        raise click.ClickException(
            f"The disk of the backup folder has {free_mb} MB free, and a backup needs "
            f"{needed_mb + RESERVE_MB} MB: free some space, or move the folder to a larger disk."
        )
