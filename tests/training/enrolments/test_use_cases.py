"""Tests for enrolments, the waiting list, and members who leave."""

from datetime import date
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database.queries import get_row
from infra.programme.tree import Tree
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.queries import list_enrolments
from services.training.enrolments.schemas import EnrolmentsQuery
from services.training.enrolments.session_changes import cancel_session, update_participants
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.service import TrainingService
from tests.support.typed_requests import request_of
from tests.training.factories import (
    completions,
    course,
    create_enrolments,
    deliver,
    enrol,
    enrolment_states,
    erased,
    join,
    joined,
    left,
    merged,
    people,
    plan,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

ANNA, BO, CIA, DAG = people(4)
TODAY = date(2026, 6, 1)
PAST = {"starts_on": date(2026, 5, 20), "starts_at": None, "ends_at": None}


@pytest.fixture
def two_seat_session(session: Session, tree: Tree) -> CourseSession:
    """Create four members, and return a course session with two seats."""
    join(session, ANNA, BO, CIA, DAG)
    return plan(session, tree, course(session, tree), capacity=2)


def test_members_beyond_capacity_join_waiting_list(
    session: Session, two_seat_session: CourseSession
) -> None:
    assert enrol(session, two_seat_session, ANNA, BO, CIA) == ["enrolled", "enrolled", "waiting"]
    assert enrol(session, two_seat_session, DAG, ANNA) == ["waiting", "enrolled"]
    assert list(enrolment_states(session, two_seat_session)) == [ANNA, BO, CIA, DAG]


def test_enrolments_are_numbered_from_one_across_requests(
    session: Session, two_seat_session: CourseSession
) -> None:
    first = create_enrolments(session, two_seat_session, [BO, ANNA])
    second = create_enrolments(session, two_seat_session, [CIA])
    assert [enrolment.number for enrolment in first + second] == [1, 2, 3]


def test_repeated_enrolment_is_idempotent(
    session: Session, two_seat_session: CourseSession
) -> None:
    first = create_enrolments(session, two_seat_session, [ANNA])
    assert create_enrolments(session, two_seat_session, [ANNA]) == first
    assert enrolment_states(session, two_seat_session) == {ANNA: "enrolled"}


def test_withdrawal_gives_seat_to_first_waiting_member(
    session: Session, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, ANNA, BO, CIA, DAG)
    for _ in range(2):
        withdraw_enrolment(session, two_seat_session, ANNA)
    assert enrolment_states(session, two_seat_session) == {
        ANNA: "withdrawn",
        BO: "enrolled",
        CIA: "enrolled",
        DAG: "waiting",
    }
    assert enrol(session, two_seat_session, ANNA) == ["waiting"]
    assert list(enrolment_states(session, two_seat_session)) == [BO, CIA, DAG, ANNA]


def test_withdrawing_unenrolled_member_raises_not_found(
    session: Session, two_seat_session: CourseSession
) -> None:
    with pytest.raises(NotFound):
        withdraw_enrolment(session, two_seat_session, ANNA)


def test_capacity_cannot_drop_below_number_enrolled(
    session: Session, tree: Tree, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, ANNA, BO, CIA, DAG)
    assert change_session(
        session, tree, two_seat_session, request_of(SessionChange, {"capacity": 3})
    )
    update_participants(session, two_seat_session)
    assert list(enrolment_states(session, two_seat_session).values()) == ["enrolled"] * 3 + [
        "waiting"
    ]
    change_session(session, tree, two_seat_session, request_of(SessionChange, {"capacity": 2}))
    with pytest.raises(Conflict):
        update_participants(session, two_seat_session)


@pytest.mark.parametrize("gone", [True, False], ids=["left", "unknown"])
def test_whole_enrolment_request_fails_if_one_member_is_invalid(
    session: Session, two_seat_session: CourseSession, gone: bool
) -> None:
    if gone:
        deliver(session, [left(TODAY, BO)])
    with pytest.raises(Invalid) as refused, session.begin_nested():
        enrol(session, two_seat_session, ANNA, BO if gone else uuid4())
    # Both cases get the same error, so the response does not reveal that someone was a member.
    problem = "The id belongs to no member on the day of the session."
    assert refused.value.errors == {"member_ids.1": [problem]}
    assert enrolment_states(session, two_seat_session) == {}


def test_missing_prerequisite_is_named_in_enrolment_error(session: Session, tree: Tree) -> None:
    join(session, ANNA)
    first = course(session, tree)
    before = plan(session, tree, first, **PAST, mode="physical")
    course_session = plan(session, tree, course(session, tree, first.id))
    with pytest.raises(Invalid) as refused:
        enrol(session, course_session, ANNA)
    (message,) = refused.value.errors["member_ids.0"]
    assert str(first.id) in message

    enrol(session, before, ANNA)
    record_completion(session, before, ANNA, TODAY)
    assert enrol(session, course_session, ANNA) == ["enrolled"]


def test_everyone_is_withdrawn_when_session_is_cancelled(
    session: Session, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, ANNA, BO, CIA)
    cancel_session(session, two_seat_session, "too_few")
    assert set(enrolment_states(session, two_seat_session).values()) == {"withdrawn"}
    with pytest.raises(Conflict):
        enrol(session, two_seat_session, DAG)
    cancel_session(session, two_seat_session, "too_few")
    with pytest.raises(Conflict):
        cancel_session(session, two_seat_session, "illness")


def test_completion_prevents_withdrawing_enrolment_or_cancelling_session(
    session: Session, tree: Tree
) -> None:
    join(session, ANNA)
    course_session = plan(session, tree, course(session, tree), **PAST)
    enrol(session, course_session, ANNA)
    record_completion(session, course_session, ANNA, TODAY)
    with pytest.raises(Conflict):
        withdraw_enrolment(session, course_session, ANNA)
    with pytest.raises(Conflict):
        cancel_session(session, course_session, "other")


def test_upcoming_seats_are_freed_when_member_leaves(
    session: Session, tree: Tree, two_seat_session: CourseSession
) -> None:
    past = plan(session, tree, course(session, tree), **PAST)
    enrol(session, past, ANNA)
    enrol(session, two_seat_session, ANNA, BO, CIA)
    for _ in range(2):
        deliver(session, [left(TODAY, ANNA)])
    assert enrolment_states(session, two_seat_session) == {
        ANNA: "withdrawn",
        BO: "enrolled",
        CIA: "enrolled",
    }
    assert enrolment_states(session, past) == {ANNA: "enrolled"}


def test_rejoined_member_stays_enrolled_if_old_departure_arrives_late(
    session: Session, two_seat_session: CourseSession
) -> None:
    before = date(2026, 3, 1)
    deliver(session, [joined(date(2026, 4, 1), ANNA, previous_left_on=before)])
    enrol(session, two_seat_session, ANNA)
    deliver(session, [left(before, ANNA)])
    assert enrolment_states(session, two_seat_session) == {ANNA: "enrolled"}


def test_former_member_can_be_enrolled_in_session_predating_departure(
    session: Session, tree: Tree, two_seat_session: CourseSession
) -> None:
    past = plan(session, tree, get_row(session, Course, two_seat_session.course_id), **PAST)
    deliver(session, [left(date(2026, 5, 25), ANNA), left(date(2026, 5, 20), BO)])
    assert enrol(session, past, ANNA) == ["enrolled"]
    with pytest.raises(Invalid):
        enrol(session, past, BO)


def test_merging_two_enrolled_members_frees_one_seat(
    session: Session, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, ANNA, BO, CIA, DAG)
    deliver(session, [merged(DAG, BO), merged(ANNA, BO)])
    assert enrolment_states(session, two_seat_session) == {
        BO: "enrolled",
        None: "withdrawn",
        CIA: "enrolled",
    }


def test_merge_moves_enrolments_and_completions_to_surviving_member(
    session: Session, tree: Tree, two_seat_session: CourseSession
) -> None:
    past = plan(session, tree, get_row(session, Course, two_seat_session.course_id), **PAST)
    enrol(session, past, ANNA)
    record_completion(session, past, ANNA, TODAY)
    enrol(session, two_seat_session, ANNA)
    for _ in range(2):
        deliver(session, [merged(ANNA, BO)])
    assert (
        enrolment_states(session, two_seat_session)
        == enrolment_states(session, past)
        == {BO: "enrolled"}
    )
    assert list(completions(session)) == [(BO, two_seat_session.course_id)]
    # The merged member's old id still works and resolves to the target member.
    assert enrol(session, two_seat_session, ANNA, BO) == ["enrolled"] * 2
    withdraw_enrolment(session, two_seat_session, ANNA)
    # The enrolment that was made for Bo's own record is set aside, for an undo of the merge.
    assert enrolment_states(session, two_seat_session) == {BO: "withdrawn", None: "withdrawn"}


def test_seat_is_freed_when_participant_is_merged_into_former_member(
    session: Session, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, ANNA, CIA, DAG)
    deliver(session, [left(TODAY, BO)])
    deliver(session, [merged(ANNA, BO)])
    assert enrolment_states(session, two_seat_session) == {
        BO: "withdrawn",
        CIA: "enrolled",
        DAG: "enrolled",
    }


def test_erasure_removes_member_id_from_enrolments(
    session: Session, tree: Tree, two_seat_session: CourseSession
) -> None:
    past = plan(session, tree, course(session, tree), **PAST)
    enrol(session, past, ANNA)
    enrol(session, two_seat_session, ANNA, BO, CIA)
    for _ in range(2):
        event = erased(ANNA)
        TrainingService().erase_members(session, [event])
    assert enrolment_states(session, past) == {None: "enrolled"}
    assert enrolment_states(session, two_seat_session) == {
        None: "withdrawn",
        BO: "enrolled",
        CIA: "enrolled",
    }


def test_enrolments_are_listed_in_enrolment_order(
    session: Session, two_seat_session: CourseSession
) -> None:
    enrol(session, two_seat_session, CIA, ANNA, BO)
    query = {"state": None, "limit": 2, "cursor": None}
    first = list_enrolments(session, two_seat_session, request_of(EnrolmentsQuery, query))
    rest = list_enrolments(
        session, two_seat_session, request_of(EnrolmentsQuery, {**query, "cursor": first.next})
    )
    waiting = list_enrolments(
        session, two_seat_session, request_of(EnrolmentsQuery, {**query, "state": "waiting"})
    )
    assert [enrolment.member_id for enrolment in (*first.items, *rest.items)] == [CIA, ANNA, BO]
    assert [enrolment.member_id for enrolment in waiting.items] == [BO]


def test_merged_member_takes_one_seat_despite_two_ids(
    session: Session, two_seat_session: CourseSession
) -> None:
    deliver(session, [merged(ANNA, BO)])
    assert enrol(session, two_seat_session, ANNA, BO, CIA) == ["enrolled"] * 3
    assert list(enrolment_states(session, two_seat_session)) == [BO, CIA]
