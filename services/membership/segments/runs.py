"""The daily run that counts segments."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime, timedelta

from sqlalchemy import delete, exists, func, insert, select
from sqlalchemy.orm import Session

from infra.database import insert_all
from infra.events import outbox
from infra.validation.schema import from_attributes
from services.membership.members.models import Member
from services.membership.segments.events import SegmentCounted
from services.membership.segments.models import SegmentCount, SegmentRun
from services.membership.segments.published_numbers import (
    NumbersByCell,
    Publication,
    PublishedNumbers,
)
from services.membership.segments.schemas import CountedWord, SegmentsResponse

RUN_ID = 1
"""The id of the single SegmentRun row."""

RUN_TIMEOUT = timedelta(minutes=15)
"""After this long, a run is assumed dead and another replica may start a new one."""


def begin_run(session: Session, today: date, now: datetime) -> int | None:
    """Start a run and return its number.

    Returns None if today's run is finished or in progress, or if there are no members.
    """
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.counted_on is not None and state.counted_on >= today:
        return None
    if state.begun_at is not None and now - state.begun_at < RUN_TIMEOUT:
        return None
    if not session.scalar(select(exists().where(Member.status == "member"))):
        return None
    state.run, state.begun_at = state.run + 1, now
    return state.run


def members_to_count(session: Session, today: date) -> int | None:
    """Return the number of members to count, or None if there is nothing to do.

    There is nothing to do if there are no members, or if today's count is running or finished.
    """
    state = session.get_one(SegmentRun, RUN_ID)
    if state.begun_at is not None or state.counted_on == today:
        return None
    return session.scalar(select(func.count()).where(Member.status == "member")) or None


def store_counts(session: Session, run: int, rows: Sequence[Mapping[str, object]]) -> None:
    """Store a run's counts. They stay invisible until the run finishes."""
    if rows:
        session.execute(insert(SegmentCount), [{"run": run, **row} for row in rows])


def finish_run(session: Session, run: int, today: date, numbers: NumbersByCell) -> bool:
    """Make the run's counts visible and publish their events.

    Returns False if another run has started in the meantime.
    """
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.run != run:
        return False
    publication = Publication(session.scalars(select(PublishedNumbers)))
    if state.counted_on is not None and state.counted_on.year < today.year:
        publication.begin_year()
    if state.counted_on is not None and state.counted_on >= today.replace(day=1):
        # Update the counts of elected officials only once a month. Otherwise a district could
        # appoint different members each day and learn their segments from the counts.
        numbers = {cell: each for cell, each in numbers.items() if cell.population != "holders"}
    publication.update(numbers)
    session.execute(delete(PublishedNumbers))
    insert_all(session, PublishedNumbers, publication.rows())
    state.shown, state.counted_on, state.begun_at = run, today, None
    counts = publication.counts()
    rows = [{"unit": u, "segment": s, "word": "", "count": n} for u, s, n in counts]
    store_counts(session, run, rows)
    outbox.append(
        session, *(SegmentCounted(unit=u, on=today, segment=s, count=n) for u, s, n in counts)
    )
    session.execute(delete(SegmentCount).where(SegmentCount.run < run))
    return True


def abandon_run(session: Session, run: int) -> None:
    """Release the run, so that another replica can start one immediately."""
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.run == run:
        state.begun_at = None


def segments_of_unit(session: Session, unit: str) -> SegmentsResponse:
    """Return the latest counts for a unit's subtree, omitting suppressed counts."""
    state = session.get_one(SegmentRun, RUN_ID)
    query = select(SegmentCount).where(SegmentCount.run == state.shown, SegmentCount.unit == unit)
    rows = session.scalars(query.order_by(SegmentCount.count.desc(), SegmentCount.word)).all()
    counts = {row.segment: row.count for row in rows if not row.word}

    def words(segment: str) -> list[CountedWord]:
        return [from_attributes(CountedWord, row) for row in rows if row.segment == segment]

    return SegmentsResponse(
        unit=unit,
        counted_on=state.counted_on,
        young=counts.get("young"),
        union_active=counts.get("union_active"),
        union_official=counts.get("union_official"),
        not_yet_asked=counts.get("not_yet_asked"),
        interests=words("interest"),
        competences=words("competence"),
    )
