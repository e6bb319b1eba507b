from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class FactCount(Base):
    """The number of times a fact, such as a conversation, occurred in a unit on a day.

    Events arrive in any order, so the count is negative if a correction arrives before the
    original.
    """

    __tablename__ = "fact_count"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    fact: Mapped[str] = mapped_column(String(64), primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int]


class FactChange(Base):
    """Marks a unit and year whose facts changed after its commitments were published."""

    __tablename__ = "fact_change"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
