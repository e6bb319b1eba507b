from operator import attrgetter
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import advisory_lock, insert_ignore
from infra.database.idempotent_create import create_one
from infra.errors import invalid
from infra.organisation.tree import Tree
from infra.validation.schema import provided_fields
from services.training.courses.models import Course, Requirement
from services.training.courses.queries import required_courses
from services.training.courses.schemas import CourseChange, CourseRequest
from services.training.sessions.use_cases import open_always

MAX_REQUIRED_IN_TOTAL = 500
"""The maximum number of direct and indirect prerequisites of a course."""

REQUIREMENTS_LOCK = 20191103
"""The key of the advisory lock that serialises changes to prerequisites."""


values = attrgetter("kind", "title", "unit", "description", "partners", "always_open", "link")


def create_course(session: Session, tree: Tree, request: CourseRequest) -> tuple[Course, bool]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        _check_required(session, request.id, request.required)

    def is_replay(stored: Course) -> bool:
        if stored.version > 1:
            # The course was edited and its original values are lost, so compare only the immutable
            # fields.
            return (stored.kind, stored.unit) == (request.kind, request.unit)
        required = required_courses(session, [stored.id])[stored.id]
        return values(stored) == values(course) and set(required) == set(request.required)

    course = Course(
        id=request.id,
        kind=request.kind,
        title=request.title,
        unit=request.unit,
        description=request.description,
        partners=request.partners or None,
        always_open=request.always_open,
        link=request.link,
        version=1,
    )
    course, new = create_one(session, course, check=check, is_replay=is_replay)
    if new:
        _insert_requirements(session, course.id, request.required)
        open_always(session, course)
    return course, new


def change_course(session: Session, course: Course, change: CourseChange) -> None:
    """Apply the provided fields to the course. The caller must hold the row lock."""
    changes = dict(provided_fields(change))
    if "partners" in changes:
        changes["partners"] = changes["partners"] or None
    changes = {name: value for name, value in changes.items() if getattr(course, name) != value}
    for name, value in changes.items():
        setattr(course, name, value)
    course.version += bool(changes)
    if changes.keys() & {"always_open", "link"}:
        open_always(session, course)


def require_courses(session: Session, course: Course, required: list[UUID]) -> None:
    """Replace a course's prerequisites."""
    # Without the lock, two concurrent requests could create a cycle of prerequisites.
    advisory_lock(session, REQUIREMENTS_LOCK)
    if set(required_courses(session, [course.id])[course.id]) == set(required):
        return
    _check_required(session, course.id, required)
    session.execute(delete(Requirement).where(Requirement.course_id == course.id))
    _insert_requirements(session, course.id, required)
    course.version += 1


def _check_required(session: Session, course_id: UUID, required: list[UUID]) -> None:
    known = set(session.scalars(select(Course.id).where(Course.id.in_(required))))
    # The course's own id may not be stored yet, so skip it here. The cycle check below rejects a
    # course that requires itself.
    if set(required) - known - {course_id}:
        raise invalid("required", "There is no such course.")
    total, latest = set(required), set(required)
    while latest:
        if course_id in total:
            problem = "The course would require itself, directly or through another course."
            raise invalid("required", problem)
        if len(total) > MAX_REQUIRED_IN_TOTAL:
            problem = f"Over {MAX_REQUIRED_IN_TOTAL} courses are required, with those they require."
            raise invalid("required", problem)
        indirect = required_courses(session, latest).values()
        latest = {each for group in indirect for each in group} - total
        total |= latest


def _insert_requirements(session: Session, course_id: UUID, required: list[UUID]) -> None:
    rows = [{"course_id": course_id, "required_id": required_id} for required_id in required]
    insert_ignore(session, Requirement, rows, "required_id")
