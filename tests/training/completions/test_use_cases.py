"""Tests for recording course completions, and for the obligations they meet.

Today is 1 June 2026 (`NOW`). MEMBER and OTHER joined Malmö's branch, 1280, on 31 January. Malmö
holds member education from 10 February, and MEMBER completes it on 20 February.
"""

import re
from datetime import date, timedelta
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.programme.tree import Tree
from services.training.completions.queries import get_completion, list_completions
from services.training.completions.schemas import CompletionRequest, CompletionsQuery
from services.training.completions.use_cases import complete_course
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.session_changes import cancel_session, update_participants
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.obligations.models import Obligation
from services.training.obligations.queries import DUE_ORDER, describe_obligations
from tests.metrics.factories import recorded_statements
from tests.support.typed_requests import request_of
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    NOW,
    OTHER,
    deliver,
    enrol,
    erased,
    get_obligation,
    joined,
    left,
    merged,
    obligation_statuses,
    offer_training,
    plan,
    plan_day,
    published,
    record_completion,
)

pytestmark = pytest.mark.usefixtures("fixed_now")

STARTS = date(2026, 2, 10)
ENDS = date(2026, 2, 20)
JOINED = date(2026, 1, 31)
KEY = UUID(int=7)  # An id that the client chooses for its completion.
UNKNOWN = UUID(int=8)  # No member has this id.


@pytest.fixture
def booked_session(session: Session, tree: Tree, basic_course: Course) -> CourseSession:
    """Malmö's session, in which only MEMBER is enrolled.

    The session is already over, so the seat does not count as an offer of training.
    """
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    course_session = plan_day(session, tree, basic_course, STARTS)
    enrol(session, course_session, MEMBER)
    return course_session


def completions_published(session: Session) -> list[str]:
    return [name for name, _ in published(session) if name == "course_completed"]


def test_new_completion_is_published_with_its_course_and_organising_unit(
    session: Session, basic_course: Course, booked_session: CourseSession
) -> None:
    created = record_completion(session, booked_session, MEMBER, ENDS)
    assert created.is_new
    name, data = published(session)[-2]  # The last event is obligation_met.
    assert name == "course_completed"
    assert data == {
        "completion_id": str(created.value.id),
        "session_id": str(booked_session.id),
        "course_id": str(basic_course.id),
        "kind": EDUCATION,
        "member_id": str(MEMBER),
        "unit": "1280",
        "completed_on": "2026-02-20",
    }


@pytest.mark.parametrize("key", [None, KEY], ids=["without id", "with id"])
def test_repeated_completion_is_idempotent(
    session: Session, booked_session: CourseSession, key: UUID | None
) -> None:
    first = record_completion(session, booked_session, MEMBER, ENDS, key).value
    second = record_completion(session, booked_session, MEMBER, ENDS, key)
    assert second.value.id == first.id
    assert second.is_new is False
    assert len(completions_published(session)) == 1


def test_member_cannot_complete_same_course_in_second_session(
    session: Session, tree: Tree, basic_course: Course, booked_session: CourseSession
) -> None:
    record_completion(session, booked_session, MEMBER, ENDS)
    later = plan_day(session, tree, basic_course, date(2026, 3, 1))
    enrol(session, later, MEMBER)
    with pytest.raises(Conflict):
        record_completion(session, later, MEMBER, date(2026, 3, 2))
    assert len(completions_published(session)) == 1


def test_id_cannot_be_reused_for_different_completion(
    session: Session, booked_session: CourseSession
) -> None:
    enrol(session, booked_session, OTHER)
    record_completion(session, booked_session, MEMBER, ENDS, KEY)
    with pytest.raises(Conflict):
        record_completion(session, booked_session, OTHER, ENDS, KEY)


def test_completing_course_fulfils_obligation_without_prior_offer(
    session: Session, booked_session: CourseSession
) -> None:
    record_completion(session, booked_session, MEMBER, ENDS)
    assert obligation_statuses(session) == {INTRODUCTION: "open", EDUCATION: "met"}
    assert get_obligation(session, EDUCATION).offered_on == ENDS
    assert [name for name, _ in published(session)][-2:] == ["course_completed", "obligation_met"]


def test_other_unit_cannot_learn_that_member_completed_course(
    session: Session, tree: Tree, basic_course: Course, booked_session: CourseSession
) -> None:
    record_completion(session, booked_session, MEMBER, ENDS)
    in_lund = plan_day(session, tree, basic_course, STARTS)
    in_lund.unit = "1281"
    session.flush()
    request = CompletionRequest(member_id=MEMBER, completed_on=ENDS)

    # A Conflict would tell Lund that the member has completed the course this year.
    with pytest.raises(Invalid):
        complete_course(session, lambda unit: unit == "1281", in_lund, request)


