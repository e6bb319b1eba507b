"""Two requests for one session at the same time, on PostgreSQL."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.errors import Invalid
from infra.organisation import units
from services.training.courses.models import Course
from services.training.courses.use_cases import require_courses
from services.training.enrolments.use_cases import enrol_members, withdraw_enrolment
from services.training.members.locks import lock_known_members
from services.training.sessions.models import CourseSession
from tests.databases import copied, new_database
from tests.membership.concurrency import during
from tests.servers import PostgresServer
from tests.training.sample_courses import (
    NOW,
    course,
    done,
    enrol,
    join,
    people,
    plan,
    plan_day,
    states,
)
from tests.training.sample_events import UNITS, deliver, elected, left, merged, one

NAME = "training_enrolments"
ANNA, BO, CIA = people(3)


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    made = new_database(copied(databases, NAME, "training"), "training")
    with made.transaction() as session:
        units.copy(session, UNITS)
    yield made
    made.close()


@pytest.fixture
def database(shared: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The database without courses, and with some members."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    tables = "course, course_requirement, planned_course, course_session, enrolment, completion"
    with shared.transaction() as session:
        session.execute(text(f"TRUNCATE {tables}, obligation, leave_seen, double_seen, outbox"))
        join(session, *people(24))
    return shared


def planned(database: Database, capacity: int) -> UUID:
    with database.transaction() as session:
        tree = units.load_tree(session)
        return plan(session, tree, course(session, tree), capacity=capacity).id


def enrolling(session_id: UUID, member_id: UUID) -> Callable[[Session], str]:
    """Enrols a member as the route does; returns the state."""

    def work(session: Session) -> str:
        who = lock_known_members(session, [member_id])
        held = get_row(session, CourseSession, session_id, lock=True)
        return enrol_members(session, held, list(who.values()))[0].state

    return work


def giving_up(session_id: UUID, member_id: UUID) -> Callable[[Session], str]:
    """Withdraws a member as the route does."""

    def work(session: Session) -> str:
        held = get_row(session, CourseSession, session_id, lock=True)
        return withdraw_enrolment(session, held, member_id).state

    return work


def found(database: Database, session_id: UUID) -> dict[UUID | None, str]:
    with database.read_only() as session:
        return states(session, get_row(session, CourseSession, session_id))


def test_of_two_who_want_the_last_place_one_waits(database: Database) -> None:
    session_id = planned(database, 1)

    second = during(database, enrolling(session_id, ANNA), enrolling(session_id, BO))

    assert second.result() == "waiting"
    assert found(database, session_id) == {ANNA: "enrolled", BO: "waiting"}


def test_of_many_at_once_as_many_get_a_place_as_there_are(database: Database) -> None:
    session_id = planned(database, 5)

    def enrol_one(member_id: UUID) -> str:
        with database.transaction() as session:
            return enrolling(session_id, member_id)(session)

    with ThreadPoolExecutor(8) as pool:
        got = list(pool.map(enrol_one, people(24)))

    assert (got.count("enrolled"), got.count("waiting")) == (5, 19)
    assert list(found(database, session_id).values()) == ["enrolled"] * 5 + ["waiting"] * 19


def test_the_place_that_is_just_given_up_is_had_by_one(database: Database) -> None:
    session_id = planned(database, 1)
    with database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), ANNA, BO)

    second = during(database, giving_up(session_id, ANNA), enrolling(session_id, CIA))

    assert second.result() == "waiting"
    assert found(database, session_id) == {ANNA: "withdrawn", BO: "enrolled", CIA: "waiting"}


def test_who_leaves_while_being_enrolled_keeps_no_place(database: Database) -> None:
    session_id = planned(database, 1)
    leave = left(NOW.date(), ANNA)

    during(database, enrolling(session_id, ANNA), lambda session: deliver(session, [leave]))
    with pytest.raises(Invalid), database.transaction() as session:
        enrolling(session_id, ANNA)(session)

    assert found(database, session_id) == {ANNA: "withdrawn"}


def test_who_turns_out_to_be_another_while_being_enrolled_is_so_once(database: Database) -> None:
    session_id = planned(database, 2)
    with database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), BO)
    merge = merged(ANNA, BO)

    during(database, enrolling(session_id, ANNA), lambda session: deliver(session, [merge]))

    assert found(database, session_id) == {BO: "enrolled", None: "withdrawn"}


@pytest.mark.parametrize("post_first", [True, False])
def test_a_course_completed_while_a_post_begins_meets_what_it_entitles_to(
    database: Database, post_first: bool
) -> None:
    with database.transaction() as session:
        tree = units.load_tree(session)
        leaders = course(session, tree, kind="leader_education")
        session_id = plan_day(session, tree, leaders, NOW.date()).id
        enrol(session, get_row(session, CourseSession, session_id), ANNA)

    def complete(session: Session) -> None:
        lock_known_members(session, [ANNA])
        done(session, get_row(session, CourseSession, session_id, lock=True), ANNA, NOW.date())

    def elect(session: Session) -> None:
        deliver(session, [elected(NOW.date(), uuid4(), ANNA)])

    during(database, *((elect, complete) if post_first else (complete, elect))).result()

    with database.read_only() as session:
        assert one(session, "leader_education", ANNA).status == "met"


def test_two_courses_do_not_come_to_require_one_another(database: Database) -> None:
    with database.transaction() as session:
        tree = units.load_tree(session)
        first, second = (course(session, tree).id for _ in range(2))

    def requiring(one: UUID, other: UUID) -> Callable[[Session], None]:
        def work(session: Session) -> None:
            require_courses(session, get_row(session, Course, one, lock=True), [other])

        return work

    refused = during(database, requiring(first, second), requiring(second, first))

    assert isinstance(refused.exception(), Invalid)
