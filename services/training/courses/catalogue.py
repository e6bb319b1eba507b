"""Creates, changes and lists courses, such as member education."""

from dataclasses import replace
from uuid import UUID, uuid5

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Created, insert_ignore
from infra.database.changes import note_changed
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, related_unit_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.validation.schema import provided_fields
from services.training.courses.course_schemas import CourseChange, CourseRequest, CoursesQuery
from services.training.courses.models import (
    INTRODUCTION_ID,
    Course,
    CourseSession,
)
from services.training.courses.prerequisites import (
    check_prerequisites,
    insert_prerequisites,
    require_courses,
)
from services.training.courses.sessions import sync_self_paced_session


def list_courses(session: Session, tree: Tree, query: CoursesQuery) -> Page[Course]:
    """Return a page of the courses of a unit, its ancestors and its descendants."""
    courses = select(Course).where(
        related_unit_condition(Course.unit, tree, query.unit),
        *equality_filters(Course, query, "kind"),
    )
    return page(session, courses, (Course.id,), query)


def create_course(session: Session, tree: Tree, request: CourseRequest) -> Created[Course]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        check_prerequisites(session, request.id, request.required)

    course = Course(
        id=request.id,
        kind=request.kind,
        title=request.title,
        unit=request.unit,
        description=request.description,
        partner_names=request.partner_names or None,
        always_open=request.always_open,
        link=request.link,
        version=1,
        digest=digest(replace(request, required=sorted(request.required))),
    )
    created = create_one(
        session, course, check=check, is_replay=lambda stored: stored.digest == course.digest
    )
    if created.is_new:
        insert_prerequisites(session, course.id, request.required)
        sync_self_paced_session(session, course)
    return created


def first_course_id(key: str) -> UUID:
    return uuid5(INTRODUCTION_ID, key)


def create_first_courses(session: Session) -> None:
    """Create the courses that the party's programme defines, unless they already exist."""
    courses = [
        Course(
            id=first_course_id(key),
            kind=course.kind,
            title=course.title[PROGRAMME.language],
            description=course.description and course.description[PROGRAMME.language],
            unit=ROOT,
            always_open=False,
            version=1,
        )
        for key, course in PROGRAMME.courses.items()
    ]
    insert_ignore(session, Course, courses)


def change_course(session: Session, course: Course, change: CourseChange) -> None:
    """Apply the provided fields to the course. The caller must hold the row lock."""
    changes = dict(provided_fields(change))
    earlier_required = changes.pop("earlier_required")
    if "required" in changes:
        require_courses(session, course, changes.pop("required"), earlier_required)
    if "partner_names" in changes:
        # An empty list is stored as None, so convert it before comparing.
        changes["partner_names"] = changes["partner_names"] or None
    changes = {name: value for name, value in changes.items() if getattr(course, name) != value}
    for name, value in changes.items():
        setattr(course, name, value)
    if changes:
        course.version += 1
    if "title" in changes:
        # Sessions show their course's title, so subscribers are told that they have changed too.
        titled = select(CourseSession.id).filter_by(course_id=course.id)
        note_changed(session, CourseSession, session.scalars(titled))
    if changes.keys() & {"always_open", "link"}:
        sync_self_paced_session(session, course)
