from pathlib import Path
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore, upsert_all
from infra.errors import Conflict, Forbidden
from infra.organisation.tree import ROOT
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course, void_completion
from services.training.courses.models import INTRODUCTION_ID, Course
from services.training.introduction.models import IntroductionText
from services.training.introduction.schemas import (
    IntroductionRequest,
    IntroductionResponse,
    OwnIntroduction,
)
from services.training.members.locks import lock_known_members
from services.training.members.queries import former_members
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.queries import units_of_members
from services.training.records.models import Completion
from services.training.records.queries import completion_days
from services.training.sessions.models import CourseSession
from services.training.sessions.use_cases import open_always

BUILT_IN = {
    path.stem: path.read_text("utf-8").strip()
    for path in (Path(__file__).parent / "data").glob("*.txt")
}


def create_introduction(session: Session) -> None:
    """Create the party's always-open course, unless it exists."""
    if session.get(Course, INTRODUCTION_ID) is not None:
        return
    course = Course(
        id=INTRODUCTION_ID,
        kind=INTRODUCTION,
        title="Digital introduktion",
        unit=ROOT,
        always_open=True,
        version=1,
    )
    if insert_ignore(session, Course, [course]):
        open_always(session, course)
        session.flush()


def read_texts(session: Session) -> IntroductionResponse:
    own = {each.language: each.text for each in session.scalars(select(IntroductionText))}
    return IntroductionResponse(**BUILT_IN | own)


def replace_texts(session: Session, request: IntroductionRequest) -> None:
    """Store the texts. One that equals the built-in text keeps following new versions of Samtal."""
    for language, text in vars(request).items():
        if text in (None, BUILT_IN[language]):
            session.execute(delete(IntroductionText).filter_by(language=language))
        else:
            upsert_all(session, IntroductionText, [{"language": language, "text": text}], "text")


def read_own(session: Session, member_id: UUID) -> OwnIntroduction:
    """Raises Forbidden for a member who has left."""
    if former_members(session, [member_id]):
        raise Forbidden("You are no longer a member. Contact your branch to join again.")
    course = session.get(Course, INTRODUCTION_ID)
    return OwnIntroduction(
        **vars(read_texts(session)),
        completed_on=min(
            completion_days(session, [member_id])[member_id][INTRODUCTION], default=None
        ),
        is_open=course is None or course.always_open,
    )


def set_completed(session: Session, member_id: UUID, is_completed: bool) -> OwnIntroduction:
    """Complete the introduction once, or void the member's completions of it."""
    create_introduction(session)
    member_id = lock_known_members(session, [member_id])[member_id]
    own = read_own(session, member_id)
    if not is_completed:
        query = select(Completion.id).filter_by(member_id=member_id, course_id=INTRODUCTION_ID)
        for completion_id in session.scalars(query).all():
            void_completion(session, _reaches_all, completion_id)
    elif own.completed_on is None:
        if not units_of_members(session, [member_id]):
            raise Conflict("Your membership is still being registered. Try again in a minute.")
        request = CompletionRequest(member_id=member_id, completed_on=clock.today())
        course_session = session.get_one(CourseSession, INTRODUCTION_ID, with_for_update=True)
        complete_course(session, _reaches_all, course_session, request)
    return read_own(session, member_id)


def _reaches_all(unit: str) -> bool:
    """The member acts for themselves, so no unit limits them."""
    return True
