"""The counter tables, by day and by year."""

from datetime import date
from typing import NamedTuple

from sqlalchemy import BigInteger, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

STOCKS = frozenset(
    {
        "members",
        "welcome_officers",
        "programme_officers",
        "union_leaders",
        "commitments.party",
        "commitments.district",
        "commitments.branch",
        "leader_education.due",
        "leader_education.on_time",
        "mentorships",
    }
)
"""Measures whose value on a day is the sum of all days up to it. The others are flows."""

FIRST_TASK = "first_task."
"""The prefix of hundreds of measures, one for each number of days from joining to a first task."""


class DayCounter(Base):
    """A measure on one day: of the unit itself (`own`) and of its whole subtree (`value`)."""

    __tablename__ = "day_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(60), primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)
    own: Mapped[int] = mapped_column(BigInteger)


class YearCounter(Base):
    """A measure over one calendar year, of a unit's whole subtree."""

    __tablename__ = "year_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(60), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)


class Increment(NamedTuple):
    """`amount` of a measure, at one unit on one day; may be negative."""

    unit: str
    measure: str
    day: date
    amount: int


class UnitVersion(Base):
    """The parent of a unit from a day on, by the version of the unit."""

    __tablename__ = "placement"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]
