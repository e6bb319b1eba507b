"""Tests for enrolments after members leave or are merged, and for whose names are read."""

from datetime import date, timedelta

import pytest
from sqlalchemy.orm import Session

from infra.contracts.privacy import SeatsRequest
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.members.privacy import find_seats
from tests.training.factories import (
    course,
    deliver,
    enrol,
    enrolment_states,
    join,
    left,
    merged,
    people,
    plan,
    plan_day,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

ANNA, BO, CIA, DAG = people(4)


def test_waiting_list_skips_former_members(session: Session, tree: Tree) -> None:
    join(session, ANNA, BO, CIA, DAG)
    course_session = plan(session, tree, course(session, tree), capacity=2)
    enrol(session, course_session, ANNA, BO, CIA, DAG)
    deliver(session, [left(date(2026, 6, 1), CIA)])
    withdraw_enrolment(session, course_session, ANNA)
    assert enrolment_states(session, course_session) == {
        ANNA: "withdrawn",
        BO: "enrolled",
        CIA: "withdrawn",
        DAG: "enrolled",
    }


def test_merge_moves_old_enrolments_to_surviving_member(session: Session, tree: Tree) -> None:
    join(session, ANNA, BO)
    course_session = plan_day(session, tree, course(session, tree), date(2023, 5, 20))
    enrol(session, course_session, ANNA)
    deliver(session, [merged(ANNA, BO)])
    assert enrolment_states(session, course_session) == {BO: "enrolled"}


@pytest.mark.parametrize(("days", "named"), [(-1, [ANNA]), (90, [ANNA, BO]), (91, [])])
def test_names_of_participants_are_read_for_90_days(
    session: Session, tree: Tree, days: int, named: list[object]
) -> None:
    join(session, ANNA, BO, CIA)
    day = clock.today() - timedelta(days=days)
    held = plan_day(session, tree, course(session, tree), day, capacity=1)
    enrol(session, held, ANNA, BO)
    request = SeatsRequest(session_id=held.id, members=[ANNA, BO, CIA])
    assert sorted(find_seats(session, request).members) == named
