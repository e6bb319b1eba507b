"""The online introductory course, which new members read when they are signed in."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import String, delete, select, types
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Forbidden, NotFound, recheck_after_pending_events, unknown_member
from infra.database import Base, insert_ignore, upsert_all
from infra.database.attempts import count_own_action
from infra.localisation import clock
from infra.programme.content_checks import MAX_TEXT_LENGTH
from infra.programme.current import PROGRAMME
from infra.programme.texts import Texts, check_some_languages
from infra.programme.tree import ROOT
from infra.validation.fields import Text
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course
from services.training.completions.voiding import void_completion
from services.training.courses.models import INTRODUCTION_ID, Course, CourseSession
from services.training.courses.sessions import sync_self_paced_session
from services.training.known_members import former_members, lock_and_follow_merges, unit_of
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.member_state import member_state
from services.training.obligations.records import Completion


class IntroductionText(Base):
    """The party's edited text of the introductory course in one language, replacing the default."""

    __tablename__ = "introduction_text"

    language: Mapped[str] = mapped_column(String(2), primary_key=True)
    text: Mapped[str] = mapped_column(types.Text)


@dataclass(frozen=True, kw_only=True)
class IntroductionRequest:
    """The introductory course's text in the languages that change. Null restores the default text.

    An empty line ends a paragraph. A line that starts with `# ` is a heading, and one that starts
    with `- ` is an item of a list.
    """

    texts: Annotated[
        dict[str, Annotated[str | None, Text(max_length=MAX_TEXT_LENGTH)]], check_some_languages
    ]


@dataclass(frozen=True, kw_only=True)
class IntroductionResponse:
    """The text of the digital introduction (a course for new members), by language."""

    texts: Texts


@dataclass(frozen=True, kw_only=True)
class OwnIntroduction(IntroductionResponse):
    """The introductory course's text, and the day the member first completed such a course.

    `is_open` is false if head office has closed the course, so that nobody can complete it.
    """

    completed_on: date | None
    is_open: bool


@dataclass(frozen=True, kw_only=True)
class OwnIntroductionRequest:
    """Marks the introductory course as completed today (true), or undoes that (false)."""

    is_completed: bool


def _programme_texts() -> Mapping[str, str]:
    if PROGRAMME.introduction is None:
        raise NotFound("The programme has no digital introduction.")
    return PROGRAMME.introduction.text


def create_introduction(session: Session) -> None:
    """Create the party's self-paced introductory course, unless it exists."""
    if PROGRAMME.introduction is None or session.get(Course, INTRODUCTION_ID) is not None:
        return
    course = Course(
        id=INTRODUCTION_ID,
        kind=INTRODUCTION,
        title=PROGRAMME.introduction.title[PROGRAMME.language],
        unit=ROOT,
        always_open=True,
        version=1,
    )
    if insert_ignore(session, Course, [course]):
        sync_self_paced_session(session, course)
        session.flush()


def read_texts(session: Session) -> IntroductionResponse:
    edits = {edit.language: edit.text for edit in session.scalars(select(IntroductionText))}
    return IntroductionResponse(
        texts={language: edits.get(language, text) for language, text in _programme_texts().items()}
    )


def replace_texts(session: Session, request: IntroductionRequest) -> None:
    """Store the introductory course's text in each language, unless it equals the default text."""
    for language, text in request.texts.items():
        if text in (None, _programme_texts()[language]):
            session.execute(delete(IntroductionText).filter_by(language=language))
        else:
            upsert_all(
                session,
                IntroductionText,
                [{"language": language, "text": text}],
                overwrite=["text"],
            )


def read_own(session: Session, member_id: UUID) -> OwnIntroduction:
    """Return the introductory course's text, and whether this current member has completed it."""
    if former_members(session, [member_id]):
        raise recheck_after_pending_events(
            Forbidden(
                "You are no longer a member. Contact your branch to join again.",
                code="membership_ended",
            )
        )
    course = session.get(Course, INTRODUCTION_ID)
    return OwnIntroduction(
        **vars(read_texts(session)),
        completed_on=min(
            member_state(session, member_id).completion_days(INTRODUCTION), default=None
        ),
        is_open=course is None or course.always_open,
    )


def set_completed(session: Session, member_id: UUID, is_completed: bool) -> OwnIntroduction:
    """Record that the member completed the introductory course, or void their completions of it."""
    create_introduction(session)
    member_id = lock_and_follow_merges(session, [member_id])[member_id]
    own = read_own(session, member_id)
    if not is_completed:
        query = select(Completion.id).filter_by(member_id=member_id, course_id=INTRODUCTION_ID)
        for completion_id in session.scalars(query).all():
            void_completion(session, _reaches_all, completion_id)
    elif own.completed_on is None:
        if unit_of(session, member_id) is None:
            raise unknown_member()
        count_own_action(session, "complete_introduction", member_id)
        request = CompletionRequest(member_id=member_id, completed_on=clock.today())
        course_session = session.get_one(CourseSession, INTRODUCTION_ID)
        complete_course(session, _reaches_all, course_session, request)
    return read_own(session, member_id)


def _reaches_all(unit: str) -> bool:
    """An access check that allows every unit, for members who act on their own behalf."""
    return True
