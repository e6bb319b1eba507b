"""Stores totals that other services count and publish, such as a unit's volunteers in a year."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import String, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.events.event import Event
from infra.programme.current import PROGRAMME
from services.metrics.counting.schemas import SegmentData, YearData
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed

SEGMENTS = {name: name for name in ("young_recruited", "age_unknown_recruited")}
"""Maps the name of a statistic to the group of members that it counts, such as young recruits."""

UNION_SEGMENTS = {
    "union_active_recruited": "union_active_recruited",
    "union_officials_recruited": "union_official_recruited",
    "union_unknown_recruited": "union_unknown_recruited",
}

YEARLY_TOTALS = ("volunteers", "workplaces_reached")


class ReportedSegment(Base):
    """A count for the party or a district. For privacy, it lags until enough members change."""

    __tablename__ = "reported_segment"

    day: Mapped[date] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    segment: Mapped[str] = mapped_column(String(40), primary_key=True)
    count: Mapped[int]


class ReportedYear(Base):
    """A unit's yearly totals of volunteers and workplaces, from a campaign event on `day`."""

    __tablename__ = "reported_year"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    day: Mapped[date]
    volunteers: Mapped[int]
    workplaces_reached: Mapped[int]


def store_segments(session: Session, events: Sequence[Event[SegmentData]]) -> None:
    segments = [
        ReportedSegment(
            day=event.data.on,
            unit=event.data.unit,
            segment=event.data.segment,
            count=event.data.count,
        )
        for event in events
    ]
    insert_ignore(session, ReportedSegment, segments, returning="unit")
    note_changed(session, ALL_UNITS)


def store_years(session: Session, events: Sequence[Event[YearData]]) -> None:
    years = [
        ReportedYear(
            unit=event.data.unit,
            year=event.data.year,
            version=event.data.version,
            day=event.day,
            volunteers=event.data.volunteers,
            workplaces_reached=event.data.workplaces,
        )
        for event in events
    ]
    insert_ignore(session, ReportedYear, years, returning="unit")
    note_changed(session, *(reported_year.unit for reported_year in years))


def segment_totals(session: Session, unit: str, year: int, day: date) -> dict[str, int | None]:
    """Return the number of members recruited in the year per group, such as young members.

    They are the latest counts published by `day`. A count withheld for privacy is None.
    """
    period_condition = ReportedSegment.day.between(date(year, 1, 1), min(day, date(year, 12, 31)))
    last_report = select(func.max(ReportedSegment.day)).where(period_condition).scalar_subquery()
    query = select(ReportedSegment).where(
        ReportedSegment.unit == unit, ReportedSegment.day == last_report
    )
    counts = {row.segment: row.count for row in session.scalars(query)}
    segments = SEGMENTS | UNION_SEGMENTS if PROGRAMME.features.trade_unions else SEGMENTS
    return {name: counts.get(segment) for name, segment in segments.items()}


def year_totals(session: Session, unit: str, year: int, day: date) -> dict[str, int | None]:
    """Return the unit's numbers of volunteers and of workplaces reached in the year.

    They are the latest that the campaign service had published by `day`, or None if it had not
    published any.
    """
    reports = select(ReportedYear).where(
        ReportedYear.unit == unit, ReportedYear.year == year, ReportedYear.day <= day
    )
    report = session.scalar(reports.order_by(ReportedYear.version.desc()).limit(1))
    return {name: getattr(report, name, None) for name in YEARLY_TOTALS}
