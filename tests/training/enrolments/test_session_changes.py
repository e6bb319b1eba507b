"""Tests that a change to a course session reaches its seats, offers and completions."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.domain.organisation import units
from infra.events.event import Event
from infra.programme.tree import Tree
from services.training.completions.schemas import SessionCompletionRequest
from services.training.completions.use_cases import complete_courses
from services.training.completions.voiding import void_completion
from services.training.courses.catalogue import change_course
from services.training.courses.course_schemas import CourseChange
from services.training.courses.models import Course, CourseSession
from services.training.courses.prerequisites import require_courses
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.session_changes import cancel_session, update_participants
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.obligations.mailed_offers import MailedOfferData
from services.training.obligations.offers import record_offer
from services.training.obligations.schemas import OfferRequest
from tests.training import factories as make
from tests.training.factories import EDUCATION, NOW, deliver, enrol, enrolment_states, plan_day

pytestmark = pytest.mark.usefixtures("fixed_now", "members")

ANNA, BO, CIA, GUEST = make.people(4)
TODAY = NOW.date()
PAST = TODAY - timedelta(days=5)
COMING = TODAY + timedelta(days=5)
JOINED = date(2026, 1, 10)


@pytest.fixture
def members(session: Session, fixed_now: None) -> None:
    deliver(session, [make.joined(JOINED, member_id) for member_id in (ANNA, BO, CIA)])
    deliver(session, [make.joined(JOINED, GUEST, unit="0180")])


@pytest.fixture
def coming(session: Session, tree: Tree, basic_course: Course) -> CourseSession:
    return plan_day(session, tree, basic_course, COMING, capacity=1)


@pytest.fixture
def past(session: Session, tree: Tree, basic_course: Course) -> CourseSession:
    return plan_day(session, tree, basic_course, PAST, capacity=1)


def change(session: Session, course_session: CourseSession, **changes: Any) -> None:
    change_session(session, units.load_tree(session), course_session, SessionChange(**changes))
    update_participants(session, course_session)


def status(session: Session, member_id: UUID) -> str:
    return make.obligation_statuses(session, member_id)[EDUCATION]


def mail_offer(session: Session, session_id: UUID, member_id: UUID) -> None:
    data = MailedOfferData(
        offer_id=uuid4(), member_id=member_id, session_id=session_id, offered_on=TODAY
    )
    deliver(session, [Event(uuid4(), "mail", "mail.course_offered.v1", "", data, 1, "one")])


def test_nobody_gets_a_seat_after_the_session(session: Session, past: CourseSession) -> None:
    enrol(session, past, ANNA, BO)
    withdraw_enrolment(session, past, ANNA)
    change(session, past, capacity=5)
    assert enrolment_states(session, past) == {ANNA: "withdrawn", BO: "waiting"}


@pytest.mark.parametrize(("hours_left", "state"), [(2, "waiting"), (48, "enrolled")])
def test_begun_session_fills_seats_only_before_its_last_day(
    session: Session, tree: Tree, basic_course: Course, hours_left: int, state: str
) -> None:
    ends_at = NOW + timedelta(hours=hours_left)
    held = make.plan(session, tree, basic_course, starts_at=NOW, ends_at=ends_at, capacity=1)
    enrol(session, held, ANNA, BO, CIA)
    # A completion keeps an erased member's enrolment on the waiting list.
    make.record_completion(session, held, BO, TODAY)
    deliver(session, [make.erased(BO)])
    withdraw_enrolment(session, held, ANNA)
    assert enrolment_states(session, held) == {ANNA: "withdrawn", None: "waiting", CIA: state}


def test_completion_frees_the_seats_of_that_course_and_year(
    session: Session, tree: Tree, basic_course: Course, past: CourseSession, coming: CourseSession
) -> None:
    next_year = plan_day(session, tree, basic_course, COMING + timedelta(days=365))
    other_course = plan_day(session, tree, make.course(session, tree), COMING)
    for course_session in (coming, next_year, other_course):
        enrol(session, course_session, ANNA, BO)
    make.record_completion(session, past, ANNA, PAST)
    assert enrolment_states(session, coming) == {ANNA: "withdrawn", BO: "enrolled"}
    for course_session in (next_year, other_course):
        assert enrolment_states(session, course_session)[ANNA] == "enrolled"


def test_member_who_completed_the_course_is_passed_over_until_that_is_voided(
    session: Session, past: CourseSession, coming: CourseSession
) -> None:
    completion = make.record_completion(session, past, BO, PAST).value
    enrol(session, coming, ANNA, BO, CIA)
    withdraw_enrolment(session, coming, ANNA)
    change(session, coming, capacity=2)
    assert enrolment_states(session, coming) == {ANNA: "withdrawn", BO: "waiting", CIA: "enrolled"}

    void_completion(session, lambda _: True, completion.id)
    assert enrolment_states(session, coming)[BO] == "enrolled"


def test_member_who_lacks_a_required_course_is_passed_over(
    session: Session, tree: Tree, basic_course: Course, coming: CourseSession
) -> None:
    enrol(session, coming, ANNA, BO, CIA)
    first = make.course(session, tree)
    make.record_completion(session, plan_day(session, tree, first, PAST), CIA, PAST)
    require_courses(session, basic_course, [first.id])
    withdraw_enrolment(session, coming, ANNA)
    assert enrolment_states(session, coming) == {ANNA: "withdrawn", BO: "waiting", CIA: "enrolled"}


def test_organiser_records_completions_of_waiting_and_withdrawn_members(
    session: Session, past: CourseSession
) -> None:
    enrol(session, past, ANNA, BO, GUEST)
    withdraw_enrolment(session, past, BO)
    requests = [
        SessionCompletionRequest(session_id=past.id, member_id=member_id, completed_on=PAST)
        for member_id in (BO, GUEST)
    ]
    outcomes = complete_courses(session, lambda unit: unit == "1280", requests)
    assert [outcome.status for outcome in outcomes] == ["created", "created"]


def test_cancellation_withdraws_every_kind_of_offer(
    session: Session, coming: CourseSession
) -> None:
    enrol(session, coming, ANNA)
    request = OfferRequest(member_id=BO, session_id=coming.id, offered_on=TODAY)
    record_offer(session, lambda _: True, request)
    mail_offer(session, coming.id, CIA)
    assert {status(session, member_id) for member_id in (ANNA, BO, CIA)} == {"met"}

    cancel_session(session, coming, "too_few")
    mail_offer(session, coming.id, GUEST)
    assert {status(session, member_id) for member_id in (ANNA, BO, CIA, GUEST)} == {"open"}


def test_seat_in_another_session_still_counts_after_a_cancellation(
    session: Session, tree: Tree, basic_course: Course, coming: CourseSession
) -> None:
    enrol(session, coming, ANNA)
    enrol(session, plan_day(session, tree, basic_course, COMING), ANNA)
    cancel_session(session, coming, "too_few")
    assert status(session, ANNA) == "met"


def test_offer_of_self_paced_course_counts_after_it_closes(session: Session, tree: Tree) -> None:
    course = make.course(session, tree, always_open=True)
    change_course(session, course, CourseChange(always_open=False))
    mail_offer(session, course.id, ANNA)
    assert status(session, ANNA) == "met"


def test_session_cannot_end_before_one_of_its_offers(
    session: Session, coming: CourseSession
) -> None:
    enrol(session, coming, ANNA)
    change(session, coming, starts_on=TODAY)
    with pytest.raises(Conflict, match="plan another"):
        change(session, coming, starts_on=PAST)


def test_postponed_session_frees_the_seats_of_those_who_have_left(
    session: Session, past: CourseSession
) -> None:
    enrol(session, past, ANNA, BO, CIA)
    deliver(session, [make.left(TODAY, ANNA), make.erased(BO)])
    change(session, past, starts_on=COMING)
    assert enrolment_states(session, past) == {
        ANNA: "withdrawn",
        None: "withdrawn",
        CIA: "enrolled",
    }


def test_session_cannot_start_after_one_of_its_completions(
    session: Session, past: CourseSession
) -> None:
    make.record_completion(session, past, ANNA, PAST)
    with pytest.raises(Conflict, match="Void"):
        change(session, past, starts_on=PAST + timedelta(days=1))


def test_new_mode_is_announced_as_a_move(session: Session, coming: CourseSession) -> None:
    change(session, coming, mode="remote")
    assert coming.mode == "remote"
    assert make.published(session)[-1][0] == "session_moved"


def test_new_day_must_agree_with_the_times(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    with pytest.raises(Invalid) as refused:
        change(session, make.plan(session, tree, basic_course), starts_on=COMING)
    assert list(refused.value.errors) == ["starts_on"]
