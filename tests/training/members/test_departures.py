"""Tests that a member who leaves loses their enrolments."""

from datetime import date, timedelta

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.courses.models import CourseSession
from tests.training.factories import (
    LONG_AGO,
    NOW,
    course,
    deliver,
    enrol,
    enrolment_states,
    join,
    joined,
    left,
    people,
    plan,
    record_completion,
    revised,
)

pytestmark = pytest.mark.slow

ANNA, BO = people(2)
TODAY = date(2026, 6, 1)
BEGUN = {"starts_at": NOW - timedelta(days=10), "ends_at": NOW + timedelta(days=30)}


@pytest.fixture(autouse=True)
def _members(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: NOW)
    join(session, ANNA, BO)


@pytest.fixture
def begun(session: Session, tree: Tree) -> CourseSession:
    return plan(session, tree, course(session, tree), capacity=1, **BEGUN)


def test_member_who_leaves_mid_course_loses_seat(session: Session, begun: CourseSession) -> None:
    enrol(session, begun, ANNA, BO)
    deliver(session, [left(TODAY, ANNA)])

    assert enrolment_states(session, begun) == {ANNA: "withdrawn", BO: "enrolled"}
    with pytest.raises(Invalid):
        enrol(session, begun, ANNA)


def test_completed_enrolment_survives_backdated_departure(
    session: Session, begun: CourseSession
) -> None:
    enrol(session, begun, ANNA)
    record_completion(session, begun, ANNA, TODAY)
    deliver(session, [left(date(2026, 1, 1), ANNA)])
    assert enrolment_states(session, begun) == {ANNA: "enrolled"}


def test_correcting_earlier_membership_does_not_cancel_current_signup(
    session: Session, tree: Tree
) -> None:
    left_on = date(2025, 1, 1)
    rejoin = joined(date(2025, 6, 1), ANNA, previous_left_on=left_on)
    deliver(session, [left(left_on, ANNA), rejoin])
    planned = plan(session, tree, course(session, tree), capacity=1)
    enrol(session, planned, ANNA, BO)

    for event in (joined(LONG_AGO, ANNA), left(left_on, ANNA, rejoined=True), rejoin):
        deliver(session, [revised(event)])

    assert enrolment_states(session, planned) == {ANNA: "enrolled", BO: "waiting"}


def test_rejoining_does_not_restore_enrolment(session: Session, tree: Tree) -> None:
    planned = plan(session, tree, course(session, tree))
    enrol(session, planned, ANNA)
    rejoin = joined(TODAY, ANNA, previous_left_on=TODAY)
    for event in (left(TODAY, ANNA), rejoin, revised(rejoin)):
        deliver(session, [event])
    assert enrolment_states(session, planned) == {ANNA: "withdrawn"}
