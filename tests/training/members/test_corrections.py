"""Tests that corrections from the membership service apply in any event order."""

from datetime import date, timedelta
from itertools import permutations
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation.held_roles import RoleData
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.training.enrolments.models import Enrolment
from services.training.obligations.models import Obligation
from tests.training import factories
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    get_obligation,
    joined,
    left,
    membership_event,
    merged,
    obligation_statuses,
    offer_training,
    resigned,
    revised,
)

JOINED = date(2026, 1, 31)
LEFT = date(2026, 2, 20)
OFFICE = UUID("33333333-3333-4333-8333-333333333333")
OPEN = {INTRODUCTION: "open", EDUCATION: "open"}


def unmerged(member_id: UUID = MEMBER, into_id: UUID = OTHER) -> Event[MergeData]:
    both = MergeData(member_id=member_id, into_id=into_id, revision=1)
    return membership_event("merge_voided", both)


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_obligations_stay_open_if_departure_is_voided(
    session: Session, order: tuple[int, ...]
) -> None:
    events = [joined(JOINED), left(LEFT), revised(joined(JOINED))]
    for index in order:
        deliver(session, [events[index]])

    assert obligation_statuses(session) == OPEN


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_correcting_departure_does_not_reopen_obligations(
    session: Session, order: tuple[int, ...]
) -> None:
    events = [left(LEFT), revised(joined(JOINED)), revised(left(LEFT))]
    for index in order:
        deliver(session, [events[index]])

    assert set(obligation_statuses(session).values()) == {"cancelled"}


def test_correcting_registration_updates_obligations(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, date(2026, 2, 1))

    deliver(session, [revised(joined(JOINED, unit="1281"))])
    assert get_obligation(session, EDUCATION).unit == "1281"
    assert get_obligation(session, EDUCATION).status == "met"

    earlier = JOINED - timedelta(days=10)
    deliver(session, [revised(joined(earlier, unit="1281"), 2)])
    rows = session.query(Obligation).filter_by(kind=EDUCATION).all()
    assert {(obligation.opened_on, obligation.status) for obligation in rows} == {
        (JOINED, "cancelled"),
        (earlier, "met"),
    }


def test_voiding_departure_restores_enrolments(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    course = factories.course(session, tree)
    day = clock.today() + timedelta(days=20)
    free = factories.plan_day(session, tree, course, day)
    full = factories.plan_day(session, tree, course, day, capacity=1)
    for course_session in (free, full):
        factories.enrol(session, course_session, MEMBER)
    factories.enrol(session, full, OTHER)

    deliver(session, [left(clock.today())])
    assert factories.enrolment_states(session, free) == {MEMBER: "withdrawn"}
    deliver(session, [revised(joined(JOINED))])

    assert factories.enrolment_states(session, free) == {MEMBER: "enrolled"}
    assert factories.enrolment_states(session, full) == {MEMBER: "waiting", OTHER: "enrolled"}


def test_correcting_departure_date_does_not_restore_enrolment(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    course = factories.course(session, tree)
    course_session = factories.plan_day(session, tree, course, clock.today() + timedelta(days=20))
    factories.enrol(session, course_session, MEMBER)
    deliver(session, [left(clock.today())])

    deliver(session, [revised(left(clock.today() - timedelta(days=1)))])
    deliver(session, [revised(joined(JOINED))])

    assert factories.enrolment_states(session, course_session) == {MEMBER: "withdrawn"}


def test_obligations_are_restored_when_merge_is_voided(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER), elected(JOINED, OFFICE)])
    offer_training(session, date(2026, 2, 1))
    course = factories.course(session, tree)
    course_session = factories.plan_day(session, tree, course, clock.today() + timedelta(days=20))
    factories.enrol(session, course_session, MEMBER)
    before = obligation_statuses(session), obligation_statuses(session, OTHER)
    deliver(session, [merged()])
    assert before != (obligation_statuses(session), obligation_statuses(session, OTHER))

    deliver(session, [unmerged()])
    deliver(session, [revised(joined(JOINED))])

    assert obligation_statuses(session) == before[0]
    assert obligation_statuses(session, OTHER) == before[1] | {"leader_education": "cancelled"}
    assert session.query(Enrolment).one().member_id == MEMBER


def test_voiding_elected_role_cancels_leader_education(session: Session) -> None:
    office = elected(JOINED, OFFICE)
    deliver(session, [office, resigned(LEFT, OFFICE)])
    void = from_attributes(RoleData, office.data, revision=1)

    deliver(session, [membership_event("role_voided", void)])
    assert obligation_statuses(session) == {"leader_education": "cancelled"}
    deliver(session, [revised(office)])
    assert obligation_statuses(session) == {"leader_education": "open"}
