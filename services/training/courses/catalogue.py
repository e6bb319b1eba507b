"""Creates, changes and lists courses, and their prerequisites.

A course's `required` courses are those that a member must complete before enrolling. They may have
prerequisites of their own, but no course may require itself, even through other courses.
"""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from typing import Annotated
from uuid import UUID, uuid5

from marshmallow.validate import Length
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.core.ids import new_id
from infra.database import AdvisoryLock, Created, advisory_lock, insert_ignore
from infra.database.changes import note_changed
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, related_unit_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.validation.fields import (
    ChoiceField,
    NewId,
    StrictInt,
    Text,
    UnitCode,
    check_distinct,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, provided_fields
from services.training.courses.models import (
    COURSE_KINDS,
    INTRODUCTION_ID,
    Course,
    CourseSession,
    Link,
    Requirement,
)
from services.training.courses.sessions import sync_self_paced_session

MAX_REQUIRED = 20


Prerequisites = Annotated[list[UUID], Length(max=MAX_REQUIRED), check_distinct]
"""The ids of a course's prerequisites."""


Description = Annotated[str, Text(max_length=20_000)]
"""The course's content and material."""


Partners = Annotated[list[Annotated[str, Text(max_length=100)]], Length(max=20), check_distinct]
"""The names of the organisations that run the course together with the party."""


@dataclass(frozen=True, kw_only=True)
class CourseRequest:
    """A course to create."""

    id: NewId = field(default_factory=new_id)
    kind: Annotated[str, ChoiceField(*COURSE_KINDS)]
    """The kind of training that the course gives."""
    title: str
    """The name that members see."""
    unit: UnitCode = ROOT
    description: Description | None = None
    """The course's content and material."""
    partner_names: Partners = field(default_factory=list)
    """The names of the organisations that run the course together with the party."""
    required: Prerequisites = field(default_factory=list)
    """The ids of the courses that a member must complete first."""
    always_open: bool = False
    """Whether the course is self-paced. If so, it has one placeholder session with the same id."""
    link: Link | None = None
    """The URL where members take the course, if it is self-paced (`always_open`)."""


@dataclass(frozen=True, kw_only=True)
class CourseChange:
    """The fields to change. Omitted fields keep their values."""

    title: str = UNSET
    description: Description | None = UNSET
    partner_names: Partners = UNSET
    always_open: bool = UNSET
    link: Link | None = UNSET


@dataclass(frozen=True, kw_only=True)
class CourseResponse(CourseRequest):
    """A course."""

    version: Annotated[int, StrictInt(1)]


@dataclass(frozen=True, kw_only=True)
class CoursesQuery(UnitPageQuery):
    kind: Annotated[str | None, ChoiceField(*COURSE_KINDS)] = None
    """Only courses of this kind."""


@dataclass(frozen=True, kw_only=True)
class RequiredRequest:
    required: Prerequisites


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
        related_unit_condition(Course.unit, tree, query.unit),
        *equality_filters(Course, query, "kind"),
    )
    return page(session, courses, (Course.id,), query)


MAX_REQUIRED_IN_TOTAL = 500
"""The maximum number of direct and indirect prerequisites of a course."""


def create_course(session: Session, tree: Tree, request: CourseRequest) -> Created[Course]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        _check_required(session, request.id, request.required)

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
        _insert_requirements(session, course.id, request.required)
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


def require_courses(session: Session, course: Course, required: list[UUID]) -> None:
    """Replace a course's prerequisites."""
    # Without the lock, two concurrent requests could create a cycle of prerequisites.
    advisory_lock(session, AdvisoryLock.COURSE_PREREQUISITES)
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


def _insert_requirements(session: Session, course_id: UUID, required: list[UUID]) -> None:
    rows = [{"course_id": course_id, "required_id": required_id} for required_id in required]
    insert_ignore(session, Requirement, rows, returning="required_id")
