"""Publishes events when commitments are automatically fulfilled or reopened."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import delete, select, tuple_
from sqlalchemy.orm import Session

from infra.database import advisory_lock
from infra.events import outbox
from infra.organisation.commitments import CATALOGUE
from services.membership.commitments.events import CommitmentFulfilled, CommitmentReopened
from services.membership.commitments.fulfilment import fulfilled_by_facts, last_end
from services.membership.commitments.models import PublishedCommitment
from services.membership.facts.fact_counts import EVER
from services.membership.facts.models import FactChange

PUBLICATION_LOCK = 20191110
MAX_CHANGES = 100


def has_changes(session: Session) -> bool:
    return session.scalar(select(FactChange.unit).limit(1)) is not None


def publish_commitments(session: Session) -> bool:
    """Publish one batch of commitment changes. Returns False if there were none."""
    advisory_lock(session, PUBLICATION_LOCK)
    changed = (FactChange.unit, FactChange.year)
    oldest = session.execute(select(*changed).order_by(*changed).limit(MAX_CHANGES)).all()
    if not oldest:
        return False
    # This delete waits for transactions that change these units, so the reads below see their
    # writes.
    session.execute(delete(FactChange).where(tuple_(*changed).in_([tuple(row) for row in oldest])))
    for year in sorted({row.year for row in oldest}):
        _publish_year(session, [row.unit for row in oldest if row.year == year], year)
    return True


def _publish_year(session: Session, units: Sequence[str], year: int) -> None:
    rows = session.scalars(
        select(PublishedCommitment).where(
            PublishedCommitment.unit.in_(units), PublishedCommitment.year == year
        )
    )
    published = {(row.unit, row.key): row for row in rows}
    current = {
        (unit, key): day
        for unit, key, day in fulfilled_by_facts(session, units, year)
        if CATALOGUE[key].yearly == (year != EVER)
    }
    for unit, key in sorted(published.keys() | current.keys()):
        before, day = published.get((unit, key)), current.get((unit, key))
        if before is not None and before.fulfilled_on == day:
            continue
        if before is not None:
            reopened_on = _reopened_on(session, before, day)
            outbox.append(session, CommitmentReopened(unit=unit, key=key, reopened_on=reopened_on))
            session.delete(before)
            session.flush()
        if day is not None:
            outbox.append(session, CommitmentFulfilled(unit=unit, key=key, fulfilled_on=day))
            session.add(PublishedCommitment(unit=unit, year=year, key=key, fulfilled_on=day))


def _reopened_on(session: Session, before: PublishedCommitment, day: date | None) -> date:
    """Return the date to publish in a CommitmentReopened event.

    If the commitment was reopened because a role ended, this is the role's end date. Otherwise it
    is the previously published fulfilment date, so that the reopening cancels that fulfilment
    completely.
    """
    if day is not None and day < before.fulfilled_on:
        return before.fulfilled_on
    return max(before.fulfilled_on, last_end(session, before.unit, before.key) or date.min)
