"""Lets a signed-in member list their courses, enrol and withdraw."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, NamedTuple
from uuid import UUID

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra.core.errors import (
    Conflict,
    Forbidden,
    NotFound,
    recheck_after_pending_events,
    unknown_member,
)
from infra.database.attempts import count_own_action
from infra.database.queries import get_row, rows_by_id
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField
from infra.validation.schema import from_attributes
from services.training.courses.course_schemas import Description
from services.training.courses.models import EARLIEST_FIRST, Course, CourseSession, Link
from services.training.courses.prerequisites import required_courses
from services.training.enrolments.models import STATES, Enrolment
from services.training.enrolments.queries import enrolment_of
from services.training.enrolments.upcoming import (
    UpcomingSession,
    describe_upcoming,
    open_near_unit_condition,
    select_upcoming,
)
from services.training.enrolments.use_cases import (
    enrol_members,
    find_obstacle,
    prerequisites_of,
    withdraw_enrolment,
)
from services.training.known_members import former_members, lock_and_follow_merges, unit_of
from services.training.obligations.deadlines import EDUCATION, INTRODUCTION
from services.training.obligations.member_state import member_state
from services.training.obligations.records import Completion


@dataclass(frozen=True, kw_only=True)
class OwnSession(UpcomingSession):
    """A session as a member sees it. Only a member with a seat gets the `link`.

    `required` has the titles of the courses that the member must complete first.
    """

    description: Description | None
    link: Link | None
    state: Annotated[str | None, ChoiceField("enrolled", "waiting")]
    required: list[str]


@dataclass(frozen=True, kw_only=True)
class OwnCompletion:
    """A course that the member completed."""

    title: str
    completed_on: date


@dataclass(frozen=True, kw_only=True)
class OwnCoursesResponse:
    """A member's upcoming and completed courses.

    `next_session_id` suggests a session of the basic course for members, unless already completed.
    """

    sessions: list[OwnSession]
    completed: list[OwnCompletion]
    next_session_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class OwnEnrolmentResponse:
    session_id: UUID
    state: Annotated[str, ChoiceField(*STATES)]


def list_own_courses(
    session: Session, tree: Tree, member_id: UUID, unit: str
) -> OwnCoursesResponse:
    member = member_state(session, member_id)
    sessions = _own_sessions(session, tree, member_id, unit, member.completed_courses)
    has_completed_education = bool(member.completion_days(EDUCATION))
    return OwnCoursesResponse(
        sessions=sessions,
        completed=_completions(session, member_id),
        next_session_id=None if has_completed_education else _suggest_education(sessions),
    )


def _own_sessions(
    session: Session, tree: Tree, member_id: UUID, unit: str, completed: set[UUID]
) -> list[OwnSession]:
    """Return the member's upcoming sessions, and available sessions of courses not yet taken."""
    enrolments = select(Enrolment.session_id, Enrolment.state).where(
        Enrolment.member_id == member_id, Enrolment.state != "withdrawn"
    )
    state_by_session = dict(session.execute(enrolments).all())
    query = _select_own_sessions(tree, unit, state_by_session, completed)
    rows = {course_session.id: course_session for course_session in session.scalars(query)}

    course_ids = {course_session.course_id for course_session in rows.values()}
    prerequisites = required_courses(session, course_ids)
    prerequisite_ids = {course_id for ids in prerequisites.values() for course_id in ids}
    courses = rows_by_id(session, Course, course_ids | prerequisite_ids)

    own_sessions = []
    for upcoming in describe_upcoming(session, tree, unit, list(rows.values())):
        state = state_by_session.get(upcoming.id)
        missing_titles = [
            courses[course_id].title
            for course_id in prerequisites[upcoming.course_id]
            if course_id not in completed
        ]
        own_session = from_attributes(
            OwnSession,
            upcoming,
            description=courses[upcoming.course_id].description,
            link=rows[upcoming.id].link if state == "enrolled" else None,
            state=state,
            required=missing_titles,
        )
        own_sessions.append(own_session)
    return own_sessions


