from datetime import date, datetime

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class SegmentCount(Base):
    """The number of members in one segment of a unit and its sub-units.

    `run` identifies the job run that produced the count. For an interest or competence segment,
    `word` is the name of that interest or competence. For other segments, `word` is empty.
    """

    __tablename__ = "segment_count"

    run: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    segment: Mapped[str] = mapped_column(String(40), primary_key=True)
    word: Mapped[str] = mapped_column(String(50), primary_key=True)
    count: Mapped[int]


class SegmentRun(Base):
    """A single-row table with the state of the segment count job.

    Job runs have sequence numbers. `run` identifies the most recently started run. `shown`
    identifies the finished run whose counts the API returns.
    """

    __tablename__ = "counting"

    id: Mapped[int] = mapped_column(primary_key=True)
    run: Mapped[int]
    begun_at: Mapped[datetime | None] = mapped_column(Instant)
    shown: Mapped[int]
    counted_on: Mapped[date | None]
