"""Tests that enrolling a member in a course counts as offering them that training."""

from datetime import timedelta

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.courses.models import CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.obligations.offer_withdrawals import withdraw_offer
from tests.support.switches import count_switches
from tests.training.factories import (
    EDUCATION,
    MEMBER,
    NOW,
    OTHER,
    course,
    create_enrolments,
    deliver,
    enrol,
    get_obligation,
    joined,
    obligation_statuses,
    people,
    plan,
    plan_day,
)

pytestmark = pytest.mark.slow

TODAY = NOW.date()


@pytest.fixture
def one_seat_session(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> CourseSession:
    """A session of the member education course, with one seat."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    deliver(
        session, [joined(TODAY - timedelta(days=10), member_id) for member_id in (MEMBER, OTHER)]
    )
    return plan(session, tree, course(session, tree), capacity=1)


def test_waitlisted_member_gets_training_offer_only_when_enrolled(
    session: Session, one_seat_session: CourseSession
) -> None:
    enrol(session, one_seat_session, MEMBER, OTHER)
    assert get_obligation(session, EDUCATION).offered_on == TODAY
    assert obligation_statuses(session, OTHER)[EDUCATION] == "open"

    withdraw_enrolment(session, one_seat_session, MEMBER)
    assert obligation_statuses(session)[EDUCATION] == "met"
    assert obligation_statuses(session, OTHER)[EDUCATION] == "met"


def test_obligation_is_reopened_when_offer_from_enrolment_is_withdrawn(
    session: Session, one_seat_session: CourseSession
) -> None:
    (enrolment,) = create_enrolments(session, one_seat_session, [MEMBER])
    assert enrolment.offer_id is not None
    withdraw_offer(session, lambda _: True, enrolment.offer_id)
    assert obligation_statuses(session)[EDUCATION] == "open"


def test_enrolling_in_past_session_creates_no_training_offer(
    session: Session, tree: Tree, one_seat_session: CourseSession
) -> None:
    past = plan_day(session, tree, course(session, tree), TODAY - timedelta(days=5))
    (enrolment,) = create_enrolments(session, past, [MEMBER])
    assert enrolment.offer_id is None
    assert obligation_statuses(session)[EDUCATION] == "open"


@pytest.mark.usefixtures("one_seat_session")
def test_bulk_enrolment_does_not_block_other_requests(session: Session, tree: Tree) -> None:
    members = people(202)
    deliver(session, [joined(TODAY - timedelta(days=10), member_id) for member_id in members])
    planned = plan(session, tree, course(session, tree), capacity=201)
    with count_switches() as switches:
        assert enrol(session, planned, *members) == [*["enrolled"] * 201, "waiting"]
    # There is one pause between consecutive chunks. Enrolments take two chunks, offers three and
    # enrolment updates two.
    assert switches.call_count == 1 + 2 + 1
    assert len(set(session.scalars(select(Enrolment.offer_id))) - {None}) == 201
