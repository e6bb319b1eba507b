"""Study plans: how often units plan to hold each course in a term."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import ForeignKey, String, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, upsert_all
from infra.database.queries import get_row, is_within
from infra.domain.programme.current import PROGRAMME
from infra.domain.tree import Tree
from infra.errors import Conflict, invalid
from infra.validation.fields import Count, UnitCode, Word
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.training.courses.models import COURSE_KINDS, Course, CourseSession

LEVELS = ("party", "district", "branch", "association", "club")
"""The kinds of units that hold courses, from highest to lowest."""

FIRST_YEAR, LAST_YEAR = 2019, 2098


class PlannedCourse(Base):
    """How many times a course should be held in one term (a planning period of several years).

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


MAX_SESSIONS = 1000


@dataclass(frozen=True, kw_only=True)
class StudyPlanQuery(UnitQuery):
    """Selects a unit's study plan, which says how often to hold each course.

    With a `level` such as `branch`, it selects the plan for the branches below the unit instead.
    """

    level: Annotated[str | None, Word(*LEVELS)] = None


@dataclass(frozen=True, kw_only=True)
class PlannedCourseRequest:
    """How many times a course should be held.

    Set `sessions` to null to inherit the number from a parent unit, or to 0 to leave the course
    out. `level` is the kind of unit that the number applies to, and defaults to the unit's own
    kind.
    """

    sessions: Annotated[int | None, Count(0, MAX_SESSIONS)]
    level: Annotated[str | None, Word(*LEVELS)] = None


@dataclass(frozen=True, kw_only=True)
class PlannedCourseResponse(PlannedCourseRequest):
    """How often a course should be held in a multi-year term. `year` is the term's first year."""

    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR)]
    unit: UnitCode
    course_id: UUID


@dataclass(frozen=True, kw_only=True)
class StudyPlanResponse:
    """A course in a unit's study plan.

    `sessions` is the planned number of course sessions, and `said_by` is the unit that set this
    number. `held` and `to_come` count the term's past and upcoming sessions in the unit and its
    sub-units.
    """

    course_id: UUID
    kind: Annotated[str, Word(*COURSE_KINDS)]
    title: str
    sessions: Annotated[int, Count(1, MAX_SESSIONS)]
    said_by: UnitCode
    held: int
    to_come: int


TERM_YEARS = PROGRAMME.term.years

MAX_COURSES = 200
"""The maximum number of planned courses per unit and term.

The limit is needed because plans are not paginated.
"""


def term_of(year: int) -> int:
    """Return the first year of the party's multi-year planning term that includes `year`."""
    if not FIRST_YEAR <= year <= LAST_YEAR:
        raise invalid("year", f"Use a year from {FIRST_YEAR} to {LAST_YEAR}.")
    return year - (year - PROGRAMME.term.first_year) % TERM_YEARS


def set_planned_sessions(
    session: Session,
    tree: Tree,
    year: int,
    unit: str,
    course_id: UUID,
    request: PlannedCourseRequest,
) -> PlannedCourseResponse:
    """Set how often a unit plans to hold a course in a term, and return the plan entry."""
    tree.check_active_on(unit, clock.today())
    planned = PlannedCourseResponse(
        year=term_of(year),
        unit=unit,
        course_id=course_id,
        level=_check_level(tree, unit, request.level),
        sessions=request.sessions,
    )
    if not tree.within(unit, get_row(session, Course, course_id).unit):
        problem = "The course is of another unit. Use one of this unit or of one above it."
        raise invalid("course_id", problem)
    if request.sessions is not None:
        _check_number_of_courses(session, planned)
        upsert_all(session, PlannedCourse, [vars(planned)], "sessions")
        return planned
    session.execute(
        delete(PlannedCourse).where(
            PlannedCourse.year == planned.year,
            PlannedCourse.unit == unit,
            PlannedCourse.course_id == course_id,
            PlannedCourse.level == planned.level,
        )
    )
    return planned


def plan_of_unit(
    session: Session, tree: Tree, year: int, unit: str, level: str | None = None
) -> list[StudyPlanResponse]:
    """Return the courses that a unit plans to hold in a term, sorted by kind and title.

    If a level such as "branch" is given, return the plan that applies to the unit's sub-units of
    that kind.

    For each course, the unit's own plan entry is used if there is one. Otherwise, the entry of the
    nearest ancestor unit is used.
    """
    first_year, level = term_of(year), _check_level(tree, unit, level)
    path = tree.path(unit)
    query = (
        select(PlannedCourse, Course)
        .join(Course, Course.id == PlannedCourse.course_id)
        .where(PlannedCourse.year == first_year, PlannedCourse.unit.in_(path))
        .where(PlannedCourse.level == level)
    )
    nearest: dict[UUID, tuple[PlannedCourse, Course]] = {}
    for planned, course in session.execute(query):
        decided = nearest.get(course.id)
        if decided is None or path.index(planned.unit) < path.index(decided[0].unit):
            nearest[course.id] = planned, course
    counts = _count_sessions(session, tree, unit, first_year)
    plan = []
    for planned, course in nearest.values():
        if planned.sessions > 0:
            held, to_come = counts.get(course.id, (0, 0))
            plan.append(
                from_attributes(
                    StudyPlanResponse,
                    course,
                    course_id=course.id,
                    sessions=planned.sessions,
                    said_by=planned.unit,
                    held=held,
                    to_come=to_come,
                )
            )
    return sorted(plan, key=lambda each: (each.kind, each.title))


def _check_level(tree: Tree, unit: str, level: str | None) -> str:
    """Return `level`, a kind of unit such as "branch", or by default the kind of `unit`.

    Raises Invalid if the given level is higher in the organisation than the unit.
    """
    own_level = tree.check_known(unit).kind
    if level is None:
        return own_level
    if own_level not in LEVELS or LEVELS.index(level) < LEVELS.index(own_level):
        raise invalid("level", "The level is above the unit. Use its own or a lower one.")
    return level


def _check_number_of_courses(session: Session, planned: PlannedCourseResponse) -> None:
    others = select(func.count()).where(
        PlannedCourse.year == planned.year,
        PlannedCourse.unit == planned.unit,
        PlannedCourse.course_id != planned.course_id,
    )
    if (session.scalar(others) or 0) >= MAX_COURSES:
        raise Conflict(
            "study_plan_full", f"A unit can plan {MAX_COURSES} courses. Remove one first."
        )


def _count_sessions(
    session: Session, tree: Tree, unit: str, first_year: int
) -> dict[UUID, tuple[int, int]]:
    """Map each course id to (past sessions, upcoming sessions) in the term."""
    first_day, last_day = date(first_year, 1, 1), date(first_year + TERM_YEARS - 1, 12, 31)
    has_begun = CourseSession.starts_on <= clock.today()
    query = (
        select(
            CourseSession.course_id, func.count().filter(has_begun), func.count().filter(~has_begun)
        )
        .where(CourseSession.starts_on.between(first_day, last_day))
        .where(CourseSession.status == "planned", is_within(CourseSession.unit, tree, unit))
        .group_by(CourseSession.course_id)
    )
    return {course_id: (held, to_come) for course_id, held, to_come in session.execute(query)}
