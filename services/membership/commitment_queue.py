"""Queues the units in which a commitment may have changed, so that a job can publish the change."""

from collections.abc import Collection
from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all

EVER = date.max.year
"""The year that is queued for one-time commitments, which belong to no particular year."""


class FactChange(Base):
    """A queue entry for a unit and year whose commitments need to be checked again."""

    __tablename__ = "fact_change"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)


def note_changes(session: Session, changes: Collection[tuple[str, int]]) -> None:
    """Queue (unit, year) pairs for the job that publishes commitment changes.

    Use EVER as the year for one-time commitments.

    The queue rows stay locked until the commit. The job therefore cannot process them before this
    transaction's writes are visible.
    """
    rows = [{"unit": unit, "year": year} for unit, year in changes]
    upsert_all(session, FactChange, rows, "year")
