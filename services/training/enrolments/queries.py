from collections.abc import Collection, Iterable, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import matches
from services.training.enrolments.models import Enrolment
from services.training.enrolments.schemas import EnrolmentsQuery
from services.training.sessions.models import CourseSession


def list_enrolments(
    session: Session, course_session: CourseSession, query: EnrolmentsQuery
) -> Page[Enrolment]:
    enrolments = select(Enrolment).where(
        Enrolment.session_id == course_session.id, *matches(Enrolment, query, "state")
    )
    return page(session, enrolments, (Enrolment.number, Enrolment.id), query, ascending=True)


def enrolment_of(
    session: Session, course_session: CourseSession, member_id: UUID
) -> Enrolment | None:
    return next(iter(enrolments_of_members(session, [course_session], [member_id])), None)


def enrolments_of_members(
    session: Session, course_sessions: Iterable[CourseSession], members: Collection[UUID]
) -> Sequence[Enrolment]:
    """Return these members' enrolments in these course sessions, in enrolment order."""
    query = select(Enrolment).where(
        Enrolment.session_id.in_([each.id for each in course_sessions]),
        Enrolment.member_id.in_(members),
    )
    return session.scalars(query.order_by(Enrolment.session_id, Enrolment.number)).all()