def _select_own_sessions(
    tree: Tree, unit: str, booked_ids: Collection[UUID], completed: set[UUID]
) -> Select[CourseSession]:
    """Select the sessions for a member of `unit`, who has enrolled or is waiting in `booked_ids`.

    A course that the member has completed is only shown if they have booked a date for it again.
    """
    booked_condition = CourseSession.id.in_(booked_ids)
    own_units_condition = CourseSession.unit.in_(tree.path(unit))
    available_condition = open_near_unit_condition(tree, unit) | own_units_condition
    to_take_condition = (available_condition | booked_condition) & Course.id.not_in(completed)
    # The session of a self-paced course has the course's id, and no date.
    dated_condition = CourseSession.id != Course.id
    query = select_upcoming().where(
        # The self-paced introduction is left out, because it has a page of its own.
        dated_condition | (Course.kind != INTRODUCTION),
        to_take_condition | (dated_condition & booked_condition),
    )
    return query.order_by(*EARLIEST_FIRST)


class _SuggestionRank(NamedTuple):
    """A sort key that puts the best session to suggest first. False sorts before True."""

    lacks_seat: bool
    lacks_enrolment: bool
    lacks_distance: bool
    km: int


def _suggest_education(sessions: Sequence[OwnSession]) -> UUID | None:
    """Suggest a session of the basic course: the member's own, or else the nearest available."""

    def rank(course_session: OwnSession) -> _SuggestionRank:
        return _SuggestionRank(
            lacks_seat=course_session.state != "enrolled",
            lacks_enrolment=course_session.state is None,
            lacks_distance=course_session.km is None,
            km=course_session.km or 0,
        )

    possible = [
        course_session
        for course_session in sessions
        if course_session.kind == EDUCATION and _is_booked_or_bookable(course_session)
    ]
    return min(possible, key=rank).id if possible else None


def _is_booked_or_bookable(course_session: OwnSession) -> bool:
    is_booked = course_session.state is not None
    if is_booked:
        return True
    lacks_prerequisite = bool(course_session.required)
    return not course_session.is_full and not lacks_prerequisite


def _completions(session: Session, member_id: UUID) -> list[OwnCompletion]:
    query = (
        select(Course.title, Completion.completed_on)
        .join_from(Completion, Course, Course.id == Completion.course_id)
        .where(Completion.member_id == member_id, Completion.voided_at.is_(None))
        .order_by(Completion.completed_on.desc(), Completion.id.desc())
    )
    return [from_attributes(OwnCompletion, row) for row in session.execute(query)]


def unit_of_member(session: Session, member_id: UUID) -> str | None:
    """Return a member's unit, or None if not yet known. Raises Forbidden if they have left."""
    _check_not_left(session, member_id)
    return unit_of(session, member_id)


def _check_not_left(session: Session, member_id: UUID) -> None:
    if former_members(session, [member_id]):
        raise recheck_after_pending_events(
            Forbidden(
                "The membership has ended. Join again to take courses.", code="membership_ended"
            )
        )


def enrol_self(session: Session, tree: Tree, member_id: UUID, session_id: UUID) -> Enrolment:
    """Give the member a seat, or put them on the waiting list."""
    member_id, course_session = _lock_member_and_session(session, member_id, session_id)
    _check_not_left(session, member_id)
    member = member_state(session, member_id)
    if member.unit is None:
        raise unknown_member()
    if not (course_session.open or tree.within(member.unit, course_session.unit)):
        raise NotFound("There is no such session.")
    _check_not_over(course_session)
    if problem := find_obstacle(course_session, prerequisites_of(session, course_session), member):
        raise problem
    enrolment = enrolment_of(session, course_session, member_id)
    if enrolment is None or enrolment.state == "withdrawn":
        count_own_action(session, "enrol", member_id)  # Raises if over the daily limit.
    return enrol_members(session, course_session, [member_id], {member_id: member})[0]


def withdraw_self(session: Session, member_id: UUID, session_id: UUID) -> Enrolment:
    member_id, course_session = _lock_member_and_session(session, member_id, session_id)
    _check_not_left(session, member_id)
    if enrolment_of(session, course_session, member_id) is None:
        raise NotFound("You are not enrolled in the session.")
    _check_not_over(course_session)
    return withdraw_enrolment(session, course_session, member_id)


def _lock_member_and_session(
    session: Session, member_id: UUID, session_id: UUID
) -> tuple[UUID, CourseSession]:
    """Return the member's id after any merges, and the locked course session."""
    current_id = lock_and_follow_merges(session, [member_id])[member_id]
    return current_id, get_row(session, CourseSession, session_id, lock=True)


def _check_not_over(course_session: CourseSession) -> None:
    if course_session.is_over:
        raise Conflict(
            "course_session_over",
            "The session is over. Ask its organiser to correct the participants.",
        )
