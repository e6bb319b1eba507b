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
        "leader_education.took_part",
        "mentorships",
    }
)
"""Measures that are running totals (stocks), such as the number of members.

All other measures are flows, which start from zero each year.
"""

FIRST_TASK = "first_task."
"""Prefix of the measures that form a histogram of days from joining to a first task."""


class DayCounter(Base):
    """A daily counter for one unit and measure.

    The `own` column counts only the unit itself. The `value` column also includes its descendants.
    """

    __tablename__ = "day_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(60), primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)
    own: Mapped[int] = mapped_column(BigInteger)


class YearCounter(Base):
    """A yearly counter that covers a unit's whole subtree."""

    __tablename__ = "year_counter"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    measure: Mapped[str] = mapped_column(String(60), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(BigInteger)


class Increment(NamedTuple):
    """A positive or negative change to one measure, for one unit on one day."""

    unit: str
    measure: str
    day: date
    amount: int


class UnitVersion(Base):
    """Records a unit's parent from the date `valid_from` onwards."""

    __tablename__ = "placement"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]
