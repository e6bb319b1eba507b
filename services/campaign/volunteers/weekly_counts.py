"""Counts volunteers by unit and ISO week."""

from collections import defaultdict
from datetime import date, datetime, timedelta

from sqlalchemy import String, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, upsert_all
from infra.events import outbox
from infra.organisation.tree import Tree
from services.campaign.conversations.models import Conversation, LateReport, monday_of
from services.campaign.volunteers.events import VolunteersCounted

COUNTED_KINDS = ("party", "district", "branch")
WEEK = timedelta(days=7)
MAX_WEEKS = 52
"""The maximum number of weeks to count in one run of the job."""

COUNT_DELAY = timedelta(hours=1)
"""The delay before a finished week is counted, so that in-flight requests can commit."""


class VolunteerCount(Base):
    """A unit's published volunteer count for one week. `week` is the week's Monday."""

    __tablename__ = "volunteer_count"

    week: Mapped[date] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    volunteers: Mapped[int]
    version: Mapped[int]


class VolunteerWeek(Base):
    """A single-row table that stores the next week whose volunteers must be counted.

    The counting job locks the row, so that only one process counts at a time.
    """

    __tablename__ = "volunteer_week"

    id: Mapped[int] = mapped_column(primary_key=True)
    next: Mapped[date | None]


def weeks_to_count(session: Session, now: datetime) -> list[date]:
    """Return the Mondays of past weeks that are not yet counted or have late reports."""
    this_week = monday_of(clock.day_of(now - COUNT_DELAY))
    late_weeks = select(LateReport.week).where(LateReport.week < this_week).distinct()
    weeks = set(session.scalars(late_weeks))
    week = _first_week(session)
    while week is not None and week < this_week:
        weeks.add(week)
        week += WEEK
    return sorted(weeks)[:MAX_WEEKS]


def _first_week(session: Session) -> date | None:
    week: date | None = session.scalar(select(VolunteerWeek.next))
    if week is not None:
        return week
    first_day = session.scalar(select(func.min(Conversation.held_on)))
    return None if first_day is None else monday_of(first_day)


def count_week(session: Session, tree: Tree, week: date) -> int:
    """Count a week's volunteers, publish the changed counts and return how many changed."""
    next_week = session.scalars(select(VolunteerWeek).with_for_update()).one()
    # Delete the `LateReport` rows before counting, so that a report arriving meanwhile triggers
    # another recount.
    late_reports = session.scalars(
        delete(LateReport).where(LateReport.week == week).returning(LateReport.id)
    ).all()
    if next_week.next is not None and week < next_week.next and not late_reports:
        # Another replica has already counted this week.
        return 0
    next_week.next = max(week + WEEK, next_week.next or date.min)
    events = _changed_counts(session, week, _count_volunteers(session, tree, week))
    rows = [
        {"week": week, "unit": event.unit, "volunteers": event.volunteers, "version": event.version}
        for event in events
    ]
    upsert_all(session, VolunteerCount, rows, "volunteers", "version")
    outbox.append(session, *events)
    return len(events)


def _count_volunteers(session: Session, tree: Tree, week: date) -> dict[str, int]:
    query = select(Conversation.unit, Conversation.logged_by).where(
        Conversation.held_on.between(week, week + timedelta(days=6)),
        Conversation.logged_by.is_not(None),
        Conversation.voided_at.is_(None),
    )
    volunteers: defaultdict[str, set[str | None]] = defaultdict(set)
    for unit, volunteer in session.execute(query.distinct()):
        for ancestor in tree.path(unit):
            volunteers[ancestor].add(volunteer)
    counts = {}
    for unit, of_unit in volunteers.items():
        node = tree.get(unit)
        if node is not None and node.kind in COUNTED_KINDS:
            counts[unit] = len(of_unit)
    return counts


def _changed_counts(
    session: Session, week: date, counts: dict[str, int]
) -> list[VolunteersCounted]:
    query = select(VolunteerCount).where(VolunteerCount.week == week)
    published = {row.unit: (row.volunteers, row.version) for row in session.scalars(query)}
    year, number, _ = week.isocalendar()
    events = []
    for unit in sorted(published.keys() | counts.keys()):
        volunteers, version = published.get(unit, (0, 0))
        count = counts.get(unit, 0)
        if count != volunteers:
            events.append(
                VolunteersCounted(
                    unit=unit, week=f"{year}-W{number:02}", volunteers=count, version=version + 1
                )
            )
    return events
