"""Tests the report of who completed the course in a session."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden
from infra.programme.tree import Tree
from services.training.completions.schemas import CompletionRequest, Refusal, SessionReport
from services.training.completions.session_reports import report_session
from services.training.courses.models import CourseSession
from services.training.obligations.records import Completion
from tests.training.factories import (
    MEMBER,
    OTHER,
    course,
    enrol,
    enrolment_states,
    join,
    plan_day,
    published,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

DAY = date(2026, 2, 10)


@pytest.fixture
def held(session: Session, tree: Tree) -> CourseSession:
    """A session in which MEMBER has a seat, and OTHER has none."""
    join(session, MEMBER, OTHER)
    course_session = plan_day(session, tree, course(session, tree), DAY)
    enrol(session, course_session, MEMBER)
    return course_session


def report_of(*member_ids: UUID) -> SessionReport:
    return SessionReport(
        completions=[
            CompletionRequest(id=uuid4(), member_id=member_id, completed_on=DAY)
            for member_id in member_ids
        ]
    )


def send(
    session: Session, held: CourseSession, report: SessionReport, unit: str = "1280"
) -> list[UUID]:
    reported = report_session(session, lambda code: code == unit, held, report)
    return [session.get_one(Completion, key).member_id for key in reported.completion_ids]


def test_member_who_came_without_a_seat_is_enrolled_once(
    session: Session, held: CourseSession
) -> None:
    report = report_of(MEMBER, OTHER)
    assert send(session, held, report) == [MEMBER, OTHER]
    events = published(session)

    assert send(session, held, report) == [MEMBER, OTHER]
    assert published(session) == events
    assert enrolment_states(session, held) == {MEMBER: "enrolled", OTHER: "enrolled"}


def test_refused_member_is_left_out_and_not_enrolled(session: Session, held: CourseSession) -> None:
    record_completion(session, held, OTHER, DAY)

    assert send(session, held, report_of(MEMBER, OTHER)) == [MEMBER]
    assert enrolment_states(session, held) == {MEMBER: "enrolled"}
    with pytest.raises(Conflict):
        send(session, held, report_of(OTHER))


def test_report_says_why_a_member_was_left_out(session: Session, held: CourseSession) -> None:
    record_completion(session, held, OTHER, DAY)

    reported = report_session(session, lambda code: True, held, report_of(MEMBER, OTHER))

    assert reported.refusals == [Refusal(member_id=OTHER, code="course_completed")]


def test_another_unit_cannot_report(session: Session, held: CourseSession) -> None:
    with pytest.raises(Forbidden):
        send(session, held, report_of(MEMBER, OTHER), unit="1281")
