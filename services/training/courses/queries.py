from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_related, matches
from infra.organisation.tree import Tree
from services.training.courses.models import Course, Requirement
from services.training.courses.schemas import CoursesQuery


def required_courses(session: Session, course_ids: Collection[UUID]) -> dict[UUID, list[UUID]]:
    """Return the ids of each course's direct prerequisites."""
    required: dict[UUID, list[UUID]] = {course_id: [] for course_id in course_ids}
    query = select(Requirement).where(Requirement.course_id.in_(course_ids))
    for requirement in session.scalars(query.order_by(Requirement.required_id)):
        required[requirement.course_id].append(requirement.required_id)
    return required


def list_courses(session: Session, tree: Tree, query: CoursesQuery) -> Page[Course]:
    """Return a page of the courses of a unit, its ancestors and its descendants."""
    courses = select(Course).where(
        is_related(Course.unit, tree, query.unit), *matches(Course, query, "kind")
    )
    return page(session, courses, (Course.id,), query)
