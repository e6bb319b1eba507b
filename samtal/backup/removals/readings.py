"""Carries the access log over a restore, so that nobody's readings are hidden by it."""

from collections.abc import Iterable, Iterator
from datetime import UTC, date, datetime, timedelta
from typing import Any, TypedDict
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database import insert_all
from infra.localisation import clock
from services.membership.member_details.access_log import Access, AccessLogGap
from services.membership.privacy.affected_people import find_gaps

ENTRIES_PER_BATCH = 5000
MARGIN = timedelta(hours=1)
"""An entry is dated before its commit, so a backup can lack one that is a little older than it."""

BEGINNING = datetime.min.replace(tzinfo=UTC)

# The restored log gives each entry a new id, because it may have used the old one.
COLUMNS = [column for column in Access.__table__.columns if column.name != "id"]

Gaps = list[tuple[str, str]]
"""The start and the end of each period whose entries were not saved."""


class Batch(TypedDict):
    entries: list[dict[str, Any]]


def read(session: Session, taken_at: datetime) -> Iterator[Batch]:
    """Yield the entries that a backup from `taken_at` may lack, oldest first."""
    query = select(*COLUMNS).where(Access.at >= taken_at - MARGIN).order_by(Access.at, Access.id)
    result = session.execute(query, execution_options={"yield_per": ENTRIES_PER_BATCH})
    for rows in result.partitions():
        yield Batch(
            entries=[
                {column.name: value for column, value in zip(COLUMNS, row, strict=True)}
                for row in rows
            ]
        )


def read_gaps(session: Session, taken_at: datetime) -> Gaps:
    """Return what earlier restores have removed, and the time that `read` leaves out.

    The latter matters if this restore fails, and the operator then chooses an older backup.
    """
    gaps = [*find_gaps(session, date.min, date.max), (None, taken_at)]
    return [((start or BEGINNING).isoformat(), end.isoformat()) for start, end in gaps]


def copy(session: Session, batches: Iterable[Batch]) -> int:
    """Add the entries that the restored log lacks, and return their number."""
    last_id = session.scalar(select(func.max(Access.id))) or 0
    count = 0
    for batch in batches:
        entries = [_parse(entry) for entry in batch["entries"]]
        period_condition = Access.at.between(entries[0]["at"], entries[-1]["at"])
        query = select(*COLUMNS).where(period_condition, Access.id <= last_id)
        stored = {tuple(row) for row in session.execute(query)}
        missing = [entry for entry in entries if _as_row(entry) not in stored]
        insert_all(session, Access, missing)
        count += len(missing)
    return count


def _parse(entry: dict[str, Any]) -> dict[str, Any]:
    return entry | {
        "member_id": UUID(entry["member_id"]),
        "at": datetime.fromisoformat(entry["at"]),
        "counted_on": entry["counted_on"] and date.fromisoformat(entry["counted_on"]),
    }


def _as_row(entry: dict[str, Any]) -> tuple[object, ...]:
    return tuple(entry.get(column.name) for column in COLUMNS)


def record_gaps(session: Session, taken_at: datetime, gaps: Gaps | None) -> None:
    """Record which periods since the backup the log lacks. Without `gaps`, it lacks all of them."""
    now = clock.now()
    # An empty period tells `find_gaps` that this restore is accounted for.
    session.add(AccessLogGap(starts_at=taken_at if gaps is None else now, ends_at=now))
    for start, end in gaps or ():
        ends_at = datetime.fromisoformat(end)
        if ends_at > taken_at and session.get(AccessLogGap, ends_at) is None:
            starts_at = max(datetime.fromisoformat(start), taken_at)
            session.add(AccessLogGap(starts_at=starts_at, ends_at=ends_at))
