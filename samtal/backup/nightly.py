"""Takes one backup each night, and deletes the old backups."""

import shutil
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta
from pathlib import Path

import click
import structlog

from infra import clock
from infra.config import Config
from infra.domain.retention import RETENTION
from samtal.backup.take import FILE_NAME, take

log = structlog.get_logger(__name__)

BACKUP_TIME = time(3)

MIN_BACKUPS = 3
"""The number of backups that are kept whatever their age.

After a long stop or a lost disk, old backups may be the only ones.
"""

RESERVE_MB = 100


def back_up_if_due(settings: Config, folder: Path) -> None:
    """Delete expired backups, and take a new backup if none has been taken since last night."""
    try:
        backups = _list_backups(folder)
        for taken_at, path in backups[:-MIN_BACKUPS]:
            if taken_at < clock.now() - RETENTION.backups:
                path.unlink()
        if backups and backups[-1][0] >= last_night():
            return
        _check_room(folder, backups[-1][1].stat().st_size if backups else 0)
        path, manifest = take(settings, folder)
        # The file is encrypted, and the folder's owner must be able to copy it elsewhere.
        path.chmod(0o644)
    except OSError as error:
        raise click.ClickException(
            f"The backup folder {folder} cannot be used ({error.strerror}): create it, and let "
            "the watcher's user write to it."
        ) from error
    log.info("backup_taken", file=path.name)
    if manifest.why_no_subscribers:
        log.warning("subscribers_not_saved", file=path.name, reason=manifest.why_no_subscribers)


def _list_backups(folder: Path) -> list[tuple[datetime, Path]]:
    """Return the time and path of each backup in the folder, oldest first."""
    backups = []
    for path in folder.iterdir():
        with suppress(ValueError):
            backups.append((datetime.strptime(path.name, FILE_NAME).replace(tzinfo=UTC), path))
    # Ignore files dated in the future, which would otherwise count as tonight's backup.
    return sorted(backup for backup in backups if backup[0] <= clock.now())


def last_night() -> datetime:
    """Return the most recent BACKUP_TIME, which is today's or yesterday's."""
    today = datetime.combine(clock.today(), BACKUP_TIME, clock.TIME_ZONE)
    return today if today <= clock.now() else today - timedelta(days=1)


def _check_room(folder: Path, last_bytes: int) -> None:
    """Raise ClickException if a backup could fill the disk, which the database may also use."""
    free_mb, needed_mb = shutil.disk_usage(folder).free // 10**6, last_bytes * 2 // 10**6
    if free_mb < needed_mb + RESERVE_MB:
        raise click.ClickException(
            f"The disk of the backup folder has {free_mb} MB free, and a backup needs "
            f"{needed_mb + RESERVE_MB} MB: free some space, or move the folder to a larger disk."
        )
