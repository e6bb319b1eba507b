"""Lets one replica a day count the young members and union members, and publishes its result.

Counting takes many transactions, so no lock can be held throughout. Instead `begin_run` records
that a run is in progress and gives it a number, and `finish_run` accepts only the latest number.
"""

from datetime import date, datetime, timedelta

from sqlalchemy import delete, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, insert_all
from infra.events import outbox
from services.membership.member_details.member import Member
from services.membership.register.segments.published_numbers import (
    HOLDERS,
    NumbersByCell,
    Publication,
    PublishedNumbers,
    SegmentCounted,
)

RUN_ID = 1
"""The id of the single SegmentRun row."""


RUN_TIMEOUT = timedelta(minutes=15)
"""After this long, a counting job is assumed dead, and another replica may start a new one."""


class SegmentRun(Base):
    """A single-row table with the state of the daily job that counts young and union members.

    Job runs have sequence numbers. `run` identifies the most recently started run.
    """

    __tablename__ = "segment_run"

    id: Mapped[int] = mapped_column(primary_key=True)
    run: Mapped[int]
    begun_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    counted_on: Mapped[date | None]


def begin_run(session: Session, today: date, now: datetime) -> int | None:
    """Start today's run of the counting job, and return the run's sequence number.

    Returns None if today's run is finished or in progress, or if there are no members.
    """
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.counted_on is not None and state.counted_on >= today:
        return None
    if state.begun_at is not None and now - state.begun_at < RUN_TIMEOUT:
        return None
    if not session.scalar(select(exists().where(Member.status == "member"))):
        return None
    state.run = state.run + 1
    state.begun_at = now
    return state.run


def members_to_count(session: Session, today: date) -> int | None:
    """Return the number of members to count, or None if there is nothing to do.

    There is nothing to do if there are no members, or if today's count is running or finished.
    """
    state = session.get_one(SegmentRun, RUN_ID)
    if state.begun_at is not None or state.counted_on == today:
        return None
    return session.scalar(select(func.count()).where(Member.status == "member")) or None


def finish_run(session: Session, run: int, today: date, numbers: NumbersByCell) -> bool:
    """Store a counting run's numbers of young and union members, and publish them as events.

    Returns False, and stores nothing, if another run has started since this one.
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
        numbers = {
            cell: by_district for cell, by_district in numbers.items() if cell.population != HOLDERS
        }
    publication.update(numbers)
    session.execute(delete(PublishedNumbers))
    insert_all(session, PublishedNumbers, publication.rows())
    state.counted_on = today
    state.begun_at = None
    events = [
        SegmentCounted(unit=unit, on=today, segment=statistic, count=count)
        for unit, statistic, count in publication.counts()
    ]
    outbox.append(session, *events)
    return True


def abandon_run(session: Session, run: int) -> None:
    """Give up a run of the daily member count, so that another replica can start one at once."""
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.run == run:
        state.begun_at = None
