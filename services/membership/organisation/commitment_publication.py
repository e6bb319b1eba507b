"""Publishes an event when a unit automatically fulfils a commitment, or no longer does.

A change that may affect a unit's commitments, such as a held activity or an ended role, queues the
unit and a year as a `FactChange`. The job `publish_commitments` works out what the queued units
now fulfil, compares that with `PublishedCommitment`, and publishes the differences.

One-time commitments are queued and stored under ONE_TIME_YEAR. That is 9999, so the state at the
end of that year is simply the latest state.
"""

from collections.abc import Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import String, delete, extract, select, tuple_
from sqlalchemy.orm import Bundle, Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, upsert_all
from infra.database.job_records import take_batch
from infra.domain.organisation.commitments import (
    CATALOGUE,
)
from infra.events import outbox
from services.membership.commitment_queue import ONE_TIME_YEAR, FactChange, queue_commitment_checks
from services.membership.organisation.activity_counts import FactCount
from services.membership.organisation.automatic_commitments import (
    find_automatic_fulfilments,
    find_last_role_end,
)
from services.membership.organisation.commitments import (
    Commitment,
    CommitmentFulfilled,
    CommitmentReopened,
)
from services.membership.roles.models import HeldRole

CHECKS_PER_BATCH = 100


class PublishedCommitment(Base):
    """Remembers that a unit's automatic fulfilment of a duty has been published as an event."""

    __tablename__ = "published_commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    fulfilled_on: Mapped[date]


def recheck_commitments(session: Session) -> None:
    """Queue a recheck of all units' commitments, after their definitions changed."""
    facts = select(FactCount.unit, extract("year", FactCount.day)).distinct()
    yearly_checks = {(unit, int(year)) for unit, year in session.execute(facts)}
    units = set(session.scalars(select(HeldRole.unit).distinct()))
    units.update(unit for unit, _ in yearly_checks)
    one_time_checks = {(unit, ONE_TIME_YEAR) for unit in units}
    queue_commitment_checks(session, yearly_checks | one_time_checks)


class StoredCommitment(NamedTuple):
    key: str
    is_yearly: bool


def stored_commitments(session: Session) -> set[StoredCommitment]:
    """Return the commitments that any unit has fulfilled, as they were stored at the time."""
    recorded = select(Commitment.key, Commitment.year != ONE_TIME_YEAR)
    published = select(PublishedCommitment.key, PublishedCommitment.year != ONE_TIME_YEAR)
    rows = session.execute(recorded.union(published))
    return {StoredCommitment(key, bool(is_yearly)) for key, is_yearly in rows}


def has_changes(session: Session) -> bool:
    return session.scalar(select(FactChange.unit).limit(1)) is not None


def publish_commitments(session: Session) -> bool:
    """Recheck a batch of queued units, and publish the changes. Returns False if none is ready."""
    advisory_lock(session, AdvisoryLock.COMMITMENT_PUBLICATION)
    columns = (FactChange.unit, FactChange.year)
    queued = select(Bundle[Any]("change", *columns)).order_by(*columns).limit(CHECKS_PER_BATCH)
    # A transaction that queues a unit keeps the queue's row locked until it commits. Leave such
    # rows for the next run, because waiting could deadlock. For every row that we get, the change
    # that queued it is therefore committed and visible.
    batch = take_batch(session, queued.with_for_update(skip_locked=True), id_column=FactChange.unit)
    if not batch:
        return False
    session.execute(delete(FactChange).where(tuple_(*columns).in_([tuple(row) for row in batch])))
    for year in sorted({row.year for row in batch}):
        _publish_year(session, [row.unit for row in batch if row.year == year], year)
    return True


def _publish_year(session: Session, units: Sequence[str], year: int) -> None:
    query = select(PublishedCommitment).where(
        PublishedCommitment.unit.in_(units), PublishedCommitment.year == year
    )
    published = {(row.unit, row.key): row for row in session.scalars(query)}
    current = _current_days(session, units, year)
    # The changes are written together, because event handlers wait for this transaction's locks.
    events: list[CommitmentReopened | CommitmentFulfilled] = []
    fulfilled = []
    for unit, key in sorted(published.keys() | current.keys()):
        before = published.get((unit, key))
        day = current.get((unit, key))
        if before is not None and before.fulfilled_on == day:
            continue
        # A changed day is published as a reopening, followed by a new fulfilment.
        if before is not None:
            reopened_on = _reopened_on(session, before, new_day=day)
            events.append(CommitmentReopened(unit=unit, key=key, reopened_on=reopened_on))
        if day is None:
            session.delete(before)
        else:
            events.append(CommitmentFulfilled(unit=unit, key=key, fulfilled_on=day))
            fulfilled.append({"unit": unit, "year": year, "key": key, "fulfilled_on": day})
    upsert_all(session, PublishedCommitment, fulfilled, overwrite=["fulfilled_on"])
    outbox.append(session, *events)


def _current_days(session: Session, units: Sequence[str], year: int) -> dict[tuple[str, str], date]:
    """Return {(unit, key): day of fulfilment} for the commitments that are stored under `year`."""
    if year == ONE_TIME_YEAR:
        keys = {key for key, kind in CATALOGUE.items() if not kind.yearly}
    else:
        keys = {key for key, kind in CATALOGUE.items() if kind.yearly}
    fulfilments = find_automatic_fulfilments(session, units, year)
    return {(unit, key): day for unit, key, day in fulfilments if key in keys}


def _reopened_on(session: Session, before: PublishedCommitment, new_day: date | None) -> date:
    """Return the day on which the fulfilment in `before` stopped counting.

    For example, a fulfilment on 1 March has been published. If it came from a role that ended on
    1 June, it held until 1 June. If it came from an activity that was undone, or if it moves to
    1 February, it is reopened on 1 March, which cancels it completely.
    """
    if new_day is not None and new_day < before.fulfilled_on:
        return before.fulfilled_on
    role_ended_on = find_last_role_end(session, before.unit, before.key)
    if role_ended_on is None:
        return before.fulfilled_on
    return max(before.fulfilled_on, role_ended_on)
