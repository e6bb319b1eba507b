"""Queues the units whose commitments (duties) may have changed state, for a job to publish."""

from collections.abc import Collection
from datetime import date

from sqlalchemy import String
from sqlalchemy.event import listens_for
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.engine import WriteSession

ONE_TIME_YEAR = date.max.year
"""The `year` of a commitment (duty) that is fulfilled only once. It is later than any real year."""

QUEUED = "queued_commitment_checks"


class FactChange(Base):
    """A queue entry: recheck which commitments (duties) a unit has fulfilled in a year."""

    __tablename__ = "fact_change"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)


def queue_commitment_checks(session: Session, changes: Collection[tuple[str, int]]) -> None:
    """Queue (unit, year) pairs for the job that rechecks which duties (commitments) are fulfilled.

    Use ONE_TIME_YEAR for one-time commitments. The pairs are stored when the transaction commits.
    """
    session.info.setdefault(QUEUED, set()).update(changes)


@listens_for(WriteSession, "before_commit")
def _store_queued(session: Session) -> None:
    # Everybody who changes a unit's roles shares its row. They lock it last, so they cannot
    # deadlock, and the lock keeps the job from taking the row before their writes are visible.
    if QUEUED in session.info and not session.in_nested_transaction():
        session.flush()
        rows = [{"unit": unit, "year": year} for unit, year in session.info[QUEUED]]
        upsert_all(session, FactChange, rows, overwrite=["year"])
