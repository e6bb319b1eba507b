"""Tests that a member completes a session once, even if two reports fall in different years.

Today is 1 June 2026. The session was held on 12 December 2025.
"""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.programme.tree import Tree
from services.training.completions.schemas import SessionCompletionRequest
from services.training.completions.use_cases import complete_courses
from services.training.completions.voiding import void_completion
from services.training.courses.models import Course, CourseSession
from services.training.obligations.records import valid_completions
from tests.training.factories import (
    MEMBER,
    OTHER,
    create_open_course,
    deliver,
    join,
    membership_event,
    merged,
    plan_day,
    record_completion,
    revised,
)

pytestmark = pytest.mark.usefixtures("fixed_now")

DECEMBER = date(2025, 12, 12)
JANUARY = date(2026, 1, 8)
MARCH = date(2026, 3, 1)


@pytest.fixture
def december_session(session: Session, tree: Tree, basic_course: Course) -> CourseSession:
    join(session, MEMBER, OTHER)
    return plan_day(session, tree, basic_course, DECEMBER)


def counted_days(session: Session, member_id: UUID) -> list[date]:
    return [completion.completed_on for completion in valid_completions(session, [member_id])]


@pytest.mark.parametrize(("first", "second"), [(DECEMBER, JANUARY), (JANUARY, DECEMBER)])
def test_session_cannot_be_completed_again_in_another_year(
    session: Session, december_session: CourseSession, first: date, second: date
) -> None:
    record_completion(session, december_session, MEMBER, first)

    with pytest.raises(Conflict, match="already completed this session"):
        record_completion(session, december_session, MEMBER, second)

    assert counted_days(session, MEMBER) == [first]


def test_batch_accepts_only_first_completion_of_a_session(
    session: Session, december_session: CourseSession
) -> None:
    requests = [
        SessionCompletionRequest(session_id=december_session.id, member_id=MEMBER, completed_on=day)
        for day in (DECEMBER, JANUARY, DECEMBER)
    ]

    outcomes = complete_courses(session, lambda _: True, requests)

    assert [outcome.status for outcome in outcomes] == ["created", "rejected", "exists"]


def test_void_lets_completion_be_corrected_to_another_year(
    session: Session, december_session: CourseSession
) -> None:
    wrong = record_completion(session, december_session, MEMBER, JANUARY).value
    void_completion(session, lambda _: True, wrong.id)

    record_completion(session, december_session, MEMBER, DECEMBER)

    assert counted_days(session, MEMBER) == [DECEMBER]


def test_self_paced_course_can_be_repeated_in_another_year(session: Session) -> None:
    join(session, MEMBER)
    self_paced = session.get_one(CourseSession, create_open_course(session))

    record_completion(session, self_paced, MEMBER, DECEMBER)
    record_completion(session, self_paced, MEMBER, JANUARY)

    assert counted_days(session, MEMBER) == [DECEMBER, JANUARY]


def test_merged_records_complete_a_session_once_until_merge_is_undone(
    session: Session, tree: Tree, basic_course: Course, december_session: CourseSession
) -> None:
    record_completion(session, december_session, OTHER, DECEMBER)
    record_completion(session, december_session, MEMBER, JANUARY)
    record_completion(session, plan_day(session, tree, basic_course, MARCH), OTHER, MARCH)
    merge = merged(MEMBER, into_id=OTHER)

    deliver(session, [merge])

    # January's completion is void, so it does not displace March's as the first of its year.
    assert counted_days(session, OTHER) == [DECEMBER, MARCH]

    deliver(session, [revised(membership_event("merge_voided", merge.data))])

    assert counted_days(session, MEMBER) == [JANUARY]
    assert counted_days(session, OTHER) == [DECEMBER, MARCH]
