"""Records which units have been merged, so that their targets can follow their members."""

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, insert_ignore
from infra.domain.organisation.units import UnitMergeData
from infra.events.event import Event
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed


class MergedUnit(Base):
    __tablename__ = "merged_unit"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    merged_on: Mapped[date] = mapped_column(primary_key=True)
    successor: Mapped[str] = mapped_column(String(64))
    merged_at: Mapped[datetime] = mapped_column(UtcDateTime)


def store_unit_merges(session: Session, events: Sequence[Event[UnitMergeData]]) -> None:
    merges = [
        MergedUnit(
            unit=event.data.code,
            merged_on=event.data.merged_on,
            successor=event.data.into,
            merged_at=datetime.fromisoformat(event.time),
        )
        for event in events
    ]
    insert_ignore(session, MergedUnit, merges, returning="unit")
    note_changed(session, ALL_UNITS)


def unit_merges(session: Session, until: date) -> Sequence[MergedUnit]:
    """Return the merges of units up to and including the day `until`, earliest first."""
    query = select(MergedUnit).where(MergedUnit.merged_on <= until)
    return session.scalars(query.order_by(MergedUnit.merged_at, MergedUnit.unit)).all()
