"""Tests for voiding a mistaken completion and undoing its effects."""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.training.completions.voiding import void_completion
from services.training.courses.models import CourseSession
from tests.training.factories import (
    EDUCATION,
    MEMBER,
    OTHER,
    course,
    deliver,
    enrol,
    joined,
    merged,
    obligation_statuses,
    plan_day,
    published,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

STARTS = date(2026, 2, 10)
ENDS = date(2026, 2, 20)


@pytest.fixture
def attended_session(session: Session, tree: Tree) -> CourseSession:
    deliver(session, [joined(date(2026, 1, 31), member_id) for member_id in (MEMBER, OTHER)])
    course_session = plan_day(session, tree, course(session, tree), STARTS)
    enrol(session, course_session, MEMBER, OTHER)
    return course_session


def void(session: Session, completion_id: UUID, unit: str = "1280") -> None:
    void_completion(session, lambda unit_code: unit_code == unit, completion_id)


def test_voiding_completion_reopens_obligation(
    session: Session, attended_session: CourseSession
) -> None:
    completion = record_completion(session, attended_session, MEMBER, ENDS).value
    assert obligation_statuses(session)[EDUCATION] == "met"

    void(session, completion.id)

    assert obligation_statuses(session)[EDUCATION] == "open"
    assert published(session)[-1][0] == "obligation_reopened"


def test_void_is_published_with_the_data_of_the_completion(
    session: Session, attended_session: CourseSession
) -> None:
    completion = record_completion(session, attended_session, MEMBER, ENDS).value
    _, completed = published(session)[-2]  # The last event is obligation_met.

    void(session, completion.id)

    name, data = published(session)[-2]  # The last event is obligation_reopened.
    assert name == "course_completion_voided"
    assert data == completed


def test_repeated_void_changes_nothing(session: Session, attended_session: CourseSession) -> None:
    completion = record_completion(session, attended_session, MEMBER, ENDS).value
    void(session, completion.id)
    events = published(session)

    void(session, completion.id)

    assert obligation_statuses(session)[EDUCATION] == "open"
    assert published(session) == events


def test_course_can_be_completed_again_after_void(
    session: Session, attended_session: CourseSession
) -> None:
    wrong = record_completion(session, attended_session, MEMBER, ENDS).value
    void(session, wrong.id)
    right = record_completion(session, attended_session, MEMBER, date(2026, 2, 21))
    assert right.is_new
    assert right.value.id != wrong.id


def test_obligation_is_reopened_when_completion_is_voided_after_merge(
    session: Session, attended_session: CourseSession
) -> None:
    completion = record_completion(session, attended_session, MEMBER, ENDS).value
    deliver(session, [merged(MEMBER, into_id=OTHER)])
    assert obligation_statuses(session, OTHER)[EDUCATION] == "met"
    void(session, completion.id)
    assert obligation_statuses(session, OTHER)[EDUCATION] == "open"
