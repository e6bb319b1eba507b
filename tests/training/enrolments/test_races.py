"""Tests for concurrent enrolment and course requests on PostgreSQL."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event, select, text
from sqlalchemy.orm import ORMExecuteState, Session

from infra.core.errors import Invalid
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from services.training.completions.schemas import SessionCompletionRequest
from services.training.completions.use_cases import complete_courses
from services.training.courses.models import Course, CourseSession
from services.training.courses.prerequisites import require_courses
from services.training.enrolments.own_courses import enrol_self
from services.training.enrolments.session_changes import cancel_session
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.known_members import KnownMember, lock_and_follow_merges
from services.training.obligations.offers import record_offer
from services.training.obligations.schemas import OfferRequest
from tests.support.concurrency import run_overlapping
from tests.training.factories import (
    NOW,
    course,
    create_enrolments,
    deliver,
    elected,
    enrol,
    enrolment_states,
    get_obligation,
    join,
    left,
    merged,
    people,
    plan,
    plan_day,
    record_completion,
)

ANNA, BO, CIA = people(3)


@pytest.fixture
def race_database(postgresql: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The shared database, reset to have 24 members and no courses."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    tables = "course, course_requirement, course_session, enrolment, completion"
    with postgresql.transaction() as session:
        members = (
            "membership_start, membership_end, training_merged_member, training_member_departure"
        )
        session.execute(text(f"TRUNCATE {tables}, obligation, offer, {members}, outbox"))
        join(session, *people(24))
    return postgresql


def create_session(database: Database, capacity: int) -> UUID:
    with database.transaction() as session:
        tree = units.load_tree(session)
        return plan(session, tree, course(session, tree), capacity=capacity).id


def enrolling(session_id: UUID, member_id: UUID) -> Callable[[Session], str]:
    """Return a function that enrols the member and returns the enrolment state.

    The function takes the same locks as the HTTP route.
    """

    def work(session: Session) -> str:
        current_ids = lock_and_follow_merges(session, [member_id])
        course_session = get_row(session, CourseSession, session_id, lock=True)
        return create_enrolments(session, course_session, list(current_ids.values()))[0].state

    return work


def withdrawing(session_id: UUID, member_id: UUID) -> Callable[[Session], str]:
    """Return a function that withdraws the member, with the same lock as the HTTP route."""

    def work(session: Session) -> str:
        course_session = get_row(session, CourseSession, session_id, lock=True)
        return withdraw_enrolment(session, course_session, member_id).state

    return work


def stored_states(database: Database, session_id: UUID) -> dict[UUID | None, str]:
    with database.read_only() as session:
        return enrolment_states(session, get_row(session, CourseSession, session_id))


def test_race_for_last_seat_puts_loser_on_waiting_list(race_database: Database) -> None:
    session_id = create_session(race_database, 1)

    second = run_overlapping(race_database, enrolling(session_id, ANNA), enrolling(session_id, BO))

    assert second.result() == "waiting"
    assert stored_states(race_database, session_id) == {ANNA: "enrolled", BO: "waiting"}


def test_concurrent_requests_do_not_exceed_capacity(race_database: Database) -> None:
    session_id = create_session(race_database, 5)

    def enrol_one(member_id: UUID) -> str:
        with race_database.transaction() as session:
            return enrolling(session_id, member_id)(session)

    with ThreadPoolExecutor(8) as pool:
        results = list(pool.map(enrol_one, people(24)))

    assert results.count("enrolled") == 5
    assert results.count("waiting") == 19
    assert (
        list(stored_states(race_database, session_id).values())
        == ["enrolled"] * 5 + ["waiting"] * 19
    )


def test_concurrent_signup_cannot_jump_the_waiting_list(
    race_database: Database,
) -> None:
    session_id = create_session(race_database, 1)
    with race_database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), ANNA, BO)

    second = run_overlapping(
        race_database, withdrawing(session_id, ANNA), enrolling(session_id, CIA)
    )

    assert second.result() == "waiting"
    assert stored_states(race_database, session_id) == {
        ANNA: "withdrawn",
        BO: "enrolled",
        CIA: "waiting",
    }


def test_member_who_leaves_while_enrolling_is_withdrawn(race_database: Database) -> None:
    session_id = create_session(race_database, 1)
    leave = left(NOW.date(), ANNA)

    run_overlapping(
        race_database, enrolling(session_id, ANNA), lambda session: deliver(session, [leave])
    )
    with pytest.raises(Invalid), race_database.transaction() as session:
        enrolling(session_id, ANNA)(session)

    assert stored_states(race_database, session_id) == {ANNA: "withdrawn"}


def test_concurrent_merge_and_enrolment_keep_only_one_seat(race_database: Database) -> None:
    session_id = create_session(race_database, 2)
    with race_database.transaction() as session:
        enrol(session, get_row(session, CourseSession, session_id), BO)
    merge = merged(ANNA, BO)

    run_overlapping(
        race_database, enrolling(session_id, ANNA), lambda session: deliver(session, [merge])
    )

    assert stored_states(race_database, session_id) == {BO: "enrolled", None: "withdrawn"}


@pytest.mark.parametrize("office_first", [True, False])
def test_leader_education_is_fulfilled_if_completion_races_with_election(
    race_database: Database, office_first: bool
) -> None:
    with race_database.transaction() as session:
        tree = units.load_tree(session)
        leaders = course(session, tree, kind="leader_education")
        session_id = plan_day(session, tree, leaders, NOW.date()).id
        enrol(session, get_row(session, CourseSession, session_id), ANNA)

    def complete(session: Session) -> None:
        lock_and_follow_merges(session, [ANNA])
        record_completion(
            session, get_row(session, CourseSession, session_id, lock=True), ANNA, NOW.date()
        )

    def elect(session: Session) -> None:
        deliver(session, [elected(NOW.date(), uuid4(), ANNA)])

    run_overlapping(
        race_database, *((elect, complete) if office_first else (complete, elect))
    ).result()

    with race_database.read_only() as session:
        assert get_obligation(session, "leader_education", ANNA).status == "met"


def test_concurrent_changes_cannot_create_prerequisite_cycle(race_database: Database) -> None:
    with race_database.transaction() as session:
        tree = units.load_tree(session)
        first, second = (course(session, tree).id for _ in range(2))

    def requiring(course_id: UUID, other: UUID) -> Callable[[Session], None]:
        def work(session: Session) -> None:
            require_courses(session, get_row(session, Course, course_id, lock=True), [other])

        return work

    refused = run_overlapping(race_database, requiring(first, second), requiring(second, first))

    assert isinstance(refused.exception(), Invalid)


def test_members_who_take_the_last_seat_themselves_get_one(race_database: Database) -> None:
    session_id = create_session(race_database, 1)

    def enrolling_self(member_id: UUID) -> Callable[[Session], str]:
        return lambda session: (
            enrol_self(session, units.load_tree(session), member_id, session_id).state
        )

    run_overlapping(race_database, enrolling_self(ANNA), enrolling_self(BO)).result()
    assert stored_states(race_database, session_id) == {ANNA: "enrolled", BO: "waiting"}


def test_batch_rejects_only_the_completion_whose_id_is_taken_meanwhile(
    race_database: Database,
) -> None:
    key = uuid4()
    day = NOW.date()
    with race_database.transaction() as session:
        tree = units.load_tree(session)
        first, second = (plan_day(session, tree, course(session, tree), day) for _ in range(2))
    requests = [
        SessionCompletionRequest(
            id=completion_id, session_id=second.id, member_id=member, completed_on=day
        )
        for completion_id, member in [(None, CIA), (key, BO), (None, BO)]
    ]

    later = run_overlapping(
        race_database,
        lambda session: record_completion(session, first, ANNA, day, key),
        lambda session: complete_courses(session, lambda _: True, requests),
    )

    assert [outcome.status for outcome in later.result()] == ["created", "rejected", "created"]
    with race_database.read_only() as session:
        names = session.scalars(text("SELECT name FROM outbox")).all()
    assert names.count("course_completed") == names.count("completion_changed") == 3


def test_survivor_of_a_merge_during_the_wait_is_locked(race_database: Database) -> None:
    def list_free() -> set[UUID]:
        free = select(KnownMember.member_id).with_for_update(skip_locked=True)
        with race_database.transaction() as other:
            return set(other.scalars(free)) & {ANNA, BO, CIA}

    free_before_lock = []

    def note_free(state: ORMExecuteState) -> None:
        if "FOR UPDATE" in str(state.statement):
            free_before_lock.append(list_free())

    def lock_and_list_free(session: Session) -> set[UUID]:
        event.listen(session, "do_orm_execute", note_free)
        assert lock_and_follow_merges(session, [ANNA]) == {ANNA: BO}
        return list_free()

    merge = merged(ANNA, BO)
    later = run_overlapping(
        race_database, lambda session: deliver(session, [merge]), lock_and_list_free
    )

    assert later.result() == {CIA}
    # A lock that was kept from the first attempt would break the order.
    assert free_before_lock[-1] == {ANNA, BO, CIA}


def test_offer_that_races_with_a_cancellation_is_withdrawn(race_database: Database) -> None:
    session_id = create_session(race_database, 1)
    request = OfferRequest(member_id=ANNA, session_id=session_id, offered_on=NOW.date())

    def cancel(session: Session) -> None:
        cancel_session(session, get_row(session, CourseSession, session_id, lock=True), "other")

    run_overlapping(
        race_database, lambda session: record_offer(session, lambda _: True, request), cancel
    ).result()

    with race_database.read_only() as session:
        assert get_obligation(session, "member_education", ANNA).offered_on is None
