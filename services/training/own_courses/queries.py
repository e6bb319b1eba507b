from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import rows_by_id
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.training.courses.models import Course
from services.training.courses.queries import required_courses
from services.training.enrolments.models import Enrolment
from services.training.obligations.deadlines import INTRODUCTION
from services.training.occasions.queries import describe_upcoming, is_open_around, select_upcoming
from services.training.own_courses.schemas import OwnCompletion, OwnCoursesResponse, OwnSession
from services.training.records.models import Completion
from services.training.records.queries import completed_courses, completion_days
from services.training.sessions.models import CourseSession

EDUCATION = "member_education"


def own_courses(session: Session, tree: Tree, member_id: UUID, unit: str) -> OwnCoursesResponse:
    sessions = _own_sessions(session, tree, member_id, unit)
    is_educated = bool(completion_days(session, [member_id])[member_id][EDUCATION])
    return OwnCoursesResponse(
        sessions=sessions,
        completed=_completions(session, member_id),
        next_session_id=None if is_educated else _next_education(sessions),
    )


def _own_sessions(session: Session, tree: Tree, member_id: UUID, unit: str) -> list[OwnSession]:
    """Return the member's coming sessions, and those of courses that they have not completed."""
    enrolments = select(Enrolment.session_id, Enrolment.state).where(
        Enrolment.member_id == member_id, Enrolment.state != "withdrawn"
    )
    states = dict(session.execute(enrolments).all())
    completed = completed_courses(session, [member_id])[member_id]
    is_offered = is_open_around(tree, unit) | CourseSession.unit.in_(tree.path(unit))
    is_dated = CourseSession.id != Course.id
    query = select_upcoming().where(
        is_dated | (Course.kind != INTRODUCTION),
        ((is_offered | CourseSession.id.in_(states)) & Course.id.not_in(completed))
        | (is_dated & CourseSession.id.in_(states)),
    )
    rows = session.scalars(query.order_by(CourseSession.starts_on, CourseSession.id)).all()
    links = {each.id: each.link for each in rows if states.get(each.id) == "enrolled"}
    required = required_courses(session, {each.course_id for each in rows})
    courses = rows_by_id(session, Course, set(required).union(*required.values()))
    return [
        from_attributes(
            OwnSession,
            each,
            description=courses[each.course_id].description,
            link=links.get(each.id),
            state=states.get(each.id),
            required=[
                courses[one].title for one in required[each.course_id] if one not in completed
            ],
        )
        for each in describe_upcoming(session, tree, unit, rows)
    ]


def _next_education(sessions: Sequence[OwnSession]) -> UUID | None:
    def rank(each: OwnSession) -> tuple[bool, bool, bool, int]:
        return each.state != "enrolled", each.state is None, each.km is None, each.km or 0

    possible = [
        each
        for each in sessions
        if each.kind == EDUCATION and (each.state or (each.free_seats != 0 and not each.required))
    ]
    return min(possible, key=rank).id if possible else None


def _completions(session: Session, member_id: UUID) -> list[OwnCompletion]:
    ungraded = select(Enrolment.session_id).where(
        Enrolment.member_id == member_id, Enrolment.state == "enrolled", Enrolment.grade.is_(None)
    )
    query = (
        select(
            Completion.session_id,
            Course.title,
            Completion.completed_on,
            (Completion.session_id.in_(ungraded) & (Completion.session_id != Course.id)).label(
                "can_grade"
            ),
        )
        .join(Course, Course.id == Completion.course_id)
        .where(Completion.member_id == member_id, Completion.voided_at.is_(None))
        .order_by(Completion.completed_on.desc(), Completion.id)
    )
    return [from_attributes(OwnCompletion, row) for row in session.execute(query)]
