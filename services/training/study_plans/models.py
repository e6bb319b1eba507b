from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

LEVELS = ("party", "district", "branch", "association", "club")
"""The kinds of units that hold courses, from highest to lowest."""

FIRST_YEAR, LAST_YEAR = 2019, 2098


class PlannedCourse(Base):
    """How many times a course should be held in one four-year term.

    The number applies to each unit of kind `level` at or below `unit`. `year` is the first year of
    the term. Setting `sessions` to 0 removes the course from those units' plans.
    """

    __tablename__ = "planned_course"

    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    course_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)
    level: Mapped[str] = mapped_column(String(20), primary_key=True)
    sessions: Mapped[int]
