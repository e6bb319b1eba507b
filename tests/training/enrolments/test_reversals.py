"""Undoing an enrolment, a report or a void leaves seats, queues and offers as they were."""

from dataclasses import dataclass
from datetime import date
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.programme.tree import Tree
from services.training.completions.schemas import CompletionRequest, SessionReport
from services.training.completions.session_reports import report_session
from services.training.completions.voiding import restore_completion, undo_report, void_completion
from services.training.courses.models import CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import list_enrolments
from services.training.enrolments.reversals import EnrolmentChange, has_lost_seat
from services.training.enrolments.schemas import EnrolmentsQuery
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.obligations.models import Obligation
from tests.training.factories import (
    course,
    create_enrolments,
    deliver,
    enrol,
    enrolment_states,
    erased,
    join,
    left,
    people,
    plan,
    plan_day,
    published,
    record_completion,
)

pytestmark = pytest.mark.usefixtures("fixed_now")

DAY = date(2026, 2, 10)
ANNA, BO, CLAES = people(3)


@dataclass
class Sessions:
    held: CourseSession
    coming: CourseSession


@pytest.fixture
def sessions(session: Session, tree: Tree) -> Sessions:
    """Two sessions of one course. The coming one has one seat."""
    join(session, ANNA, BO, CLAES)
    education = course(session, tree)
    return Sessions(
        plan_day(session, tree, education, DAY), plan(session, tree, education, capacity=1)
    )


def everywhere(unit: str) -> bool:
    return True


def report(session: Session, held: CourseSession, member_id: UUID) -> list[UUID]:
    completions = [CompletionRequest(member_id=member_id, completed_on=DAY)]
    request = SessionReport(completions=completions)
    return report_session(session, everywhere, held, request).completion_ids


def stored(session: Session) -> set[tuple[object, ...]]:
    obligations = select(
        Obligation.id, Obligation.status, Obligation.offered_on, Obligation.completed_on
    )
    queries = (select(Enrolment.__table__), select(EnrolmentChange.__table__), obligations)
    session.flush()
    return {tuple(row) for query in queries for row in session.execute(query)}


@pytest.mark.parametrize("had_withdrawn", [False, True])
def test_undone_report_returns_seat_queue_and_offers(
    session: Session, sessions: Sessions, had_withdrawn: bool
) -> None:
    enrol(session, sessions.coming, ANNA, BO, CLAES)
    if had_withdrawn:
        enrol(session, sessions.held, ANNA)
        withdraw_enrolment(session, sessions.held, ANNA)
    before = stored(session)
    completion_ids = report(session, sessions.held, ANNA)
    assert enrolment_states(session, sessions.coming)[BO] == "enrolled"

    assert undo_report(session, everywhere, completion_ids) == []

    assert stored(session) == before
    told = [data for name, data in published(session) if name == "enrolment_recorded"][-2:]
    assert [(data["member_id"], data["waiting"]) for data in told] == [
        (str(BO), True),
        (str(ANNA), False),
    ]


def test_seat_that_somebody_took_later_stands_and_is_named(
    session: Session, sessions: Sessions
) -> None:
    enrol(session, sessions.coming, ANNA)
    completion_ids = report(session, sessions.held, ANNA)
    enrol(session, sessions.coming, BO, CLAES)

    answers = [undo_report(session, everywhere, completion_ids) for _ in range(2)]

    assert answers == [[ANNA], [ANNA]]
    states = enrolment_states(session, sessions.coming)
    assert list(states.items()) == [(ANNA, "waiting"), (BO, "enrolled"), (CLAES, "waiting")]


@pytest.mark.parametrize("had_seat", [False, True])
def test_voided_completion_tells_of_the_seat_that_it_cost(
    session: Session, sessions: Sessions, had_seat: bool
) -> None:
    enrol(session, sessions.coming, ANNA if had_seat else CLAES, BO)
    [completion_id] = report(session, sessions.held, ANNA)

    assert has_lost_seat(session, void_completion(session, everywhere, completion_id)) == had_seat


def test_member_who_has_left_gets_no_seat_back(session: Session, sessions: Sessions) -> None:
    enrol(session, sessions.coming, ANNA, BO)
    completion_ids = report(session, sessions.held, ANNA)
    deliver(session, [left(date(2026, 5, 1), ANNA)])

    assert undo_report(session, everywhere, completion_ids) == [ANNA]
    assert enrolment_states(session, sessions.coming) == {ANNA: "withdrawn", BO: "enrolled"}


def test_erasure_unlinks_enrolments_from_completions(session: Session, sessions: Sessions) -> None:
    report(session, sessions.held, ANNA)
    deliver(session, [erased(ANNA)])
    assert session.scalars(select(EnrolmentChange)).all() == []


def test_restored_completion_keeps_its_day_and_gives_back_the_seat_that_the_void_gave(
    session: Session, sessions: Sessions
) -> None:
    completion_id = record_completion(session, sessions.held, ANNA, DAY).value.id
    enrol(session, sessions.coming, BO, ANNA)
    withdraw_enrolment(session, sessions.coming, BO)
    listed = list_enrolments(session, sessions.coming, EnrolmentsQuery()).items
    assert [row.passed_over for row in listed] == [None, "course_completed"]
    before = stored(session)
    void_completion(session, everywhere, completion_id)
    assert enrolment_states(session, sessions.coming)[ANNA] == "enrolled"

    for _ in range(2):
        completion = restore_completion(session, everywhere, completion_id)

    assert completion.completed_on == DAY
    assert completion.voided_at is None
    assert stored(session) == before
    names = [name for name, _ in published(session) if name.startswith("course_complet")]
    assert names == ["course_completed", "course_completion_voided", "course_completed"]


def test_completion_that_was_recorded_anew_cannot_be_restored(
    session: Session, sessions: Sessions
) -> None:
    completion_id = record_completion(session, sessions.held, ANNA, DAY).value.id
    void_completion(session, everywhere, completion_id)
    record_completion(session, sessions.held, ANNA, DAY)

    with pytest.raises(Conflict):
        restore_completion(session, everywhere, completion_id)


def test_new_place_in_line_does_not_own_the_offer_of_an_earlier_seat(
    session: Session, sessions: Sessions
) -> None:
    """Undoing an enrolment withdraws the offer that it names."""
    enrol(session, sessions.coming, ANNA, BO)
    assert withdraw_enrolment(session, sessions.coming, ANNA).offer_id is not None

    [enrolment] = create_enrolments(session, sessions.coming, [ANNA])

    assert enrolment.state == "waiting"
    assert enrolment.offer_id is None
