"""Tests for concurrent enrolment and course requests on PostgreSQL."""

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
    database = new_database(copied(databases, NAME, "training"), "training")
    with database.transaction() as session:
        units.copy(session, UNITS)
    yield database
    database.close()


@pytest.fixture
def database(shared: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The shared database, reset to have 24 members and no courses."""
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
    """Return a function that enrols a member as the route does and returns the state."""

    def work(session: Session) -> str:
        current_ids = lock_known_members(session, [member_id])
        held = get_row(session, CourseSession, session_id, lock=True)
        return enrol_members(session, held, list(current_ids.values()))[0].state

    return work


def giving_up(session_id: UUID, member_id: UUID) -> Callable[[Session], str]:
    """Return a function that withdraws a member as the route does."""

    def work(session: Session) -> str:
        held = get_row(session, CourseSession, session_id, lock=True)
        return withdraw_enrolment(session, held, member_id).state

    return work


def found(database: Database, session_id: UUID) -> dict[UUID | None, str]:
    with database.read_only() as session:
        return states(session, get_row(session, CourseSession, session_id))


def test_race_for_last_place_puts_loser_on_waiting_list(database: Database) -> None:
    session_id = planned(database, 1)

    second = during(database, enrolling(session_id, ANNA), enrolling(session_id, BO))

    assert second.result() == "waiting"
    assert found(database, session_id) == {ANNA: "enrolled", BO: "waiting"}


def test_concurrent_requests_do_not_exceed_capacity(database: Database) -> None:
    session_id = planned(database, 5)

    def enrol_one(member_id: UUID) -> str:
        with database.transaction() as session:
            return enrolling(session_id, member_id)(session)

    with ThreadPoolExecutor(8) as pool:
        results = list(pool.map(enrol_one, people(24)))

    assert (results.count("enrolled"), results.count("waiting")) == (5, 19)
    assert list(found(database, session_id).values()) == ["enrolled"] * 5 + ["waiting"] * 19


def test_freed_place_goes_to_waiting_list_before_concurrent_request(database: Database) -> None:
    session_id = planned(database, 1)
    with database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), ANNA, BO)

    second = during(database, giving_up(session_id, ANNA), enrolling(session_id, CIA))

    assert second.result() == "waiting"
    assert found(database, session_id) == {ANNA: "withdrawn", BO: "enrolled", CIA: "waiting"}


def test_leave_during_enrolment_withdraws_member(database: Database) -> None:
    session_id = planned(database, 1)
    leave = left(NOW.date(), ANNA)

    during(database, enrolling(session_id, ANNA), lambda session: deliver(session, [leave]))
    with pytest.raises(Invalid), database.transaction() as session:
        enrolling(session_id, ANNA)(session)

    assert found(database, session_id) == {ANNA: "withdrawn"}


def test_merge_during_enrolment_leaves_one_enrolment(database: Database) -> None:
    session_id = planned(database, 2)
    with database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), BO)
    merge = merged(ANNA, BO)

    during(database, enrolling(session_id, ANNA), lambda session: deliver(session, [merge]))

    assert found(database, session_id) == {BO: "enrolled", None: "withdrawn"}


@pytest.mark.parametrize("post_first", [True, False])
def test_completion_concurrent_with_election_meets_leader_obligation(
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


def test_concurrent_changes_cannot_create_prerequisite_cycle(database: Database) -> None:
    with database.transaction() as session:
        tree = units.load_tree(session)
        first, second = (course(session, tree).id for _ in range(2))

    def requiring(one: UUID, other: UUID) -> Callable[[Session], None]:
        def work(session: Session) -> None:
            require_courses(session, get_row(session, Course, one, lock=True), [other])

        return work

    refused = during(database, requiring(first, second), requiring(second, first))

    assert isinstance(refused.exception(), Invalid)
