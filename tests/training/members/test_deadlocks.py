"""Whoever frees a seat locks the next in line's obligations, and must not deadlock over them."""

from datetime import date
from functools import partial
from uuid import UUID, uuid4

import pytest

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from services.training.courses.models import CourseSession
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.known_members import lock_and_follow_merges
from services.training.obligations.offer_withdrawals import withdraw_offer
from tests.support.concurrency import run_interrupted
from tests.training import factories as make

pytestmark = pytest.mark.usefixtures("fixed_now")

JOINED = date(2026, 1, 31)
OBLIGATION_LOCK = "FROM obligation.*FOR UPDATE"


def plan_one_seat(database: Database, *members: UUID) -> CourseSession:
    """Plan a course session in which the first member has the seat, and the others wait."""
    with database.transaction() as session:
        tree = load_tree(session)
        course = make.course(session, tree, title=f"Kurs {uuid4()}")
        course_session = make.plan(session, tree, course, capacity=1)
        make.enrol(session, course_session, *members)
        return course_session


def withdraw_mistake(database: Database, planned: CourseSession, member_id: UUID) -> None:
    with database.transaction() as session:
        lock_and_follow_merges(session, [member_id])
        course_session = get_row(session, CourseSession, planned.id, lock=True)
        offer_id = withdraw_enrolment(session, course_session, member_id).offer_id
        assert offer_id
        withdraw_offer(session, lambda _: True, offer_id)


def seated(database: Database, course_session: CourseSession) -> list[UUID | None]:
    with database.read_only() as session:
        states = make.enrolment_states(session, course_session)
    return [member_id for member_id, state in states.items() if state == "enrolled"]


def test_two_members_can_free_a_seat_for_each_other_at_once(postgresql: Database) -> None:
    anna, bo = uuid4(), uuid4()
    with postgresql.transaction() as session:
        make.deliver(session, [make.joined(JOINED, anna), make.joined(JOINED, bo)])
    of_anna = plan_one_seat(postgresql, anna, bo)
    of_bo = plan_one_seat(postgresql, bo, anna)

    run_interrupted(
        postgresql,
        partial(withdraw_mistake, postgresql, of_anna, anna),
        partial(withdraw_mistake, postgresql, of_bo, bo),
        after=OBLIGATION_LOCK,
    )

    assert seated(postgresql, of_anna) == [bo]
    assert seated(postgresql, of_bo) == [anna]


def test_batch_of_corrections_does_not_deadlock_with_a_withdrawal(postgresql: Database) -> None:
    anna, bo, cilla = uuid4(), uuid4(), uuid4()
    joinings = [make.joined(JOINED, member_id) for member_id in (anna, bo, cilla)]
    with postgresql.transaction() as session:
        make.deliver(session, joinings)
    course_session = plan_one_seat(postgresql, anna, bo, cilla)
    with postgresql.transaction() as session:
        make.deliver(session, [make.left(make.NOW.date(), cilla)])

    def correct_bo_and_reinstate_cilla() -> None:
        with postgresql.transaction() as session:
            make.deliver(session, [make.revised(joining) for joining in joinings[1:]])

    run_interrupted(
        postgresql,
        correct_bo_and_reinstate_cilla,
        partial(withdraw_mistake, postgresql, course_session, anna),
        after=OBLIGATION_LOCK,
    )

    assert seated(postgresql, course_session) == [bo]
