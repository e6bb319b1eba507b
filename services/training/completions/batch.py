"""Decides which requests to record a course completion are accepted. Nothing is stored here.

`lock_and_load_batch` reads all that a batch of requests depends on. `accept_and_remember` then
checks one request at a time, in memory. A member can complete each course once a year, and each
dated session only once.

An *own member* belongs to a unit that the caller can access. A caller can record a completion:
- in a session that one of the caller's units holds, for an own member or anybody who enrolled;
- in any self-paced course (`always_open`), for an own member.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import (
    Conflict,
    Forbidden,
    invalid,
    recheck_after_pending_events,
    unknown_member,
)
from infra.core.ids import new_id
from infra.database.idempotent_create import CreateResult, was_created_by_caller
from infra.database.queries import rows_by_id
from infra.domain.date_checks import check_not_before, check_not_future
from infra.validation.schema import from_attributes
from services.training.completions.events import CourseCompleted
from services.training.completions.schemas import (
    SessionCompletionRequest,
)
from services.training.courses.models import Course, CourseSession
from services.training.courses.prerequisites import required_courses
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import enrolments_of_members
from services.training.enrolments.use_cases import find_obstacle
from services.training.known_members import lock_and_follow_merges
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.member_state import MemberStates, member_states
from services.training.obligations.models import Obligation
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion
from services.training.obligations.use_cases import lock_obligations


@dataclass(frozen=True, kw_only=True)
class CompletionBatch:
    """The rows that a batch of completions depends on, and the checks that run on them."""

    can_access: UnitAccessCheck
    current_ids: Mapping[UUID, UUID]
    """Maps each requested member id to the member's id after any merges."""
    course_sessions: Mapping[UUID, CourseSession]
    courses: Mapping[UUID, Course]
    prerequisites: Mapping[UUID, Sequence[UUID]]
    obligations_by_member: Mapping[UUID, Sequence[Obligation]]
    states: MemberStates
    enrolment_states: Mapping[tuple[UUID, UUID | None], str]
    """Maps a course session's id and a member's id to "enrolled", "waiting" or "withdrawn"."""
    used_ids: set[UUID]

    def accept_and_remember(self, request: SessionCompletionRequest) -> CreateResult[Completion]:
        """Return a new completion, or the stored one for a retry, or raise a Problem."""
        course_session = self.course_sessions.get(request.session_id)
        if course_session is None:
            raise invalid("session_id", "There is no such session.")
        member_id = self.current_ids[request.member_id]
        member = self.states[member_id]
        is_own_member = member.unit is not None and self.can_access(member.unit)
        self._check_access(course_session, is_own_member)
        check_not_future("completed_on", request.completed_on)

        earlier = member.completion_ruling_out(course_session, request.completed_on)
        if earlier is not None and is_own_member:
            return _retry_or_conflict(earlier, request)

        _check_session_held(course_session, request.completed_on)
        if is_own_member:
            self._check_own_member(course_session, member_id)
        else:
            self._check_member_of_other_unit(course_session, member_id)
        # For a member of another unit, an earlier completion is revealed only after the checks.
        # Otherwise any caller could find out which courses the member has completed.
        if earlier is not None:
            return _retry_or_conflict(earlier, request)
        if request.id in self.used_ids:
            raise Conflict(
                "id_in_use",
                "The id is taken by another completion, or by this one, which has been voided. "
                "Read it first, because somebody may have taken it back or recorded another day.",
            )

        completion = self._new_completion(request, course_session, member_id)
        # The batch's later requests, and the recomputing of obligations, must see this completion.
        self.used_ids.add(completion.id)
        member.completions[completion] = self.courses[completion.course_id].kind
        return CreateResult(completion.id, completion, created=True)

    def event_of(self, completion: Completion) -> CourseCompleted:
        kind = self.courses[completion.course_id].kind
        return from_attributes(
            CourseCompleted,
            completion,
            completion_id=completion.id,
            kind=kind,
            member_id=completion.owner_id,
        )

    def obligations_affected_by(self, completions: Sequence[Completion]) -> list[Obligation]:
        member_ids = dict.fromkeys(completion.member_id for completion in completions)
        kinds = {self.courses[completion.course_id].kind for completion in completions}
        return [
            obligation
            for member_id in member_ids
            for obligation in self.obligations_by_member[member_id]
            if obligation.kind in kinds
        ]

    def _check_access(self, course_session: CourseSession, is_own_member: bool) -> None:
        if may_record_in(self.can_access, course_session, is_own_member):
            return
        if course_session.always_open:
            raise unknown_member("member_id")
        raise no_access_to_session()

    def _check_own_member(self, course_session: CourseSession, member_id: UUID) -> None:
        """Require membership and the course's prerequisites, as enrolling does.

        A member with a seat in a dated session passes, because enrolling has checked both already.
        """
        has_seat = self.enrolment_states.get((course_session.id, member_id)) == "enrolled"
        if has_seat and not course_session.always_open:
            return
        obstacle = self._obstacle_to_enrolling(course_session, member_id)
        if obstacle:
            raise recheck_after_pending_events(invalid("member_id", obstacle.detail))

    def _check_member_of_other_unit(self, course_session: CourseSession, member_id: UUID) -> None:
        """Require that the member enrolled in the session.

        A member with a seat passes. A member who was waiting or withdrew may have come anyway, and
        passes if they could have enrolled. A self-paced course always requires a seat.

        Every refusal says that the member is unknown, so that the caller learns nothing about them.
        """
        state = self.enrolment_states.get((course_session.id, member_id))
        if state == "enrolled":
            return
        never_enrolled = state is None
        if never_enrolled or course_session.always_open:
            raise unknown_member("member_id")
        if self._obstacle_to_enrolling(course_session, member_id):
            raise unknown_member("member_id")

    def _obstacle_to_enrolling(
        self, course_session: CourseSession, member_id: UUID
    ) -> Conflict | None:
        required = self.prerequisites[course_session.course_id]
        return find_obstacle(course_session, required, self.states[member_id])

    def _new_completion(
        self, request: SessionCompletionRequest, course_session: CourseSession, member_id: UUID
    ) -> Completion:
        unit = course_session.unit
        # The self-paced introductory course has no organiser, so the member's unit is credited.
        is_introduction = self.courses[course_session.course_id].kind == INTRODUCTION
        if course_session.always_open and is_introduction:
            unit = self.states[member_id].unit or unit
        return Completion(
            id=request.id or new_id(),
            member_id=member_id,
            course_id=course_session.course_id,
            session_id=course_session.id,
            unit=unit,
            completed_on=request.completed_on,
            voided_at=None,
            merged_from=None if request.member_id == member_id else request.member_id,
            is_duplicate=False,
        )


