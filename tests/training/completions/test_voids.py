"""Tests for voiding a mistaken completion and undoing its effects."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden, NotFound
from infra.organisation.tree import Tree
from services.training.completions.use_cases import void_completion
from services.training.sessions.models import CourseSession
from tests.training.sample_courses import NOW, course, done, enrol, plan_day
from tests.training.sample_events import (
    EDUCATION,
    MEMBER,
    OTHER,
    deliver,
    joined,
    merged,
    published,
    states,
)

STARTS, ENDS = date(2026, 2, 10), date(2026, 2, 20)


@pytest.fixture(autouse=True)
def _now(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: NOW)


@pytest.fixture
def held(session: Session, tree: Tree) -> CourseSession:
    deliver(session, [joined(date(2026, 1, 31), each) for each in (MEMBER, OTHER)])
    held = plan_day(session, tree, course(session, tree), STARTS)
    enrol(session, held, MEMBER, OTHER)
    return held


def void(session: Session, completion_id: UUID, unit: str = "1280") -> None:
    void_completion(session, lambda each: each == unit, completion_id)


def test_voiding_completion_publishes_once_and_reopens_obligation(
    session: Session, held: CourseSession
) -> None:
    completion, _ = done(session, held, MEMBER, ENDS)
    assert states(session)[EDUCATION] == "met"
    completed = published(session)[-2][1]

    for _ in range(2):
        void(session, completion.id)

    assert states(session)[EDUCATION] == "open"
    assert published(session)[-2:][0] == ("course_completion_voided", completed)
    assert published(session)[-1][0] == "obligation_reopened"


def test_course_can_be_completed_again_after_void(session: Session, held: CourseSession) -> None:
    wrong, _ = done(session, held, MEMBER, ENDS)
    void(session, wrong.id)
    right, new = done(session, held, MEMBER, date(2026, 2, 21))
    assert new
    assert right.id != wrong.id


def test_voiding_rejects_other_units_and_unknown_ids(session: Session, held: CourseSession) -> None:
    completion, _ = done(session, held, MEMBER, ENDS)
    with pytest.raises(Forbidden):
        void(session, completion.id, "0180")
    with pytest.raises(NotFound):
        void(session, uuid4())
    assert states(session)[EDUCATION] == "met"


def test_voiding_merged_members_completion_reopens_target_members_obligation(
    session: Session, held: CourseSession
) -> None:
    completion, _ = done(session, held, MEMBER, ENDS)
    deliver(session, [merged()])
    assert states(session, OTHER)[EDUCATION] == "met"
    void(session, completion.id)
    assert states(session, OTHER)[EDUCATION] == "open"
