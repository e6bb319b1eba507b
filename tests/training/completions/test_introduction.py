"""The digital introduction and the first courses of the programme."""

from datetime import date

import pytest
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, TooManyRequests
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.training.completions.introduction import (
    IntroductionRequest,
    create_introduction,
    read_own,
    replace_texts,
    set_completed,
)
from services.training.courses.catalogue import change_course, create_first_courses, first_course_id
from services.training.courses.course_schemas import CourseChange
from services.training.courses.models import INTRODUCTION_ID, Course, CourseSession
from services.training.enrolments.invitations import details_of, digital_introduction
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.known_members import load_members
from services.training.obligations import deadlines
from tests.support.limits import allow_once
from tests.training.factories import (
    INTRODUCTION,
    MEMBER,
    course,
    create_enrolments,
    deliver,
    get_obligation,
    joined,
    left,
    published,
    transferred,
)

TODAY = clock.today()


def test_completion_counts_once_and_can_be_undone(session: Session) -> None:
    deliver(session, [joined(TODAY)])
    days = [set_completed(session, MEMBER, True).completed_on for _ in range(2)]
    assert days == [TODAY, TODAY]
    assert [name for name, _ in published(session)].count("course_completed") == 1
    assert get_obligation(session, INTRODUCTION).status == "met"

    assert set_completed(session, MEMBER, False).completed_on is None
    assert get_obligation(session, INTRODUCTION).status == "open"
    assert set_completed(session, MEMBER, True).completed_on == TODAY


def test_undo_counts_for_the_unit_of_the_completion(session: Session) -> None:
    deliver(session, [joined(TODAY)])
    set_completed(session, MEMBER, True)
    deliver(session, [transferred(TODAY, "0114")])
    set_completed(session, MEMBER, False)
    set_completed(session, MEMBER, True)
    units = [data["unit"] for name, data in published(session) if name.startswith("course_compl")]
    assert units == ["1280", "1280", "0114"]


def test_withdrawn_enrolment_does_not_block_completion(session: Session) -> None:
    deliver(session, [joined(TODAY)])
    create_introduction(session)
    always_open = session.get_one(CourseSession, INTRODUCTION_ID)
    create_enrolments(session, always_open, [MEMBER])
    withdraw_enrolment(session, always_open, MEMBER)
    assert set_completed(session, MEMBER, True).completed_on == TODAY


def test_only_known_current_member_completes(session: Session) -> None:
    with pytest.raises(Invalid, match="no such member"):
        set_completed(session, MEMBER, True)
    deliver(session, [joined(TODAY), left(TODAY)])
    with pytest.raises(Forbidden):
        set_completed(session, MEMBER, True)


def test_each_language_falls_back_to_the_built_in_text(session: Session) -> None:
    replace_texts(session, IntroductionRequest(texts={"sv": "Först", "en": "First"}))
    replace_texts(session, IntroductionRequest(texts={"sv": "Sedan", "en": None}))
    own = read_own(session, MEMBER)
    assert PROGRAMME.introduction is not None
    assert own.texts == {"sv": "Sedan", "en": PROGRAMME.introduction.text["en"]}


def test_closed_introduction_stays_closed(session: Session) -> None:
    create_introduction(session)
    change_course(
        session, session.get_one(Course, INTRODUCTION_ID), CourseChange(always_open=False)
    )
    create_introduction(session)
    assert not read_own(session, MEMBER).is_open
    deliver(session, [joined(TODAY)])
    with pytest.raises(Conflict):
        set_completed(session, MEMBER, True)


def test_welcome_prefers_the_partys_own_introduction(session: Session, tree: Tree) -> None:
    def welcome_link() -> str | None:
        introduction = digital_introduction(session, tree, "1280")
        return details_of(session, tree, introduction).link if introduction else None

    create_introduction(session)
    assert welcome_link() == "/me/introduction"
    own = course(session, tree, kind=INTRODUCTION, always_open=True, unit="SE")
    change_course(session, own, CourseChange(link="https://example.se/intro"))
    assert welcome_link() == "https://example.se/intro"


def test_member_is_known_where_nothing_is_owed(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(deadlines, "MONTHS", {})

    deliver(session, [transferred(TODAY, "1281"), joined(TODAY)])

    assert published(session) == []
    member = load_members(session, [MEMBER])[MEMBER]
    assert member.unit == "1281"
    assert member.last_end == date.max


def test_next_start_adds_new_courses_and_keeps_changed_ones(session: Session) -> None:
    create_first_courses(session)
    education = session.get_one(Course, first_course_id("member_education"))
    change_course(session, education, CourseChange(title="Grundkurs"))
    session.execute(delete(Course).where(Course.id != education.id))
    session.flush()

    create_first_courses(session)

    assert session.execute(select(Course.kind, Course.title).order_by(Course.kind)).all() == [
        ("conversation_campaign", "Samtal vid dörren"),
        ("leader_education", "Ledarutbildning: att leda tillsammans"),
        ("member_education", "Grundkurs"),
        ("social_media", "Samtal på nätet"),
        ("union_political", "Studier tillsammans med facket"),
    ]


def test_completing_is_limited_but_undoing_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    deliver(session, [joined(TODAY)])
    set_completed(session, MEMBER, True)
    set_completed(session, MEMBER, False)

    with pytest.raises(TooManyRequests):
        set_completed(session, MEMBER, True)