def test_obligation_shows_unit_where_course_was_completed(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    """A member of Stockholm (0180) takes the course in Malmö (1280)."""
    deliver(session, [joined(JOINED, unit="0180")])
    elsewhere = plan_day(session, tree, basic_course, STARTS)
    enrol(session, elsewhere, MEMBER)
    record_completion(session, elsewhere, MEMBER, ENDS)

    described = describe_obligations(
        session, session.scalars(select(Obligation).order_by(*DUE_ORDER)).all()
    )
    assert {
        (obligation.kind, obligation.unit, obligation.completed_in) for obligation in described
    } == {
        (INTRODUCTION, "0180", None),
        (EDUCATION, "0180", "1280"),
    }


@pytest.mark.parametrize("offered_first", [True, False])
def test_offer_date_takes_precedence_over_completion_date(
    session: Session, booked_session: CourseSession, offered_first: bool
) -> None:
    day = date(2026, 3, 1)  # Later than the completion.
    if offered_first:
        offer_training(session, day)
    record_completion(session, booked_session, MEMBER, ENDS)
    if not offered_first:
        offer_training(session, day)
    assert get_obligation(session, EDUCATION).offered_on == day
    name, last = published(session)[-1]
    assert name == "obligation_met"
    assert last["offered_on"] == "2026-03-01"
    assert last["completed_on"] == str(ENDS)


def test_obligation_stays_cancelled_if_former_member_completes_course(
    session: Session, booked_session: CourseSession
) -> None:
    deliver(session, [left(date(2026, 2, 15))])  # After the start, but before the completion.
    record_completion(session, booked_session, MEMBER, ENDS)
    assert obligation_statuses(session)[EDUCATION] == "cancelled"
    assert published(session)[-1][0] == "course_completed"


@pytest.mark.parametrize(
    "day", [STARTS - timedelta(days=1), NOW.date() + timedelta(days=1)], ids=["too early", "future"]
)
def test_completion_dated_before_session_or_in_future_is_rejected(
    session: Session, booked_session: CourseSession, day: date
) -> None:
    with pytest.raises(Invalid) as refused:
        record_completion(session, booked_session, MEMBER, day)
    assert list(refused.value.errors) == ["completed_on"]
    assert completions_published(session) == []


@pytest.mark.parametrize("member_id", [MEMBER, UNKNOWN], ids=["former member", "unknown id"])
def test_only_members_can_complete_course_without_a_seat(
    session: Session, booked_session: CourseSession, member_id: UUID
) -> None:
    withdraw_enrolment(session, booked_session, MEMBER)
    deliver(session, [left(STARTS)])
    with pytest.raises(Invalid) as refused:
        record_completion(session, booked_session, member_id, ENDS)
    assert list(refused.value.errors) == ["member_id"]
    assert completions_published(session) == []


def test_cancelled_session_rejects_completions(
    session: Session, booked_session: CourseSession
) -> None:
    cancel_session(session, booked_session, "illness")
    with pytest.raises(Conflict):
        record_completion(session, booked_session, MEMBER, NOW.date())
    assert completions_published(session) == []


def test_session_that_begins_later_today_rejects_completions(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    deliver(session, [joined(JOINED)])
    in_an_hour = NOW + timedelta(hours=1)
    times = {"starts_at": in_an_hour, "ends_at": in_an_hour + timedelta(hours=1)}
    later_today = plan(session, tree, basic_course, **times)
    enrol(session, later_today, MEMBER)
    with pytest.raises(Conflict):
        record_completion(session, later_today, MEMBER, NOW.date())
    assert completions_published(session) == []


def test_session_with_completions_cannot_be_postponed(
    session: Session, tree: Tree, booked_session: CourseSession
) -> None:
    record_completion(session, booked_session, MEMBER, ENDS)
    later = {"starts_at": NOW + timedelta(days=1), "ends_at": NOW + timedelta(days=2)}
    change_session(session, tree, booked_session, request_of(SessionChange, later))
    with pytest.raises(Conflict):
        update_participants(session, booked_session)


def test_completion_after_merge_is_credited_to_surviving_member(
    session: Session, booked_session: CourseSession
) -> None:
    deliver(session, [merged(MEMBER, into_id=OTHER)])
    created = record_completion(session, booked_session, MEMBER, ENDS)
    assert created.value.member_id == OTHER
    assert created.is_new is True
    assert record_completion(session, booked_session, OTHER, ENDS).is_new is False


def test_completion_of_erased_member_cannot_be_read(
    session: Session, tree: Tree, booked_session: CourseSession
) -> None:
    record_completion(session, booked_session, MEMBER, ENDS)
    query = CompletionsQuery(unit=booked_session.unit)
    (completion,) = list_completions(session, tree, query).items

    deliver(session, [erased()])

    assert not list_completions(session, tree, query).items
    with pytest.raises(NotFound):
        get_completion(session, lambda _: True, completion.id)


def test_completion_reads_each_table_about_the_member_once(
    database: Database, session: Session, booked_session: CourseSession
) -> None:
    with recorded_statements(database) as statements:
        record_completion(session, booked_session, MEMBER, ENDS)

    for table in ("membership_start", "membership_end", "training_transfer", "offer", "completion"):
        reads = [sql for sql in statements if re.search(f"(FROM|JOIN) {table} ", sql)]
        assert len(reads) == 1, table
