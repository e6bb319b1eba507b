"""Tests for courses and their prerequisites."""

from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database.queries import get_row
from infra.programme.tree import Tree
from services.training.courses.catalogue import create_course, list_courses
from services.training.courses.course_schemas import CourseRequest, CoursesQuery
from services.training.courses.models import Course
from services.training.courses.prerequisites import require_courses, required_courses
from tests.support.typed_requests import request_of
from tests.training.factories import course

pytestmark = pytest.mark.usefixtures("fixed_today")


def required(session: Session, dependent: Course) -> set[UUID]:
    return set(required_courses(session, [dependent.id])[dependent.id])


def listed(session: Session, tree: Tree, unit: str, kind: str | None = None) -> set[str]:
    """The titles of the courses that are listed for a unit."""
    query = {"unit": unit, "kind": kind, "limit": 10, "cursor": None}
    return {
        listed_course.title
        for listed_course in list_courses(session, tree, request_of(CoursesQuery, query)).items
    }


@pytest.mark.parametrize("unit", ["9999", "0181", "ssu"])
def test_ineligible_unit_cannot_create_course(session: Session, tree: Tree, unit: str) -> None:
    with pytest.raises(Invalid) as refused:
        course(session, tree, unit=unit)
    assert list(refused.value.errors) == ["unit"]


def test_course_creation_is_idempotent(session: Session, tree: Tree) -> None:
    first = course(session, tree)
    second = course(session, tree)
    fields = {"id": uuid4(), "kind": "academy", "title": "Akademi", "unit": "SE"}
    body = {**fields, "required": [first.id]}
    assert create_course(session, tree, request_of(CourseRequest, body)).is_new
    assert not create_course(session, tree, request_of(CourseRequest, body)).is_new
    for other in ({"title": "En annan"}, {"required": []}, {"required": [second.id]}):
        with pytest.raises(Conflict):
            create_course(session, tree, request_of(CourseRequest, {**body, **other}))


def test_academy_course_stores_multiple_prerequisites(session: Session, tree: Tree) -> None:
    parts = [course(session, tree) for _ in range(2)]
    academy = course(session, tree, *(part.id for part in parts), kind="academy")
    assert required(session, academy) == {part.id for part in parts}


def test_prerequisite_must_be_another_existing_course(session: Session, tree: Tree) -> None:
    own = uuid4()
    for prerequisite in (uuid4(), own):
        with pytest.raises(Invalid) as refused:
            course(session, tree, prerequisite, id=own)
        assert list(refused.value.errors) == ["required"]


def test_prerequisite_cycle_of_any_length_is_rejected(session: Session, tree: Tree) -> None:
    first = course(session, tree)
    second = course(session, tree, first.id)
    third = course(session, tree, second.id)
    for prerequisite in (first, second, third):
        with pytest.raises(Invalid) as refused:
            require_courses(session, first, [prerequisite.id])
        assert list(refused.value.errors) == ["required"]
    assert required(session, first) == set()


def test_replacing_prerequisites_is_idempotent(session: Session, tree: Tree) -> None:
    first = course(session, tree)
    second = course(session, tree)
    last = course(session, tree, first.id)
    for _ in range(2):
        require_courses(session, last, [second.id])
    assert required(session, last) == {second.id}
    assert last.version == 2
    again = {name: getattr(last, name) for name in ("id", "kind", "title", "unit")}
    repeat = request_of(CourseRequest, {**again, "required": [first.id]})
    assert create_course(session, tree, repeat).is_new is False
    with pytest.raises(Conflict):
        create_course(session, tree, request_of(CourseRequest, {**again, "title": "En annan"}))


def test_course_list_includes_parent_and_child_units(session: Session, tree: Tree) -> None:
    for unit in ("SE", "skane", "1280", "0180"):
        course(session, tree, title=unit, unit=unit)
    course(session, tree, title="cirkel", unit="1281", kind="study_circle")
    assert listed(session, tree, "skane") == {"SE", "skane", "1280", "cirkel"}
    assert listed(session, tree, "1280") == {"SE", "skane", "1280"}
    assert listed(session, tree, "SE", "study_circle") == {"cirkel"}


def test_unknown_course_raises_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        get_row(session, Course, uuid4())
