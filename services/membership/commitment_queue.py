"""Queues the units whose commitments (duties) may have changed state, for a job to publish."""

from collections.abc import Collection
from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all

ONE_TIME_YEAR = date.max.year
"""The `year` of a commitment (duty) that is fulfilled only once. It is later than any real year."""


class FactChange(Base):
    """A queue entry: recheck which commitments (duties) a unit has fulfilled in a year."""

    __tablename__ = "fact_change"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)


def queue_commitment_checks(session: Session, changes: Collection[tuple[str, int]]) -> None:
    """Queue (unit, year) pairs for the job that rechecks which duties (commitments) are fulfilled.

    Use ONE_TIME_YEAR for one-time commitments. The queue rows stay locked until the commit, so
    the job cannot process them before this transaction's writes are visible.
    """
    rows = [{"unit": unit, "year": year} for unit, year in changes]
    upsert_all(session, FactChange, rows, overwrite=["year"])
