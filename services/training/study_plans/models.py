from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

LEVELS = ("party", "district", "branch", "association", "club")
"""The kinds of units that hold courses, from highest to lowest."""

FIRST_YEAR, LAST_YEAR = 2019, 2098


class PlannedCourse(Base):
    """How many times a course should be held in one four-year term.

    `year` is the first year of the term. `unit` is the unit that set the number. `level` is the
    kind of unit that must hold the course. For example, a district can set a number for each of its
    branches.

    If `sessions` is 0, the course is left out of the plan.
    """

    __tablename__ = "planned_course"

    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    course_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)
    level: Mapped[str] = mapped_column(String(20), primary_key=True)
    sessions: Mapped[int]
