"""Tests that corrections from the membership service apply in any event order."""

from datetime import date, timedelta
from itertools import permutations
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.events.event import Event
from infra.organisation.tree import Tree
from services.training.enrolments.models import Enrolment
from services.training.obligations.models import Obligation
from tests.training import sample_courses
from tests.training.sample_events import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    joined,
    left,
    membership_event,
    merged,
    offered,
    one,
    resigned,
    states,
)

JOINED, LEFT = date(2026, 1, 31), date(2026, 2, 20)
POST = UUID("33333333-3333-4333-8333-333333333333")
OPEN = {INTRODUCTION: "open", EDUCATION: "open"}


def revised(event: Event, revision: int = 1, **changes: Any) -> Event:
    """Return the event as republished after a correction, with a new id and revision."""
    return event._replace(id=uuid4(), data={**event.data, **changes, "revision": revision})


def unmerged(member_id: UUID = MEMBER, into_id: UUID = OTHER) -> Event:
    both = {"member_id": member_id, "into_id": into_id, "revision": 1}
    return membership_event("merge_voided", both)


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_voided_leave_keeps_obligations_open_in_any_order(
    session: Session, order: tuple[int, ...]
) -> None:
    facts = [joined(JOINED), left(LEFT), revised(joined(JOINED))]
    for index in order:
        deliver(session, [facts[index]])

    assert states(session) == OPEN


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_corrected_leave_cancels_obligations_in_any_order(
    session: Session, order: tuple[int, ...]
) -> None:
    facts = [left(LEFT), revised(joined(JOINED)), revised(left(LEFT))]
    for index in order:
        deliver(session, [facts[index]])

    assert set(states(session).values()) == {"cancelled"}


def test_corrected_join_updates_obligation_unit_and_date(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offered(session, date(2026, 2, 1))

    deliver(session, [revised(joined(JOINED, unit="1281"))])
    assert (one(session, EDUCATION).unit, one(session, EDUCATION).status) == ("1281", "met")

    earlier = JOINED - timedelta(days=10)
    deliver(session, [revised(joined(earlier, unit="1281"), 2)])
    rows = session.query(Obligation).filter_by(kind=EDUCATION).all()
    assert {(each.opened_on, each.status) for each in rows} == {
        (JOINED, "cancelled"),
        (earlier, "met"),
    }


def test_voiding_leave_restores_enrolments(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    course = sample_courses.course(session, tree)
    day = clock.today() + timedelta(days=20)
    free = sample_courses.plan_day(session, tree, course, day)
    full = sample_courses.plan_day(session, tree, course, day, capacity=1)
    for held in (free, full):
        sample_courses.enrol(session, held, MEMBER)
    sample_courses.enrol(session, full, OTHER)

    deliver(session, [left(clock.today())])
    assert sample_courses.states(session, free) == {MEMBER: "withdrawn"}
    deliver(session, [revised(joined(JOINED))])

    assert sample_courses.states(session, free) == {MEMBER: "enrolled"}
    assert sample_courses.states(session, full) == {MEMBER: "waiting", OTHER: "enrolled"}


def test_correcting_leave_date_does_not_restore_enrolment(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    course = sample_courses.course(session, tree)
    held = sample_courses.plan_day(session, tree, course, clock.today() + timedelta(days=20))
    sample_courses.enrol(session, held, MEMBER)
    deliver(session, [left(clock.today())])

    deliver(session, [revised(left(clock.today() - timedelta(days=1)))])
    deliver(session, [revised(joined(JOINED))])

    assert sample_courses.states(session, held) == {MEMBER: "withdrawn"}


def test_voiding_merge_restores_both_members_obligations(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER), elected(JOINED, POST)])
    offered(session, date(2026, 2, 1))
    course = sample_courses.course(session, tree)
    held = sample_courses.plan_day(session, tree, course, clock.today() + timedelta(days=20))
    sample_courses.enrol(session, held, MEMBER)
    before = states(session), states(session, OTHER)
    deliver(session, [merged()])
    assert before != (states(session), states(session, OTHER))

    deliver(session, [unmerged()])
    deliver(session, [revised(joined(JOINED))])

    assert states(session) == before[0]
    assert states(session, OTHER) == before[1] | {"leader_education": "cancelled"}
    assert session.query(Enrolment).one().member_id == MEMBER


def test_voided_post_cancels_leader_education_until_republished(session: Session) -> None:
    post = elected(JOINED, POST)
    deliver(session, [post, resigned(LEFT, POST)])
    void = {**post.data, "revision": 1}
    del void["started_on"]

    deliver(session, [membership_event("assignment_voided", void)])
    assert states(session) == {"leader_education": "cancelled"}
    deliver(session, [revised(post)])
    assert states(session) == {"leader_education": "open"}
