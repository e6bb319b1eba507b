"""Records when the last backup was taken, and reports an overdue backup or off-site copy."""

from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path

import click
from sqlalchemy import select, text, update

from infra.config import Config
from infra.events.feed_table import FeedHead, FeedRow
from infra.localisation import clock
from infra.observability.remedies import is_compose, start_command
from samtal.doctor.finding import COPY, Finding
from samtal.installation.migrate import open_database

MAX_AGE = timedelta(hours=36)
"""The age at which a backup is overdue. A nightly backup may be late, but not skipped."""

COPY_RECORD = Path("/backups/last-copy")
"""The file that scripts/copy-backups writes after each success, as Compose's containers see it."""

ARCHIVED_AT = text("""
SELECT last_archived_time FROM pg_stat_archiver
WHERE last_failed_time IS NULL OR last_failed_time < last_archived_time
""")


def record(settings: Config, taken_at: datetime) -> None:
    with open_database(settings, "membership") as database, database.transaction() as session:
        session.execute(update(FeedHead).values(backed_up_at=taken_at))


def finding(settings: Config) -> Finding:
    """Fail if a backup is overdue. PostgreSQL's recent archiving of its log counts as one."""
    if settings.is_demo:
        return Finding(True, "backup", "the demo needs none", "backup", "unused")
    try:
        with open_database(settings, "membership") as database, database.read_only() as session:
            taken_at = session.scalar(select(FeedHead.backed_up_at))
            first_event_at = session.scalar(select(FeedRow.time).where(FeedRow.position == 1))
            archived_at = None if settings.embedded else session.scalar(ARCHIVED_AT)
    except click.ClickException as error:
        return Finding(False, "backup", error.message, "backup")
    limit = clock.now() - MAX_AGE
    if archived_at is not None and archived_at > limit:
        return Finding(True, "backup", "PostgreSQL archives its log", "backup", time=archived_at)
    status = f"the last is from {clock.rfc3339(taken_at)[:16]}Z" if taken_at else "none yet"
    if (taken_at or first_event_at or limit) < limit:
        remedy = start_command("watch") if is_compose() else "samtal watch FOLDER"
        text = f"{status}. For one every night, run: {remedy}"
        return Finding(False, "backup", text, "backup", time=taken_at)
    return Finding(True, "backup", status, "backup", None if taken_at else "unused", taken_at)


def copy_finding(settings: Config, path: Path = COPY_RECORD) -> Finding:
    """Warn unless the backups were copied recently. That is no failure, as Samtal still works.

    A new installation gets only a note, so that its operator has time to arrange the copying.
    """
    remedy = 'See "Copy the backups" in docs/operating/back-up.md'
    try:
        copied_at = _modified_at(path)
    except OSError:
        status = "none is recorded, so a lost disk may take all backups with it"
        is_due = _has_old_backup(path.parent)
        return Finding(True, COPY, f"{status}. {remedy}", "backup", "to do" if is_due else "note")
    status = f"the last is from {clock.rfc3339(copied_at)[:16]}Z"
    minutes = settings.backup_minutes
    if clock.now() - copied_at > (timedelta(hours=2, minutes=minutes) if minutes else MAX_AGE):
        return Finding(True, COPY, f"{status}, which is too old. {remedy}", "backup", "to do")
    return Finding(True, COPY, status, "backup")


def _has_old_backup(folder: Path) -> bool:
    for backup in folder.glob("*.backup"):
        # The watcher may be deleting an expired backup.
        with suppress(FileNotFoundError):
            if clock.now() - _modified_at(backup) > MAX_AGE:
                return True
    return False


def _modified_at(path: Path) -> datetime:
    return datetime.fromtimestamp(path.stat().st_mtime, UTC)
