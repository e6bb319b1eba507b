"""Reads and replaces a course's prerequisites.

A course's `required` courses are those that a member must complete before enrolling. They may have
prerequisites of their own, but no course may require itself, even through other courses.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import AdvisoryLock, advisory_lock, insert_ignore
from infra.domain.list_edits import check_merged_length, merge_list_edit
from services.training.courses.course_schemas import MAX_REQUIRED
from services.training.courses.models import Course, Requirement

MAX_REQUIRED_IN_TOTAL = 500
"""The maximum number of direct and indirect prerequisites of a course."""


def required_courses(session: Session, course_ids: Collection[UUID]) -> dict[UUID, list[UUID]]:
    """Return the ids of each course's direct prerequisites."""
    required: dict[UUID, list[UUID]] = {course_id: [] for course_id in course_ids}
    query = select(Requirement).where(Requirement.course_id.in_(course_ids))
    for requirement in session.scalars(query.order_by(Requirement.required_id)):
        required[requirement.course_id].append(requirement.required_id)
    return required


def require_courses(
    session: Session, course: Course, required: list[UUID], earlier: list[UUID] | None = None
) -> None:
    """Replace a course's prerequisites, or apply only their difference from `earlier`."""
    # Without the lock, two concurrent requests could create a cycle of prerequisites.
    advisory_lock(session, AdvisoryLock.COURSE_PREREQUISITES)
    stored = required_courses(session, [course.id])[course.id]
    required = merge_list_edit(stored, earlier, required)
    check_merged_length("required", required, stored=stored, max_length=MAX_REQUIRED)
    if set(stored) == set(required):
        return
    check_prerequisites(session, course.id, required)
    session.execute(delete(Requirement).where(Requirement.course_id == course.id))
    insert_prerequisites(session, course.id, required)
    course.version += 1


def check_prerequisites(session: Session, course_id: UUID, required: list[UUID]) -> None:
    known = set(session.scalars(select(Course.id).where(Course.id.in_(required))))
    # The course's own id may not be stored yet, so skip it here. The cycle check below rejects a
    # course that requires itself.
    if set(required) - known - {course_id}:
        raise invalid("required", "There is no such course.")
    # Follow the prerequisites' own prerequisites, one level in each round.
    all_required = set(required)
    newly_found = set(required)
    while newly_found:
        if course_id in all_required:
            problem = "The course would require itself, directly or through another course."
            raise invalid("required", problem)
        if len(all_required) > MAX_REQUIRED_IN_TOTAL:
            problem = f"Over {MAX_REQUIRED_IN_TOTAL} courses are required, with those they require."
            raise invalid("required", problem)
        indirect = required_courses(session, newly_found).values()
        newly_found = {required_id for group in indirect for required_id in group} - all_required
        all_required |= newly_found


def insert_prerequisites(session: Session, course_id: UUID, required: list[UUID]) -> None:
    rows = [{"course_id": course_id, "required_id": required_id} for required_id in required]
    insert_ignore(session, Requirement, rows, returning="required_id")
