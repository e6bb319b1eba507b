"""Tests for recording course completions, and for the obligations they meet."""

from datetime import date, timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Conflict, Invalid
from infra.organisation.tree import Tree
from services.training.courses.models import Course
from services.training.enrolments.use_cases import cancel_session, fit_capacity, withdraw_enrolment
from services.training.obligations.queries import describe_obligations, obligations_of_member
from services.training.sessions.models import CourseSession
from services.training.sessions.schemas import SessionChange
from services.training.sessions.use_cases import change_session
from tests.training.sample_courses import NOW, course, done, enrol, plan, plan_day
from tests.training.sample_events import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    joined,
    left,
    merged,
    offered,
    one,
    published,
    states,
)
from tests.typed_requests import request_of

STARTS = date(2026, 2, 10)
ENDS = date(2026, 2, 20)
JOINED = date(2026, 1, 31)
KEY = UUID(int=7)


@pytest.fixture(autouse=True)
def _now(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: NOW)


@pytest.fixture
def grund(session: Session, tree: Tree) -> Course:
    return course(session, tree)


@pytest.fixture
def held(session: Session, tree: Tree, grund: Course) -> CourseSession:
    """A session in which a member is enrolled."""
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    found = plan_day(session, tree, grund, STARTS)
    enrol(session, found, MEMBER)
    return found


def completions_published(session: Session) -> list[str]:
    return [name for name, _ in published(session) if name == "course_completed"]


def test_completion_event_has_the_sessions_unit(
    session: Session, grund: Course, held: CourseSession
) -> None:
    assert done(session, held, MEMBER, ENDS)[1]
    assert published(session)[-2] == (
        "course_completed",
        {
            "session_id": str(held.id),
            "course_id": str(grund.id),
            "kind": EDUCATION,
            "member_id": str(MEMBER),
            "unit": "1280",
            "completed_on": "2026-02-20",
        },
    )


@pytest.mark.parametrize("key", [None, KEY])
def test_repeated_completion_is_idempotent(
    session: Session, held: CourseSession, key: UUID | None
) -> None:
    first, _ = done(session, held, MEMBER, ENDS, key)
    second, new = done(session, held, MEMBER, ENDS, key)
    assert (second.id, new) == (first.id, False)
    assert len(completions_published(session)) == 1


def test_completing_same_course_in_another_session_conflicts(
    session: Session, tree: Tree, grund: Course, held: CourseSession
) -> None:
    done(session, held, MEMBER, ENDS)
    later = plan_day(session, tree, grund, date(2026, 3, 1))
    enrol(session, later, MEMBER)
    with pytest.raises(Conflict):
        done(session, later, MEMBER, date(2026, 3, 2))
    assert len(completions_published(session)) == 1


def test_reusing_id_for_different_completion_conflicts(
    session: Session, held: CourseSession
) -> None:
    enrol(session, held, OTHER)
    done(session, held, MEMBER, ENDS, KEY)
    with pytest.raises(Conflict):
        done(session, held, OTHER, ENDS, KEY)


def test_completion_meets_obligation_without_offer(session: Session, held: CourseSession) -> None:
    done(session, held, MEMBER, ENDS)
    assert states(session) == {INTRODUCTION: "open", EDUCATION: "met"}
    assert one(session, EDUCATION).offered_on == ENDS
    assert [name for name, _ in published(session)][-2:] == ["course_completed", "obligation_met"]


def test_obligation_shows_unit_where_course_was_completed(
    session: Session, tree: Tree, grund: Course
) -> None:
    deliver(session, [joined(JOINED, unit="0180")])
    elsewhere = plan_day(session, tree, grund, STARTS)
    enrol(session, elsewhere, MEMBER)
    done(session, elsewhere, MEMBER, ENDS)

    described = describe_obligations(session, obligations_of_member(session, MEMBER))
    assert {(each.kind, each.unit, each.completed_in) for each in described} == {
        (INTRODUCTION, "0180", None),
        (EDUCATION, "0180", "1280"),
    }


@pytest.mark.parametrize("offered_first", [True, False])
def test_offer_date_takes_precedence_over_completion_date(
    session: Session, held: CourseSession, offered_first: bool
) -> None:
    day = date(2026, 3, 1)
    if offered_first:
        offered(session, day)
    done(session, held, MEMBER, ENDS)
    if not offered_first:
        offered(session, day)
    assert one(session, EDUCATION).offered_on == day
    name, last = published(session)[-1 if not offered_first else -2]
    assert (name, last["offered_on"]) == ("obligation_met", "2026-03-01")


def test_completion_after_leaving_is_recorded_but_obligation_stays_cancelled(
    session: Session, held: CourseSession
) -> None:
    deliver(session, [left(date(2026, 2, 15))])
    done(session, held, MEMBER, ENDS)
    assert states(session)[EDUCATION] == "cancelled"
    assert published(session)[-1][0] == "course_completed"


@pytest.mark.parametrize("day", [date(2026, 2, 9), date(2026, 6, 2)], ids=["too early", "future"])
def test_completion_dated_before_session_or_in_future_is_rejected(
    session: Session, held: CourseSession, day: date
) -> None:
    with pytest.raises(Invalid) as refused:
        done(session, held, MEMBER, day)
    assert list(refused.value.errors) == ["completed_on"]
    assert completions_published(session) == []


def test_withdrawn_waiting_or_unknown_member_cannot_complete_course(
    session: Session, tree: Tree, grund: Course, held: CourseSession
) -> None:
    full = plan_day(session, tree, grund, STARTS, capacity=1)
    enrol(session, full, MEMBER, OTHER)
    withdraw_enrolment(session, held, MEMBER)
    for where, who in ((held, MEMBER), (held, uuid4()), (full, OTHER)):
        with pytest.raises(Invalid) as refused:
            done(session, where, who, ENDS)
        assert list(refused.value.errors) == ["member_id"]
    assert completions_published(session) == []


def test_cancelled_or_unstarted_session_rejects_completions(
    session: Session, tree: Tree, grund: Course, held: CourseSession
) -> None:
    in_an_hour = NOW + timedelta(hours=1)
    times = {"starts_at": in_an_hour, "ends_at": in_an_hour + timedelta(hours=1)}
    today = plan(session, tree, grund, **times)
    enrol(session, today, MEMBER)
    cancel_session(session, held, "illness")
    for where in (held, today):
        with pytest.raises(Conflict):
            done(session, where, MEMBER, NOW.date())
    assert completions_published(session) == []


def test_session_with_completions_cannot_be_postponed(
    session: Session, tree: Tree, held: CourseSession
) -> None:
    done(session, held, MEMBER, ENDS)
    later = {"starts_at": NOW + timedelta(days=1), "ends_at": NOW + timedelta(days=2)}
    change_session(tree, held, request_of(SessionChange, later))
    with pytest.raises(Conflict):
        fit_capacity(session, held)


def test_completion_for_merged_member_goes_to_target_member(
    session: Session, held: CourseSession
) -> None:
    deliver(session, [merged()])
    completion, new = done(session, held, MEMBER, ENDS)
    assert (completion.member_id, new) == (OTHER, True)
    assert done(session, held, OTHER, ENDS)[1] is False
