from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class FactCount(Base):
    """The number of events of one kind, such as conversations, in a unit on a day.

    The count can be temporarily negative, because a cancellation can arrive before the event that
    it cancels.
    """

    __tablename__ = "fact_count"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    fact: Mapped[str] = mapped_column(String(64), primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int]


class FactChange(Base):
    """A queue entry for a unit and year whose commitments need to be checked again."""

    __tablename__ = "fact_change"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
