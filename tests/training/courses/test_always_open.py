"""Tests for always-open courses, which members can start and complete on any day."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.database.queries import get_row
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course
from services.training.courses.catalogue import change_course
from services.training.courses.course_schemas import CourseChange
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.upcoming import list_upcoming
from tests.support.typed_requests import request_of
from tests.training.factories import (
    INTRODUCTION,
    MEMBER,
    NOW,
    OTHER,
    course,
    deliver,
    enrol,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    plan,
    published,
    record_completion,
)

TODAY = NOW.date()
A_YEAR = timedelta(days=365)


def travel(monkeypatch: pytest.MonkeyPatch, days: timedelta) -> None:
    monkeypatch.setattr(clock, "now", lambda: NOW + days)


@pytest.fixture
def introduction(session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch) -> CourseSession:
    """The session of an always-open introduction course.

    The fixture also creates two members, who join a year after the course was created.
    """
    travel(monkeypatch, -A_YEAR)
    open_course = course(session, tree, kind=INTRODUCTION, always_open=True)
    travel(monkeypatch, timedelta())
    deliver(session, [joined(TODAY), joined(TODAY, OTHER, unit="0180")])
    return get_row(session, CourseSession, open_course.id)


def change(session: Session, open_course: CourseSession, **changes: Any) -> Course:
    changed = get_row(session, Course, open_course.id)
    change_course(session, changed, request_of(CourseChange, changes))
    return changed


def test_always_open_course_can_be_completed_again_next_year(
    session: Session, introduction: CourseSession, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert enrol(session, introduction, MEMBER) == ["enrolled"]
    assert obligation_statuses(session)[INTRODUCTION] == "met"
    assert get_obligation(session, INTRODUCTION).offered_on == TODAY

    assert record_completion(session, introduction, MEMBER, TODAY).is_new
    travel(monkeypatch, A_YEAR)
    assert record_completion(session, introduction, MEMBER, TODAY + A_YEAR).is_new
    events = [data for name, data in published(session) if name == "course_completed"]
    assert [event["session_id"] for event in events] == [str(introduction.course_id)] * 2


def test_unit_can_record_completions_only_for_own_members(
    session: Session, introduction: CourseSession
) -> None:
    def complete(member_id: UUID) -> None:
        values = {"member_id": member_id, "completed_on": TODAY}
        request = request_of(CompletionRequest, values)
        complete_course(session, lambda unit: unit == "1280", introduction, request)

    complete(MEMBER)
    assert obligation_statuses(session)[INTRODUCTION] == "met"
    with pytest.raises(Invalid, match="no such member"):
        complete(OTHER)


def test_former_member_cannot_enrol(session: Session, introduction: CourseSession) -> None:
    deliver(session, [left(TODAY)])
    with pytest.raises(Invalid):
        enrol(session, introduction, MEMBER)


def test_always_open_session_cannot_be_edited_or_cancelled(
    session: Session, tree: Tree, introduction: CourseSession
) -> None:
    with pytest.raises(Conflict):
        change_session(session, tree, introduction, request_of(SessionChange, {"capacity": 3}))
    with pytest.raises(Conflict):
        introduction.cancel("weather")


def test_always_open_course_is_listed_as_remote_session_without_a_day(
    session: Session, tree: Tree, introduction: CourseSession
) -> None:
    upcoming = list_upcoming(session, tree, request_of(UnitPageQuery, {"unit": "1280"}), "1280")
    assert [
        (course_session.id, course_session.starts_on, course_session.mode)
        for course_session in upcoming.items
    ] == [(introduction.id, None, "remote")]


def test_course_can_be_closed_and_reopened(session: Session, introduction: CourseSession) -> None:
    change(session, introduction, always_open=False)
    with pytest.raises(Conflict):
        enrol(session, introduction, MEMBER)
    assert change(session, introduction, always_open=True).version == 3
    assert enrol(session, introduction, MEMBER) == ["enrolled"]


def test_existing_course_can_be_made_always_open(session: Session, tree: Tree) -> None:
    deliver(session, [joined(date(2026, 1, 1))])
    open_course = course(session, tree)
    with pytest.raises(Invalid) as refused:
        plan(session, tree, open_course, id=open_course.id)
    assert set(refused.value.errors) == {"id"}
    change_course(session, open_course, request_of(CourseChange, {"always_open": True}))
    assert enrol(session, get_row(session, CourseSession, open_course.id), MEMBER) == ["enrolled"]
