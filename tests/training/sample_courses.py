"""Courses, sessions and participants for the tests."""

from collections.abc import Iterator
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.organisation.tree import Tree
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course
from services.training.courses.models import Course
from services.training.courses.schemas import CourseRequest
from services.training.courses.use_cases import create_course
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import enrol_members
from services.training.members.locks import lock_known_members
from services.training.records.models import Completion
from services.training.sessions.models import CourseSession
from services.training.sessions.schemas import SessionRequest
from services.training.sessions.use_cases import plan_session
from tests.training.sample_events import EDUCATION, deliver, joined
from tests.typed_requests import request_of

NOW = datetime(2026, 6, 1, 12, tzinfo=UTC)
STARTS = NOW + timedelta(days=10)
LONG_AGO = date(2019, 1, 1)


def people(number: int) -> list[UUID]:
    return [UUID(int=0xA000 + each) for each in range(number)]


def join(session: Session, *members: UUID) -> None:
    """Deliver a join event dated `LONG_AGO` for each member."""
    deliver(session, [joined(LONG_AGO, each) for each in members])


def course(session: Session, tree: Tree, *required: UUID, **changes: Any) -> Course:
    """Create a course. The default is a party-wide member education course."""
    fields = {"id": None, "kind": EDUCATION, "title": "Grundkurs", "unit": "SE"}
    request = request_of(CourseRequest, {**fields, "required": list(required), **changes})
    return get_row(session, Course, create_course(session, tree, request)[0].id)


def planning(course_id: UUID, **changes: Any) -> dict[str, Any]:
    return {
        "id": None,
        "course_id": course_id,
        "unit": "1280",
        "starts_on": None,
        "starts_at": STARTS,
        "ends_at": STARTS + timedelta(hours=3),
        "mode": "physical",
        "place": None,
        "link": None,
        "capacity": None,
        **changes,
    }


def plan(session: Session, tree: Tree, of: Course, **changes: Any) -> CourseSession:
    request = request_of(SessionRequest, planning(of.id, **changes))
    return get_row(session, CourseSession, plan_session(session, tree, request)[0].id)


def plan_day(session: Session, tree: Tree, of: Course, day: date, **changes: Any) -> CourseSession:
    """Plan a session that has a date but no start or end time."""
    return plan(session, tree, of, starts_on=day, starts_at=None, ends_at=None, **changes)


def enrol(session: Session, held: CourseSession, *members: UUID) -> list[str]:
    """Enrol members as the route does, and return their enrolment states."""
    current_ids = lock_known_members(session, members)
    enrolments = enrol_members(session, held, [current_ids[each] for each in members])
    return [each.state for each in enrolments]


def states(session: Session, held: CourseSession) -> dict[UUID | None, str]:
    """Return each member's enrolment state in a session, in enrolment order."""
    query = select(Enrolment).where(Enrolment.session_id == held.id).order_by(Enrolment.number)
    return {each.member_id: each.state for each in session.scalars(query)}


def done(
    session: Session, held: CourseSession, member_id: UUID, on: date, key: UUID | None = None
) -> tuple[Completion, bool]:
    return complete_course(
        session,
        lambda _: True,
        held,
        request_of(CompletionRequest, {"id": key, "member_id": member_id, "completed_on": on}),
    )


def completions(session: Session) -> Iterator[tuple[UUID, UUID]]:
    """Yield (member id, course id) for every stored completion."""
    for each in session.scalars(select(Completion)):
        yield each.member_id, each.course_id
