"""Decides whose names the organisers of a course session may read, whatever their unit."""

from datetime import timedelta

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.privacy.schemas import Seats, SeatsRequest
from services.training.enrolments.models import Enrolment
from services.training.sessions.models import CourseSession

NAMED_FOR = timedelta(days=90)
"""Counted from the session's last day. In a course that is always open, from the enrolment."""


def find_seats(session: Session, request: SeatsRequest) -> Seats:
    held = session.get(CourseSession, request.session_id)
    if held is None:
        return Seats(unit=None, members=[])
    query = select(Enrolment).where(
        Enrolment.session_id == held.id,
        Enrolment.member_id.in_(request.members),
        Enrolment.state == "enrolled",
    )
    members = [
        each.member_id
        for each in session.scalars(query)
        if each.member_id is not None and _is_recent(held, each)
    ]
    return Seats(unit=held.unit, members=members)


def _is_recent(held: CourseSession, enrolment: Enrolment) -> bool:
    last = enrolment.enrolled_at if held.always_open else held.ends_at
    return clock.today() - (clock.day_of(last) if last else held.starts_on) <= NAMED_FOR
