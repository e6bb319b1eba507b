from collections import defaultdict
from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from services.training.courses.models import Course
from services.training.records.models import Completion, Offer


def offer_days(
    session: Session, members: Collection[UUID], *, mailed: bool = False
) -> defaultdict[UUID, defaultdict[str, list[date]]]:
    """Return the dates of each member's mailed offers, or of the others, by kind of training.

    Dates are in the order the offers were recorded. Withdrawn offers are left out.
    """
    query = (
        select(Offer.member_id, Offer.kind, Offer.offered_on)
        .where(Offer.member_id.in_(members), Offer.withdrawn_at.is_(None))
        .where(Offer.obligation_id.is_(None) if mailed else Offer.obligation_id.is_not(None))
        .order_by(Offer.recorded_at, Offer.id)
    )
    days: defaultdict[UUID, defaultdict[str, list[date]]] = defaultdict(lambda: defaultdict(list))
    for member_id, kind, day in session.execute(query):
        days[member_id][kind].append(day)
    return days


def completed_courses(session: Session, members: Collection[UUID]) -> defaultdict[UUID, set[UUID]]:
    """Return the ids of the courses that each member completed."""
    courses: defaultdict[UUID, set[UUID]] = defaultdict(set)
    for completion in session.scalars(select(Completion).where(*_count_for(members))):
        courses[completion.member_id].add(completion.course_id)
    return courses


def completion_days(
    session: Session, members: Collection[UUID]
) -> defaultdict[UUID, defaultdict[str, list[date]]]:
    """Return each member's course completion dates by kind of course, oldest first."""
    query = (
        select(Completion.member_id, Course.kind, Completion.completed_on)
        .join(Course, Course.id == Completion.course_id)
        .where(*_count_for(members))
        .order_by(Completion.completed_on)
    )
    days: defaultdict[UUID, defaultdict[str, list[date]]] = defaultdict(lambda: defaultdict(list))
    for member_id, kind, day in session.execute(query):
        days[member_id][kind].append(day)
    return days


def has_completions(session: Session, session_id: UUID, member_id: UUID | None = None) -> bool:
    """Return whether the course session has any completions.

    If `member_id` is given, only that member's completions count.
    """
    query = select(Completion.id).where(
        Completion.session_id == session_id, Completion.voided_at.is_(None)
    )
    if member_id is not None:
        query = query.where(Completion.member_id == member_id)
    return session.scalars(query.limit(1)).first() is not None


def _count_for(members: Collection[UUID]) -> tuple[ColumnElement[bool], ...]:
    return Completion.member_id.in_(members), Completion.voided_at.is_(None)
