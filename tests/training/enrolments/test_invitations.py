from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.contracts.occasions import Participants
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.training.courses.calendar_entries import calendar_entry
from services.training.courses.catalogue import change_course
from services.training.courses.course_schemas import CourseChange
from services.training.courses.models import Course, CourseSession
from services.training.enrolments import invitations
from services.training.enrolments.session_changes import cancel_session
from services.training.enrolments.upcoming import list_upcoming
from services.training.enrolments.use_cases import withdraw_enrolment
from tests.training.factories import INTRODUCTION, NOW, course, enrol, join, people, plan, plan_day

pytestmark = pytest.mark.usefixtures("fixed_now")

ANNA, BO, CILLA = people(3)


def test_details_agree_with_the_calendar_file(session: Session, tree: Tree) -> None:
    basic = course(session, tree, description="Ta med dator.")
    planned = plan(session, tree, basic, place="1280", address="Folkets hus")
    details = invitations.details_of(session, tree, planned)
    entry = calendar_entry(tree, planned, basic)
    assert details.uid == entry.uid
    assert details.version == entry.sequence
    assert details.place == entry.place
    assert details.title == "Grundkurs"
    assert details.description == "Ta med dator."


def test_cancelled_session_keeps_its_participants(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    join(session, ANNA, BO, CILLA)
    planned = plan(session, tree, basic_course, capacity=1)
    enrol(session, planned, ANNA, BO, CILLA)
    withdraw_enrolment(session, planned, CILLA)
    assert invitations.participants_of(session, planned) == Participants(
        seated=[ANNA], waiting=[BO]
    )
    cancel_session(session, planned, "weather")
    assert invitations.participants_of(session, planned) == Participants(
        seated=[ANNA], waiting=[BO]
    )


def test_day_lists_planned_sessions_with_participants(session: Session, tree: Tree) -> None:
    join(session, ANNA)
    basic = course(session, tree, always_open=True)
    planned, cancelled, _empty = (plan(session, tree, basic) for _ in range(3))
    for course_session in (planned, cancelled, session.get_one(CourseSession, basic.id)):
        enrol(session, course_session, ANNA)
    cancel_session(session, cancelled, "weather")
    assert invitations.ids_with_participants(session, planned.starts_on) == [planned.id]
    assert invitations.ids_with_participants(session, NOW.date()) == []


def test_upcoming_sessions_are_own_or_open_in_district(session: Session, tree: Tree) -> None:
    basic = course(session, tree)
    digital = course(session, tree, always_open=True)
    own = plan(session, tree, basic, open=False)
    neighbours = plan(session, tree, basic, unit="1281")
    districts = plan(session, tree, basic, unit="skane", open=False)
    plan(session, tree, basic, unit="1281", open=False)
    plan(session, tree, basic, unit="0180")
    plan_day(session, tree, basic, NOW.date().replace(month=1))
    cancel_session(session, plan(session, tree, basic), "weather")

    def offered(caller_unit: str) -> set[UUID]:
        page = list_upcoming(session, tree, UnitPageQuery(unit="1280"), caller_unit)
        return {course_session.id for course_session in page.items}

    assert offered("1280") == {digital.id, own.id, neighbours.id}
    assert offered("skane") - offered("1280") == {districts.id}


def test_welcome_is_the_nearest_always_open_introduction(session: Session, tree: Tree) -> None:
    course(session, tree, always_open=True)
    course(session, tree, kind=INTRODUCTION)
    course(session, tree, kind=INTRODUCTION, always_open=True, unit="1281")
    assert invitations.digital_introduction(session, tree, "1280") is None
    nearest, _ = (
        course(session, tree, kind=INTRODUCTION, always_open=True, unit=unit)
        for unit in ("skane", "SE")
    )
    change_course(session, nearest, CourseChange(link="https://example.se/intro"))
    introduction = invitations.digital_introduction(session, tree, "1280")
    assert introduction is not None
    details = invitations.details_of(session, tree, introduction)
    assert details.id == nearest.id
    assert details.starts_on is None
    assert details.link == "https://example.se/intro"
