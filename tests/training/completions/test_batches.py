"""Tests for recording completions in batches, with or without prior enrolment."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.completions.schemas import SessionCompletionRequest
from services.training.completions.use_cases import complete_courses
from services.training.courses.models import Course, CourseSession
from tests.support.typed_requests import request_of
from tests.training.factories import (
    EDUCATION,
    MEMBER,
    NOW,
    OTHER,
    course,
    deliver,
    enrol,
    joined,
    left,
    obligation_statuses,
    plan_day,
)

pytestmark = pytest.mark.slow

STARTS = date(2026, 2, 10)
ENDS = date(2026, 2, 20)
GONE = uuid4()  # Left the party before the session.
ELSEWHERE = uuid4()  # Belongs to Stockholm, 0180.


@pytest.fixture
def unbooked_session(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> CourseSession:
    """A past session without enrolments in Malmö (1280), the branch of MEMBER and OTHER."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    joins = [joined(date(2026, 1, 31), member_id) for member_id in (MEMBER, OTHER, GONE)]
    deliver(session, [*joins, joined(date(2026, 1, 31), ELSEWHERE, unit="0180")])
    deliver(session, [left(date(2026, 2, 1), GONE)])
    return plan_day(session, tree, course(session, tree), STARTS)


def test_batch_returns_one_result_per_completion(
    session: Session, unbooked_session: CourseSession
) -> None:
    def request(**changes: Any) -> SessionCompletionRequest:
        values = {"session_id": unbooked_session.id, "member_id": MEMBER, "completed_on": ENDS}
        return request_of(SessionCompletionRequest, values | changes)

    # Each request has its expected status, or else the fields that its refusal names.
    cases: list[tuple[SessionCompletionRequest, str | list[str]]] = [
        (request(), "created"),
        (request(session_id=uuid4()), ["session_id"]),
        (request(member_id=GONE), ["member_id"]),
        (request(member_id=ELSEWHERE), ["member_id"]),  # Of another unit, and not enrolled.
        (request(member_id=uuid4()), ["member_id"]),
        (request(member_id=OTHER, completed_on=date(2026, 2, 9)), ["completed_on"]),  # Too early.
        (request(member_id=OTHER), "created"),
        (request(), "exists"),  # A retry of the first request.
        (request(completed_on=date(2026, 2, 21)), []),  # A second completion in the same year.
    ]
    requests = [completion_request for completion_request, _ in cases]

    outcomes = complete_courses(session, lambda unit: unit == "1280", requests)

    results = [
        sorted(outcome.problem.errors) if outcome.problem else outcome.status
        for outcome in outcomes
    ]
    assert results == [expected for _, expected in cases]
    assert obligation_statuses(session)[EDUCATION] == "met"


def test_enrolled_member_of_another_unit_can_complete_course(
    session: Session, unbooked_session: CourseSession
) -> None:
    enrol(session, unbooked_session, ELSEWHERE)
    values = {"session_id": unbooked_session.id, "member_id": ELSEWHERE, "completed_on": ENDS}
    request = request_of(SessionCompletionRequest, values)
    (outcome,) = complete_courses(session, lambda unit: unit == "1280", [request])
    assert outcome.status == "created"


def test_completion_without_enrolment_still_requires_prerequisites(
    session: Session, tree: Tree, unbooked_session: CourseSession
) -> None:
    advanced = plan_day(session, tree, course(session, tree, unbooked_session.course_id), STARTS)

    def complete(session_id: UUID) -> str:
        values = {"session_id": session_id, "member_id": MEMBER, "completed_on": ENDS}
        request = request_of(SessionCompletionRequest, values)
        return complete_courses(session, lambda _: True, [request])[0].status

    assert complete(advanced.id) == "rejected"
    assert complete(unbooked_session.id) == "created"  # The prerequisite.
    assert complete(advanced.id) == "created"


def test_each_completion_in_batch_sees_the_earlier_ones(
    session: Session, tree: Tree, unbooked_session: CourseSession
) -> None:
    """`advanced` requires the course of `basic`, and `repeat` is a second session of it."""
    basic = unbooked_session
    key = uuid4()
    advanced = plan_day(session, tree, course(session, tree, basic.course_id), STARTS)
    repeat = plan_day(session, tree, session.get_one(Course, basic.course_id), STARTS)
    cases = [
        (advanced, MEMBER, key, Invalid.code),  # The prerequisite is missing.
        (basic, MEMBER, key, "created"),
        (advanced, MEMBER, None, "created"),  # The previous request supplied the prerequisite.
        (repeat, MEMBER, None, "course_completed"),  # A course counts once a year.
        (basic, MEMBER, key, "exists"),
        (basic, OTHER, key, "id_in_use"),
        (advanced, OTHER, None, Invalid.code),  # The refused request supplied nothing.
        (repeat, OTHER, None, "created"),
    ]
    requests = [
        SessionCompletionRequest(id=chosen, session_id=held.id, member_id=member, completed_on=ENDS)
        for held, member, chosen, _ in cases
    ]

    outcomes = complete_courses(session, lambda _: True, requests)

    results = [outcome.problem.code if outcome.problem else outcome.status for outcome in outcomes]
    assert results == [expected for *_, expected in cases]
