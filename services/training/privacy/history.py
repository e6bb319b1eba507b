from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.privacy.schemas import HistoryEntry
from services.training.courses.models import Course
from services.training.enrolments.models import Enrolment
from services.training.records.models import Completion, Offer
from services.training.sessions.models import CourseSession


def history_of(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    """Return the person's offers, enrolments and completions, which follow the member's unit."""
    offers = select(Offer.offered_on, Offer.kind).where(
        Offer.member_id.in_(ids), Offer.withdrawn_at.is_(None)
    )
    enrolments = (
        select(Enrolment.enrolled_at, Enrolment.state, Enrolment.session_id, Course.title)
        .join_from(Enrolment, CourseSession)
        .join(Course, Course.id == CourseSession.course_id)
        .where(Enrolment.member_id.in_(ids), Enrolment.state != "withdrawn")
    )
    completions = (
        select(Completion.completed_on, Completion.session_id, Course.title)
        .join_from(Completion, Course, Course.id == Completion.course_id)
        .where(Completion.member_id.in_(ids), Completion.voided_at.is_(None))
    )
    return [
        *(
            HistoryEntry(on=on, kind="offered", word=kind)
            for on, kind in session.execute(offers.order_by(Offer.id))
        ),
        *(
            HistoryEntry(on=clock.day_of(at), kind=state, title=title, about_id=about_id)
            for at, state, about_id, title in session.execute(enrolments.order_by(Enrolment.id))
        ),
        *(
            HistoryEntry(on=on, kind="completed", title=title, about_id=about_id)
            for on, about_id, title in session.execute(completions.order_by(Completion.id))
        ),
    ]
