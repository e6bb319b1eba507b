from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import matches
from infra.validation.schema import from_attributes
from services.training.enrolments.models import Enrolment
from services.training.enrolments.schemas import EnrolmentsQuery, ListedEnrolment
from services.training.records.models import Completion
from services.training.sessions.models import CourseSession


def list_enrolments(
    session: Session, course_session: CourseSession, query: EnrolmentsQuery
) -> Page[ListedEnrolment]:
    enrolments = select(Enrolment).where(
        Enrolment.session_id == course_session.id, *matches(Enrolment, query, "state")
    )
    rows = page(session, enrolments, (Enrolment.number, Enrolment.id), query, ascending=True)
    completions = select(Completion.member_id, Completion.id).where(
        Completion.session_id == course_session.id,
        Completion.member_id.in_([each.member_id for each in rows.items]),
        Completion.voided_at.is_(None),
    )
    ids: dict[UUID | None, UUID] = dict(session.execute(completions).all())
    items = [
        from_attributes(ListedEnrolment, each, completion_id=ids.get(each.member_id))
        for each in rows.items
    ]
    return Page(items, rows.next)


def count_participants(
    session: Session, session_ids: Collection[UUID]
) -> Counter[tuple[UUID, str]]:
    """Count each session's enrolments by state, and its completions as `completed`."""
    enrolments = (
        select(Enrolment.session_id, Enrolment.state, func.count())
        .where(Enrolment.session_id.in_(session_ids))
        .group_by(Enrolment.session_id, Enrolment.state)
    )
    completions = (
        select(Completion.session_id, func.count())
        .where(Completion.session_id.in_(session_ids), Completion.voided_at.is_(None))
        .group_by(Completion.session_id)
    )
    counts = Counter({(each, state): count for each, state, count in session.execute(enrolments)})
    counts.update({(each, "completed"): count for each, count in session.execute(completions)})
    return counts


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
