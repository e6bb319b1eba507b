"""The tables of targets, of baselines, and of their history."""

from datetime import datetime

from sqlalchemy import Float, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, BigKey, UtcDateTime


class Target(Base):
    """A unit's target from a year onwards. `local` is true if the unit set it for itself.

    `value` is None if an earlier year's target was withdrawn, so that it no longer carries over.
    """

    __tablename__ = "target"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    local: Mapped[bool] = mapped_column(primary_key=True)
    value: Mapped[float | None] = mapped_column(Float(53))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(UtcDateTime)


class Baseline(Base):
    """A goal's starting value in a unit, from before work on the goal began, and its source."""

    __tablename__ = "baseline"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    value: Mapped[float] = mapped_column(Float(53))
    source: Mapped[str] = mapped_column(String(200))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(UtcDateTime)


class TargetChange(Base):
    """A recorded change to a target or baseline. `year` is None for a baseline."""

    __tablename__ = "target_change"

    number: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    goal: Mapped[str] = mapped_column(String(60))
    unit: Mapped[str] = mapped_column(String(64))
    year: Mapped[int | None]
    what: Mapped[str] = mapped_column(String(20))
    how: Mapped[str] = mapped_column(String(20))
    previous: Mapped[float | None] = mapped_column(Float(53))
    value: Mapped[float | None] = mapped_column(Float(53))
    source: Mapped[str | None] = mapped_column(String(200))
    changed_by: Mapped[str] = mapped_column(String(200))
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)


ORIGINS = ("set", "carried_over", "programme", "baseline", "units", "year_before")
"""Where a unit's target can come from. The module `effective` explains each origin."""

LOCAL_ORIGIN = "local"
"""The origin of the target by which a unit is judged if it has only the one that it set itself."""