def lock_and_load_batch(
    session: Session, can_access: UnitAccessCheck, requests: Sequence[SessionCompletionRequest]
) -> CompletionBatch:
    """Lock the members, course sessions and obligations, in that order, and load the batch."""
    current_ids = lock_and_follow_merges(session, {request.member_id for request in requests})
    member_ids = set(current_ids.values())
    locked = lock_course_sessions(session, {request.session_id for request in requests}, member_ids)
    courses = rows_by_id(session, Course, {course_session.course_id for course_session in locked})
    prerequisites = required_courses(session, courses)
    obligations_by_member = lock_obligations(session, member_ids)
    states = member_states(session, member_ids)
    enrolments = enrolments_of_members(session, locked, member_ids)
    stored = rows_by_id(session, Completion, {request.id for request in requests if request.id})
    return CompletionBatch(
        can_access=can_access,
        current_ids=current_ids,
        course_sessions={course_session.id: course_session for course_session in locked},
        courses=courses,
        prerequisites=prerequisites,
        obligations_by_member=obligations_by_member,
        states=states,
        enrolment_states={
            (enrolment.session_id, enrolment.member_id): enrolment.state for enrolment in enrolments
        },
        used_ids=set(stored),
    )


def lock_course_sessions(
    session: Session, session_ids: Collection[UUID], member_ids: Collection[UUID]
) -> Sequence[CourseSession]:
    """Lock these sessions, and the members' coming sessions, from which they may be withdrawn."""
    booked = select(Enrolment.session_id).where(Enrolment.member_id.in_(member_ids))
    coming_condition = CourseSession.id.in_(booked) & ~CourseSession.begun_condition()
    query = select(CourseSession).where(CourseSession.id.in_(session_ids) | coming_condition)
    locking = query.order_by(CourseSession.id).with_for_update()
    return session.scalars(locking.execution_options(populate_existing=True)).all()


def may_record_in(
    can_access: UnitAccessCheck, course_session: CourseSession, is_own_member: bool
) -> bool:
    """Whether the caller can access the session's unit, or for a self-paced course the member's."""
    return can_access(course_session.unit) or (course_session.always_open and is_own_member)


def no_access_to_session() -> Forbidden:
    text = "The token does not reach the session's unit. Use one that does."
    return recheck_after_pending_events(Forbidden(text))


def _check_session_held(course_session: CourseSession, completed_on: date) -> None:
    if not course_session.always_open:
        check_not_before(
            "completed_on", completed_on, course_session.starts_on, "the session starts"
        )
    course_session.check_planned()
    if not course_session.has_begun:
        text = "The session has not begun. Record completions when it has."
        raise Conflict("course_session_not_begun", text)


def _retry_or_conflict(
    earlier: Completion, request: SessionCompletionRequest
) -> CreateResult[Completion]:
    """Return the earlier completion if the request is a retry of it, or raise Conflict.

    A retry has the same session and day. If it has an id, the id and the caller must match too.
    """
    is_retry = (
        earlier.session_id == request.session_id and earlier.completed_on == request.completed_on
    )
    if is_retry and request.id is not None:
        is_retry = request.id == earlier.id and was_created_by_caller(earlier)
    if is_retry:
        return CreateResult(earlier.id, earlier)
    if earlier.completed_on.year == request.completed_on.year:
        text = "The member has already completed this course in that year."
    else:
        text = (
            "The member has already completed this session. "
            "To change the day, void that completion first."
        )
    raise Conflict("course_completed", text)
