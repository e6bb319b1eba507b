"""Takes the nightly and interim backups, and deletes the old backups and saved logs."""

import shutil
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta
from pathlib import Path

import click
import structlog

from infra.config import Config
from infra.localisation import clock
from infra.programme.retention import RETENTION
from samtal.backup.take import FILE_NAME, REPLACED_FILE_NAME, take

log = structlog.get_logger(__name__)

BACKUP_TIME = time(3)

MIN_BACKUPS = 3
"""The number of backups that are kept whatever their age.

After a long stop or a lost disk, old backups may be the only ones.
"""

RESERVE_MB = 100
MIN_GAP = timedelta(hours=1)

INTERIM_FILE_NAME = "samtal-%Y%m%dT%H%M%SZ-interim.backup"
LOGS_FILE_NAME = "logs-%Y%m%dT%H%M%SZ.gz"
"""The name under which scripts/save-logs saves the containers' logs."""


def back_up_if_due(settings: Config, folder: Path) -> None:
    """Delete expired backups, and take a nightly or an interim backup if one is due."""
    try:
        backups = _list_files(folder, FILE_NAME)
        evidence = _list_files(folder, REPLACED_FILE_NAME) + _list_files(folder, LOGS_FILE_NAME)
        for taken_at, path in backups[:-MIN_BACKUPS] + evidence:
            if taken_at < clock.now() - RETENTION.backups:
                path.unlink()
        name = FILE_NAME
        minutes = settings.backup_minutes
        if backups and backups[-1][0] > last_night() - MIN_GAP:
            newest_at = _delete_superseded(folder)
            if minutes is None or clock.now() < newest_at + timedelta(minutes=minutes):
                return
            name = INTERIM_FILE_NAME
        _check_room(folder, backups[-1][1].stat().st_size if backups else 0)
        path, manifest = take(settings, folder / clock.now().strftime(name))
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


def _delete_superseded(folder: Path) -> datetime:
    """Delete all interim backups except the newest backup, and return that backup's time.

    A backup that follows a kept one within MIN_GAP counts as an interim backup. The earlier one is
    kept, because it may be from before an upgrade or a mistake.
    Two backups with only one ballot between them reveal that ballot to anybody who has the key.
    """
    interim = _list_files(folder, INTERIM_FILE_NAME)
    kept: list[tuple[datetime, Path]] = []
    for taken_at, path in _list_files(folder, FILE_NAME):
        if kept and taken_at < kept[-1][0] + MIN_GAP:
            interim.append((taken_at, path))
        else:
            kept.append((taken_at, path))
    newest_at, _ = max(interim + kept)
    for taken_at, path in interim:
        if taken_at < newest_at:
            path.unlink()
    return newest_at


def _list_files(folder: Path, name_format: str) -> list[tuple[datetime, Path]]:
    """Return the time and path of each file whose name has this format, oldest first."""
    files = []
    for path in folder.iterdir():
        with suppress(ValueError):
            files.append((datetime.strptime(path.name, name_format).replace(tzinfo=UTC), path))
    # Ignore files dated in the future, which would otherwise count as tonight's backup.
    return sorted(dated_file for dated_file in files if dated_file[0] <= clock.now())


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
