from datetime import date

from sqlalchemy import ForeignKey, String, select
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class UnitVersion(Base):
    """One step in a unit's history: which parent unit it had from the day `valid_from`."""

    __tablename__ = "unit_version"

    unit: Mapped[str] = mapped_column(ForeignKey("unit.code"), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]
    merged_into: Mapped[str | None] = mapped_column(String(64))


MERGED_UNITS = select(UnitVersion.unit, UnitVersion.merged_into).where(
    UnitVersion.merged_into.is_not(None)
)
"""Selects the code of each merged unit, and that of its successor."""
