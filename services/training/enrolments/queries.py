from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import NO_SUCH_MEMBER, NotFound, recheck_after_pending_events
from infra.database.paging import Page, page
from infra.database.queries import among_condition, equality_filters
from infra.programme.tree import ROOT, Tree
from infra.validation.schema import from_attributes
from services.training.courses.models import Course, CourseSession
from services.training.courses.prerequisites import required_courses
from services.training.enrolments.models import Enrolment
from services.training.enrolments.schemas import EnrolmentsQuery, ListedEnrolment, MemberCourse
from services.training.known_members import resolve_merged_ids, unit_of
from services.training.obligations.member_state import member_states
from services.training.obligations.records import Completion
from services.training.obligations.use_cases import lock_obligations


def list_enrolments(
    session: Session, course_session: CourseSession, query: EnrolmentsQuery
) -> Page[ListedEnrolment]:
    enrolments = select(Enrolment).where(
        Enrolment.session_id == course_session.id, *equality_filters(Enrolment, query, "state")
    )
    rows = page(session, enrolments, (Enrolment.number, Enrolment.id), query, ascending=True)
    completions = select(Completion.member_id, Completion.id).where(
        Completion.session_id == course_session.id,
        Completion.member_id.in_([enrolment.member_id for enrolment in rows.items]),
        Completion.voided_at.is_(None),
    )
    ids: dict[UUID | None, UUID] = dict(session.execute(completions).all())
    obstacles = find_waiting_obstacles(session, course_session, rows.items)
    items = [
        from_attributes(
            ListedEnrolment,
            enrolment,
            completion_id=ids.get(enrolment.member_id),
            passed_over=obstacles.get(enrolment),
        )
        for enrolment in rows.items
    ]
    return Page(items, rows.next)


def find_waiting_obstacles(
    session: Session, course_session: CourseSession, enrolments: Iterable[Enrolment]
) -> dict[Enrolment, str]:
    """Return the waiting enrolments that a free seat passes over, each with its reason.

    The member has completed the course in the year that the session ends, or lacks a required one.
    """
    waiting = {row: row.member_id for row in enrolments if row.state == "waiting" and row.member_id}
    if not waiting:
        return {}
    states = member_states(session, list(waiting.values()))
    required = required_courses(session, [course_session.course_id])[course_session.course_id]
    obstacles = {}
    for enrolment, member_id in waiting.items():
        member = states[member_id]
        if member.completion_ruling_out(course_session, course_session.last_day):
            obstacles[enrolment] = "course_completed"
        elif not member.completed_courses.issuperset(required):
            obstacles[enrolment] = "prerequisite_missing"
    return obstacles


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
    counts = Counter(
        {(session_id, state): count for session_id, state, count in session.execute(enrolments)}
    )
    counts.update(
        {(session_id, "completed"): count for session_id, count in session.execute(completions)}
    )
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
        Enrolment.session_id.in_([course_session.id for course_session in course_sessions]),
        among_condition(session, Enrolment.member_id, members),
    )
    return session.scalars(query.order_by(Enrolment.session_id, Enrolment.number)).all()


def lock_sessions_of(
    session: Session, members: Collection[UUID], *other_ids: UUID
) -> Sequence[CourseSession]:
    """Lock the course sessions in which the members were ever enrolled, and others, in id order.

    Then lock the obligations that a change of the members' seats can affect.
    """
    enrolled = select(Enrolment.session_id).where(Enrolment.member_id.in_(members))
    condition: ColumnElement[bool] = CourseSession.id.in_(enrolled)
    if other_ids:
        condition |= CourseSession.id.in_(other_ids)
    query = (
        select(CourseSession)
        .where(condition)
        .order_by(CourseSession.id)
        .execution_options(populate_existing=True)
    )
    course_sessions = session.scalars(query.with_for_update()).all()
    if course_sessions:
        lock_obligations_with_waiting(session, members, course_sessions)
    return course_sessions


def lock_obligations_with_waiting(
    session: Session, members: Collection[UUID], course_sessions: Collection[CourseSession]
) -> None:
    """Lock the obligations of these members, and of everybody who waits in the locked sessions.

    A freed seat is an offer to the next in line. Locking their obligations one seat at a time would
    be out of order, and could deadlock.
    """
    waiting = select(Enrolment.member_id).where(
        Enrolment.session_id.in_([course_session.id for course_session in course_sessions]),
        Enrolment.state == "waiting",
    )
    if waiting_ids := set(filter(None, session.scalars(waiting))):
        lock_obligations(session, {*members, *waiting_ids})


def check_member_within(session: Session, tree: Tree, member_id: UUID, unit: str) -> None:
    """Check that the member belongs to `unit` or one of its descendants.

    Raises the same NotFound for an unknown member as for a member of another unit.
    """
    current_id = resolve_merged_ids(session, [member_id])[member_id]
    member_unit = unit_of(session, current_id)
    if member_unit is None or (unit != ROOT and not tree.within(member_unit, unit)):
        raise recheck_after_pending_events(NotFound(NO_SUCH_MEMBER))


def list_member_courses(session: Session, member_id: UUID) -> list[MemberCourse]:
    """Return the member's courses, the latest day first."""
    member_id = resolve_merged_ids(session, [member_id])[member_id]
    valid_completion_condition = (Completion.member_id == member_id) & Completion.voided_at.is_(
        None
    )
    completions = (
        select(Course.title, Completion.completed_on)
        .join(Course, Course.id == Completion.course_id)
        .where(valid_completion_condition)
    )
    enrolments = (
        select(Course.title, CourseSession.starts_on, Enrolment.state)
        .join(CourseSession, CourseSession.id == Enrolment.session_id)
        .join(Course, Course.id == CourseSession.course_id)
        .where(Enrolment.member_id == member_id, Enrolment.state != "withdrawn")
        .where(
            ~exists().where(
                valid_completion_condition, Completion.session_id == Enrolment.session_id
            )
        )
    )
    rows = [(title, day, "completed") for title, day in session.execute(completions)]
    rows += [(title, day, state) for title, day, state in session.execute(enrolments)]
    courses = [MemberCourse(title=title, day=day, state=state) for title, day, state in rows]
    return sorted(courses, key=lambda course: (course.day, course.title), reverse=True)
