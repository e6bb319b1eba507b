"""A member's own courses."""

from dataclasses import replace
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, NotFound, TooManyRequests
from infra.programme.tree import Tree
from services.training.courses.models import Course
from services.training.enrolments.own_courses import (
    OwnSession,
    enrol_self,
    list_own_courses,
    withdraw_self,
)
from tests.support.limits import allow_once
from tests.training.factories import (
    LONG_AGO,
    NOW,
    course,
    deliver,
    enrol,
    enrolment_states,
    join,
    left,
    people,
    plan,
    plan_day,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now", "_members"), pytest.mark.slow]

ANNA, BO = people(2)
LINK = "https://example.se/rum"
HELD_ON = LONG_AGO.replace(year=2023)


@pytest.fixture
def _members(session: Session) -> None:
    join(session, ANNA, BO)


def shown(session: Session, tree: Tree, member_id: UUID) -> dict[UUID, OwnSession]:
    return {
        course_session.id: course_session
        for course_session in list_own_courses(session, tree, member_id, "1280").sessions
    }


def test_link_is_shown_only_with_a_seat(session: Session, tree: Tree, basic_course: Course) -> None:
    def seen(member_id: UUID) -> OwnSession:
        return shown(session, tree, member_id)[remote.id]

    remote = plan(session, tree, basic_course, mode="remote", link=LINK, capacity=1)
    for_anna = seen(ANNA)
    assert for_anna.state is None
    assert for_anna.link is None
    assert for_anna.free_seats == 1

    for member_id in (ANNA, BO):
        enrol_self(session, tree, member_id, remote.id)
    for_anna = seen(ANNA)
    assert for_anna.state == "enrolled"
    assert for_anna.link == LINK
    assert for_anna.free_seats == 0
    for_bo = seen(BO)
    assert for_bo.state == "waiting"
    assert for_bo.link is None
    assert for_bo.free_seats == 0

    withdraw_self(session, ANNA, remote.id)
    for_anna = seen(ANNA)
    assert for_anna.state is None
    assert for_anna.link is None
    assert for_anna.free_seats == 0
    for_bo = seen(BO)
    assert for_bo.state == "enrolled"
    assert for_bo.link == LINK
    assert for_bo.free_seats == 0


def test_closed_session_is_only_for_members_below_its_unit(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    districts, neighbours = (
        plan(session, tree, basic_course, unit=unit, open=False) for unit in ("skane", "1281")
    )
    assert set(shown(session, tree, ANNA)) == {districts.id}
    assert enrol_self(session, tree, ANNA, districts.id).state == "enrolled"
    with pytest.raises(NotFound):
        enrol_self(session, tree, ANNA, neighbours.id)
    with pytest.raises(NotFound):
        withdraw_self(session, BO, districts.id)
    assert enrolment_states(session, districts) == {ANNA: "enrolled"}


def test_next_session_is_nearest_with_free_seat(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    def next_id() -> UUID | None:
        return list_own_courses(session, tree, ANNA, "1280").next_session_id

    plan(session, tree, course(session, tree, kind="academy"))
    plan(session, tree, basic_course, mode="remote", link=LINK)
    lund = plan(session, tree, basic_course, unit="1281")
    home = plan(session, tree, basic_course, capacity=1)
    assert next_id() == home.id
    enrol(session, home, BO)
    assert next_id() == lund.id
    assert shown(session, tree, ANNA)[lund.id].km == 16
    record_completion(session, plan_day(session, tree, basic_course, HELD_ON), ANNA, HELD_ON)
    assert next_id() is None


def test_session_of_nearby_association_in_another_district_is_shown(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    lund = replace(tree.check_known("1281"), parent="other")
    district = replace(tree.check_known("skane"), code="other")
    association = replace(lund, code="1281-norr", kind="association", parent="1281")
    tree = Tree([*tree, district, lund, association])

    nearby = plan(session, tree, basic_course, unit=association.code, place=None)

    assert shown(session, tree, ANNA)[nearby.id].km == 16


def test_member_cannot_enrol_late_or_unprepared(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    past = plan_day(session, tree, basic_course, HELD_ON)
    advanced = plan(session, tree, course(session, tree, basic_course.id))
    assert shown(session, tree, ANNA)[advanced.id].required == ["Grundkurs"]
    for course_session in (past, advanced):
        with pytest.raises(Conflict):
            enrol_self(session, tree, ANNA, course_session.id)


def test_former_member_is_refused(session: Session, tree: Tree, basic_course: Course) -> None:
    deliver(session, [left(NOW.date(), ANNA)])
    with pytest.raises(Forbidden):
        enrol_self(session, tree, ANNA, plan(session, tree, basic_course).id)


def test_completed_course_is_listed(session: Session, tree: Tree, basic_course: Course) -> None:
    record_completion(session, plan_day(session, tree, basic_course, HELD_ON), ANNA, HELD_ON)
    (completed,) = list_own_courses(session, tree, ANNA, "1280").completed
    assert completed.title == basic_course.title
    assert completed.completed_on == HELD_ON


def test_enrolling_is_limited_but_withdrawing_is_not(
    session: Session, tree: Tree, basic_course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    course_session = plan(session, tree, basic_course)
    enrol_self(session, tree, ANNA, course_session.id)
    enrol_self(session, tree, ANNA, course_session.id)
    withdraw_self(session, ANNA, course_session.id)

    with pytest.raises(TooManyRequests):
        enrol_self(session, tree, ANNA, course_session.id)
