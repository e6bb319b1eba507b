"""Stores the last published status of each goal."""

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class GoalStatus(Base):
    """A goal's last published status. Each change increments `version`."""

    __tablename__ = "goal_status"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    status: Mapped[str] = mapped_column(String(20))
    version: Mapped[int]
