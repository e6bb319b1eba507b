"""The snapshot model: an immutable copy of many units' goals on one day."""

from datetime import date, datetime

from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class Snapshot(Base):
    __tablename__ = "snapshot"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    name: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int]
    as_of: Mapped[date | None]
    taken_by: Mapped[str] = mapped_column(String(200))
    taken_at: Mapped[datetime] = mapped_column(Instant)
    checksum: Mapped[str] = mapped_column(String(64))
    content: Mapped[str] = mapped_column(Text)
