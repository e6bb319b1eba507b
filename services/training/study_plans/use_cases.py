from datetime import date
from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import upsert_all
from infra.database.queries import get_row, is_within
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.training.courses.models import Course
from services.training.sessions.models import CourseSession
from services.training.study_plans import schemas
from services.training.study_plans.models import FIRST_YEAR, LAST_YEAR, LEVELS, PlannedCourse

TERM_YEARS = 4

MAX_COURSES = 200
"""The maximum number of planned courses per unit and term.

The limit is needed because plans are not paginated.
"""


def term_of(year: int) -> int:
    """Return the first year of the four-year term that includes `year`.

    A term starts in the year after a general election.
    """
    if not FIRST_YEAR <= year <= LAST_YEAR:
        raise invalid("year", f"Use a year from {FIRST_YEAR} to {LAST_YEAR}.")
    return year - (year - FIRST_YEAR) % TERM_YEARS


def set_planned_sessions(
    session: Session,
    tree: Tree,
    year: int,
    unit: str,
    course_id: UUID,
    request: schemas.PlannedCourseRequest,
) -> schemas.PlannedCourseResponse:
    """Set how often a unit plans to hold a course in a term, and return the plan entry."""
    tree.check_active_on(unit, clock.today())
    planned = schemas.PlannedCourseResponse(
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
) -> list[schemas.StudyPlanResponse]:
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
                    schemas.StudyPlanResponse,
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
    """Return the given level, defaulting to the unit's own level.

    Raises Invalid if the given level is higher in the organisation than the unit.
    """
    own_level = tree.check_known(unit).kind
    if level is None:
        return own_level
    if own_level not in LEVELS or LEVELS.index(level) < LEVELS.index(own_level):
        raise invalid("level", "The level is above the unit. Use its own or a lower one.")
    return level


def _check_number_of_courses(session: Session, planned: schemas.PlannedCourseResponse) -> None:
    others = select(func.count()).where(
        PlannedCourse.year == planned.year,
        PlannedCourse.unit == planned.unit,
        PlannedCourse.course_id != planned.course_id,
    )
    if (session.scalar(others) or 0) >= MAX_COURSES:
        raise Conflict(f"A unit can plan {MAX_COURSES} courses. Remove one first.")


def _count_sessions(
    session: Session, tree: Tree, unit: str, first_year: int
) -> dict[UUID, tuple[int, int]]:
    """Map each course id to (past sessions, upcoming sessions) in the four-year term."""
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
