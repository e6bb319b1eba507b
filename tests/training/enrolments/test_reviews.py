"""Tests grading of course sessions, and that individual grades stay private."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.context import Context, working_on
from infra.database.queries import get_row
from infra.domain.tree import Tree
from infra.errors import Conflict, Invalid
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.reviews import (
    SUPPRESSED,
    Grade,
    grade_of_session,
    grade_session,
    grades_of_courses,
)
from services.training.enrolments.schemas import SessionReviewRequest
from services.training.enrolments.use_cases import cancel_session, withdraw_enrolment
from tests.training.factories import course, enrol, join, people, plan

pytestmark = pytest.mark.usefixtures("fixed_now")

DAY = {"starts_on": date(2026, 5, 20), "starts_at": None, "ends_at": None}


@pytest.fixture
def past_session(session: Session, tree: Tree) -> CourseSession:
    """Create twelve members, and return a past course session."""
    join(session, *people(12))
    return plan(session, tree, course(session, tree), **DAY)


def review(
    session: Session,
    course_session: CourseSession,
    member_id: UUID,
    grade: int,
    key: UUID | None = None,
) -> bool:
    """Submit the member's grade for a course session. Returns False for a repeated request."""
    request = SessionReviewRequest(id=key or uuid4(), member_id=member_id, grade=grade)
    return grade_session(session, course_session, request)[1]


def graded(
    session: Session, course_session: CourseSession, members: list[UUID], grade: int
) -> None:
    """Enrol the members, and have each of them give the same grade."""
    enrol(session, course_session, *members)
    for each in members:
        review(session, course_session, each, grade)
    session.flush()


def test_participant_can_grade_session_only_once(
    session: Session, past_session: CourseSession
) -> None:
    (anna,) = people(1)
    enrol(session, past_session, anna)
    key = uuid4()
    assert [review(session, past_session, anna, 4, key) for _ in range(2)] == [True, False]
    assert (past_session.grades, past_session.grade_sum) == (1, 4)
    with pytest.raises(Conflict):
        review(session, past_session, anna, 5, key)


def test_grade_cannot_be_guessed_by_replaying_requests(
    session: Session, past_session: CourseSession
) -> None:
    (anna,) = people(1)
    enrol(session, past_session, anna)
    key = uuid4()
    review(session, past_session, anna, 4, key)
    for grade in range(1, 6):
        with pytest.raises(Conflict):
            review(session, past_session, anna, grade)
        # A different caller is rejected even with the original request id.
        with working_on(Context(caller="bo")), pytest.raises(Conflict):
            review(session, past_session, anna, grade, key)


def test_mean_is_suppressed_below_five_grades(
    session: Session, past_session: CourseSession
) -> None:
    graded(session, past_session, people(4), 5)
    assert grade_of_session(past_session) == SUPPRESSED
    assert grades_of_courses(session, [past_session.course_id]) == {}
    graded(session, past_session, people(5)[4:], 2)
    assert grade_of_session(past_session) == Grade(4.4, 5)
    assert grades_of_courses(session, [past_session.course_id]) == {
        past_session.course_id: Grade(4.4, 5)
    }


def test_mean_updates_only_after_five_new_grades(
    session: Session, past_session: CourseSession
) -> None:
    graded(session, past_session, people(5), 5)
    for last in range(6, 10):
        graded(session, past_session, people(last)[last - 1 :], 1)
        assert grade_of_session(past_session) == Grade(5.0, 5)
    graded(session, past_session, people(10)[9:], 1)
    assert grade_of_session(past_session) == Grade(3.0, 10)


def test_mean_includes_grades_submitted_with_branch_token(
    session: Session, past_session: CourseSession
) -> None:
    with working_on(Context(caller="bo", unit="1280")):
        graded(session, past_session, people(5), 5)
    assert grade_of_session(past_session) == Grade(5.0, 5)


def test_course_mean_excludes_sessions_with_suppressed_grades(
    session: Session, tree: Tree, past_session: CourseSession
) -> None:
    small_session = plan(session, tree, get_row(session, Course, past_session.course_id), **DAY)
    graded(session, past_session, people(5), 5)
    graded(session, small_session, people(9)[5:], 1)
    assert grade_of_session(past_session) == Grade(5.0, 5)
    assert grades_of_courses(session, [past_session.course_id]) == {
        past_session.course_id: Grade(5.0, 5)
    }
    graded(session, small_session, people(10)[9:], 1)
    assert grades_of_courses(session, [past_session.course_id]) == {
        past_session.course_id: Grade(3.0, 10)
    }


def test_non_participant_cannot_grade_session(
    session: Session, past_session: CourseSession
) -> None:
    anna, bo = people(2)
    enrol(session, past_session, bo)
    withdraw_enrolment(session, past_session, bo)
    for each in (anna, bo):
        with pytest.raises(Invalid) as refused:
            review(session, past_session, each, 3)
        assert list(refused.value.errors) == ["member_id"]


def test_future_or_cancelled_session_cannot_be_graded(
    session: Session, tree: Tree, past_session: CourseSession
) -> None:
    (anna,) = people(1)
    to_come = plan(session, tree, course(session, tree))
    enrol(session, to_come, anna)
    cancel_session(session, past_session, "other")
    for each in (to_come, past_session):
        with pytest.raises(Conflict):
            review(session, each, anna, 3)
