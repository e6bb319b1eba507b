"""Tests for planning and changing course sessions."""

from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from icalendar import Calendar
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database.queries import get_row
from infra.formats.ical import render
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.courses.calendar_entries import calendar_entry
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionChange, SessionRequest, SessionsQuery
from services.training.courses.sessions import change_session, list_sessions, plan_session
from services.training.enrolments.session_changes import cancel_session
from tests.support.typed_requests import request_of
from tests.training.factories import NOW, STARTS, course, plan, session_fields

pytestmark = pytest.mark.usefixtures("fixed_now")


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "9999"}, "unit"),
        ({"unit": "0181"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"ends_at": STARTS}, "ends_at"),
        ({"ends_at": STARTS - timedelta(minutes=1)}, "ends_at"),
        ({"ends_at": STARTS + timedelta(days=401)}, "ends_at"),
        ({"ends_at": None}, "ends_at"),
        ({"starts_at": None, "starts_on": date(2026, 6, 11)}, "starts_at"),
        ({"starts_on": date(2026, 6, 12)}, "starts_on"),
        ({"mode": "remote"}, "link"),
        ({"mode": "hybrid"}, "link"),
        ({"link": "https://example.se/m"}, "link"),
        ({"place": "skane"}, "municipality"),
        ({"place": "9999"}, "municipality"),
        ({"mode": "remote", "link": "https://example.se/m", "place": "1280"}, "municipality"),
    ],
)
def test_invalid_session_raises_field_error(
    session: Session, tree: Tree, basic_course: Course, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        plan(session, tree, basic_course, **changes)
    assert list(refused.value.errors) == [field]


def test_session_requires_existing_course(session: Session, tree: Tree) -> None:
    with pytest.raises(Invalid) as refused:
        plan_session(session, tree, request_of(SessionRequest, session_fields(uuid4())))
    assert list(refused.value.errors) == ["course_id"]


@pytest.mark.parametrize(
    ("starts", "ends"),
    [
        ("2026-03-29T01:30+01:00", "2026-03-29T03:00+02:00"),
        ("2026-10-25T02:30+02:00", "2026-10-25T02:15+01:00"),
    ],
    ids=["to summer time", "from summer time"],
)
def test_session_times_are_validated_across_daylight_saving_change(
    session: Session, tree: Tree, basic_course: Course, starts: str, ends: str
) -> None:
    starts_at = datetime.fromisoformat(starts)
    ends_at = datetime.fromisoformat(ends)
    course_session = plan(session, tree, basic_course, starts_at=starts_at, ends_at=ends_at)
    assert course_session.starts_on == starts_at.date()
    assert course_session.starts_at == starts_at
    assert course_session.ends_at == ends_at
    # With the times swapped, the session ends before it starts, even if the wall clock shows a
    # later end.
    with pytest.raises(Invalid):
        plan(session, tree, basic_course, starts_at=ends_at, ends_at=starts_at)


def test_session_can_last_400_days(session: Session, tree: Tree, basic_course: Course) -> None:
    starts = datetime(2026, 6, 10, 22, tzinfo=UTC)
    course_session = plan(
        session, tree, basic_course, starts_at=starts, ends_at=starts + timedelta(days=400)
    )
    assert course_session.starts_on == date(2026, 6, 11)


def test_session_without_times_lasts_whole_calendar_day(
    session: Session, tree: Tree, basic_course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    day = {"starts_on": date(2026, 6, 1), "starts_at": None, "ends_at": None}
    course_session = plan(session, tree, basic_course, mode="remote", **day)
    assert course_session.has_begun is True
    assert course_session.is_over is False
    for hours, begun, over in ((-15, False, False), (10, True, True)):
        monkeypatch.setattr(clock, "now", lambda hours=hours: NOW + timedelta(hours=hours))
        assert course_session.has_begun == begun
        assert course_session.is_over == over


def test_session_creation_is_idempotent_even_after_edit(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    fields = session_fields(basic_course.id, id=uuid4(), capacity=5)
    created = plan_session(session, tree, request_of(SessionRequest, fields))
    assert created.is_new
    course_session = get_row(session, CourseSession, created.value.id)
    repeated = plan_session(session, tree, request_of(SessionRequest, fields))
    assert repeated.value == course_session
    assert repeated.is_new is False
    with pytest.raises(Conflict):
        plan_session(session, tree, request_of(SessionRequest, {**fields, "capacity": 6}))
    assert change_session(session, tree, course_session, request_of(SessionChange, {"capacity": 7}))
    with pytest.raises(Conflict):
        plan_session(session, tree, request_of(SessionRequest, {**fields, "capacity": 6}))
    repeated = plan_session(session, tree, request_of(SessionRequest, fields))
    assert repeated.value == course_session
    assert repeated.is_new is False
    with pytest.raises(Conflict):
        plan_session(session, tree, request_of(SessionRequest, {**fields, "unit": "1281"}))


def test_changing_start_time_updates_session_date(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    course_session = plan(session, tree, basic_course)
    later = {"starts_at": STARTS + timedelta(days=1), "ends_at": STARTS + timedelta(days=2)}
    assert [
        change_session(session, tree, course_session, request_of(SessionChange, later))
        for _ in range(2)
    ] == [
        True,
        False,
    ]
    assert course_session.starts_on == date(2026, 6, 12)
    assert course_session.version == 2
    with pytest.raises(Invalid):
        change_session(
            session, tree, course_session, request_of(SessionChange, {"ends_at": STARTS})
        )
    assert course_session.version == 2


def test_cancelled_session_cannot_be_changed(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    course_session = plan(session, tree, basic_course)
    assert [course_session.cancel("illness") for _ in range(2)] == [True, False]
    assert not change_session(
        session, tree, course_session, request_of(SessionChange, {"capacity": None})
    )
    with pytest.raises(Conflict):
        course_session.cancel("weather")
    with pytest.raises(Conflict):
        change_session(session, tree, course_session, request_of(SessionChange, {"capacity": 3}))


def test_sessions_can_be_filtered_by_unit_course_and_date(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    soon, later = (
        plan(session, tree, basic_course, starts_at=at, ends_at=at + timedelta(hours=1))
        for at in (STARTS, STARTS + timedelta(days=5))
    )
    there = plan(session, tree, course(session, tree), unit="0180")

    def listed(**changes: Any) -> list[Any]:
        query = {"unit": "SE", "course_id": None, "from_": None, "limit": 10, "cursor": None}
        return list(
            list_sessions(session, tree, request_of(SessionsQuery, {**query, **changes})).items
        )

    assert listed(unit="skane") == [soon, later]
    assert listed(course_id=there.course_id) == [there]
    assert listed(from_=date(2026, 6, 12)) == [later]


def test_sessions_of_one_day_are_paged_by_their_time(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    planned = []
    for minutes in (20, 0, 10):
        starts_at = STARTS + timedelta(minutes=minutes)
        ends_at = starts_at + timedelta(hours=1)
        planned.append(plan(session, tree, basic_course, starts_at=starts_at, ends_at=ends_at))
    late, early, middle = planned
    query = {"unit": "SE", "course_id": None, "from_": None, "limit": 2, "cursor": None}

    first = list_sessions(session, tree, request_of(SessionsQuery, query))
    second = list_sessions(session, tree, request_of(SessionsQuery, query | {"cursor": first.next}))

    assert [*first.items, *second.items] == [early, middle, late]


def test_unknown_session_raises_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        get_row(session, CourseSession, uuid4())


def test_calendar_entry_contains_session_details(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    course_session = plan(session, tree, basic_course, place="1281", address="Folkets hus")
    cancel_session(session, course_session, "weather")
    text = render("x", "y", clock.today(), (calendar_entry(tree, course_session, basic_course),))
    calendar = Calendar.from_ical(text)
    (event,) = calendar.events
    assert event.start == STARTS
    assert str(event.start.tzinfo) == "Europe/Stockholm"
    assert len(calendar.timezones) == 1
    assert event.sequence == 2
    assert str(event["STATUS"]) == "CANCELLED"
    assert event["SUMMARY"] == "Grundkurs"
    assert event["LOCATION"] == "Folkets hus, 1281"


def test_session_without_times_becomes_all_day_calendar_entry(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    day = {"starts_on": date(2026, 6, 1), "starts_at": None, "ends_at": None}
    course_session = plan(session, tree, basic_course, mode="remote", **day)
    result = calendar_entry(tree, course_session, basic_course)
    assert result.starts == date(2026, 6, 1)
    assert result.ends == date(2026, 6, 2)
    assert result.cancelled is False


def test_calendar_entry_says_how_to_take_part(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    basic_course.description = "Ta med dator."
    remote = plan(session, tree, basic_course, mode="remote", link="https://example.se/kurs")
    about = calendar_entry(tree, remote, basic_course).about
    assert about == "Kursen är digital.\n\nhttps://example.se/kurs\n\nTa med dator."
