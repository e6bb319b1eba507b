"""Tests the events that tell participants of their seats, and of a changed session."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.programme.tree import Tree
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.session_changes import cancel_session, update_participants
from services.training.enrolments.use_cases import withdraw_enrolment
from tests.training import factories as make
from tests.training.factories import LONG_AGO, NOW, STARTS, deliver, enrol, plan

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

ANNA, BO, CILLA = make.people(3)


@pytest.fixture
def two_seats(session: Session, tree: Tree, basic_course: Course) -> CourseSession:
    make.join(session, ANNA, BO, CILLA)
    return plan(session, tree, basic_course, capacity=2)


def published(session: Session, name: str, field: str) -> list[Any]:
    return [data[field] for event_name, data in make.published(session) if event_name == name]


def change(session: Session, course_session: CourseSession, **changes: Any) -> None:
    change_session(session, units.load_tree(session), course_session, SessionChange(**changes))
    update_participants(session, course_session)


def test_new_enrolments_are_published_but_replays_are_not(
    session: Session, two_seats: CourseSession
) -> None:
    enrol(session, two_seats, ANNA, BO, CILLA)
    withdraw_enrolment(session, two_seats, ANNA)
    enrol(session, two_seats, ANNA, BO, CILLA)
    members = [str(member_id) for member_id in (ANNA, BO, CILLA, ANNA)]
    assert published(session, "enrolment_recorded", "member_id") == members
    assert published(session, "enrolment_recorded", "waiting") == [False, False, True, True]


def test_past_and_always_open_sessions_publish_no_enrolment(session: Session, tree: Tree) -> None:
    make.join(session, ANNA)
    course = make.course(session, tree, always_open=True)
    enrol(session, session.get_one(CourseSession, course.id), ANNA)
    enrol(session, make.plan_day(session, tree, course, NOW.date() - timedelta(days=1)), ANNA)
    assert published(session, "enrolment_recorded", "member_id") == []


WAYS_TO_FREE_A_SEAT: dict[str, Callable[[Session, CourseSession], object]] = {
    "withdrawal": lambda session, held: withdraw_enrolment(session, held, ANNA),
    "capacity": lambda session, held: change(session, held, capacity=3),
    "leave": lambda session, _: deliver(session, [make.left(NOW.date(), ANNA)]),
    "erasure": lambda session, _: deliver(session, [make.erased(ANNA)]),
    "merge": lambda session, _: deliver(session, [make.merged(CILLA, ANNA)]),
}


@pytest.mark.parametrize("way", WAYS_TO_FREE_A_SEAT)
def test_every_seat_from_the_waiting_list_is_published(
    session: Session, two_seats: CourseSession, way: str
) -> None:
    enrol(session, two_seats, ANNA, CILLA, BO)
    WAYS_TO_FREE_A_SEAT[way](session, two_seats)
    assert published(session, "seat_assigned", "member_id") == [str(BO)]


@pytest.mark.parametrize("way", WAYS_TO_FREE_A_SEAT)
def test_only_a_lost_seat_is_published_as_released(
    session: Session, two_seats: CourseSession, way: str
) -> None:
    enrol(session, two_seats, ANNA, CILLA, BO)
    withdraw_enrolment(session, two_seats, BO)
    for _ in range(2):
        WAYS_TO_FREE_A_SEAT[way](session, two_seats)
    has_lost = way in ("withdrawal", "leave")
    assert published(session, "seat_released", "member_id") == [str(ANNA)] * has_lost


@pytest.mark.parametrize(
    ("enrolled", "released"),
    [([CILLA], [str(ANNA)]), ([CILLA, ANNA], []), ([ANNA, CILLA], [])],
)
def test_voided_merge_releases_the_seat_that_the_survivor_gives_back(
    session: Session, two_seats: CourseSession, enrolled: list[UUID], released: list[str]
) -> None:
    enrol(session, two_seats, *enrolled)
    merge = make.merged(CILLA, ANNA)
    deliver(session, [merge])
    deliver(session, [make.membership_event("merge_voided", replace(merge.data, revision=9))])
    assert published(session, "seat_released", "member_id") == released


def test_restored_enrolment_is_recorded_again(session: Session, two_seats: CourseSession) -> None:
    enrol(session, two_seats, ANNA)
    deliver(session, [make.left(NOW.date(), ANNA)])
    deliver(session, [make.revised(make.joined(LONG_AGO, ANNA))])
    assert published(session, "enrolment_recorded", "waiting") == [False, False]
    assert published(session, "seat_assigned", "member_id") == []


def test_moves_and_cancellation_are_published_with_their_versions(
    session: Session, two_seats: CourseSession
) -> None:
    change(session, two_seats, capacity=5, open=False)
    change(session, two_seats, address="Folkets hus")
    change(session, two_seats, starts_at=STARTS + timedelta(hours=1))
    for _ in range(2):
        cancel_session(session, two_seats, "weather")
    assert published(session, "session_moved", "version") == [3, 4]
    assert published(session, "session_cancelled", "version") == [5]
