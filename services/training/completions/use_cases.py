"""Records and voids course completions.

The party is obliged to offer members certain kinds of training. A completed course of the right
kind fulfils that obligation, even if no offer was recorded.

`complete_courses` locks what a batch depends on, checks each request in memory, stores the accepted
completions, and publishes `course_completed`. A member can complete each course once a year.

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
    Problem,
    invalid,
    recheck_after_pending_events,
    unknown_member,
)
from infra.core.ids import new_id
from infra.database import Created, insert_ignore
from infra.database.changes import track_changes
from infra.database.idempotent_create import CreateResult, was_created_by_caller
from infra.database.queries import get_row, rows_by_id
from infra.domain.date_checks import check_not_before, check_not_future
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.training.completions.events import (
    CompletionChanged,
    CompletionEvent,
    CourseCompleted,
    CourseCompletionVoided,
)
from services.training.completions.queries import is_within_reach
from services.training.completions.schemas import (
    CompletionRequest,
    CompletionResponse,
    SessionCompletionRequest,
)
from services.training.courses.catalogue import required_courses
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import enrolments_of_members, lock_sessions_of
from services.training.enrolments.use_cases import find_obstacle, refresh_seats, withdraw_enrolment
from services.training.known_members import lock_known_members
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.models import MemberStates, Obligation, member_states
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion, valid_completions
from services.training.obligations.use_cases import (
    lock_obligations,
    recompute_members,
    recompute_obligations,
)

# Publish `completion_changed` whenever a completion is added, or a field of its response changes.
announce_changes(Completion, lambda key: CompletionChanged(completion_id=key), CompletionResponse)
# A session shows its number of completions, so adding or voiding one also changes the session.
track_changes(CourseSession, Completion.session_id, "voided_at")


def complete_course(
    session: Session,
    can_access: UnitAccessCheck,
    course_session: CourseSession,
    request: CompletionRequest,
) -> Created[Completion]:
    """Record that a member completed a course."""
    batch_request = from_attributes(SessionCompletionRequest, request, session_id=course_session.id)
    [outcome] = complete_courses(session, can_access, [batch_request])
    return outcome.result()


def complete_courses(
    session: Session, can_access: UnitAccessCheck, requests: Sequence[SessionCompletionRequest]
) -> list[CreateResult[Completion]]:
    """Record several completions, and return their outcomes in request order.

    Each outcome is the same as if the requests had been sent one by one. A rejected request changes
    nothing.
    """
    batch = _lock_and_load(session, can_access, requests)
    outcomes = []
    for request in requests:
        try:
            outcomes.append(batch.accept(request))
        except Problem as problem:
            outcomes.append(CreateResult(request.id or new_id(), problem=problem))

    new = [outcome.value for outcome in outcomes if outcome.value and outcome.created]
    if not new:
        return outcomes
    if not _insert_all_or_none(session, new):
        # Another transaction has just taken one of the ids. Start again, because refusing that
        # request can change the outcomes of the later ones.
        return complete_courses(session, can_access, requests)
    outbox.append(session, *map(batch.event_of, new))
    recompute_obligations(session, batch.obligations_affected_by(new), batch.states)
    _withdraw_needless_enrolments(session, batch, new)
    return outcomes


@dataclass(frozen=True, kw_only=True)
class _CompletionBatch:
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

    def accept(self, request: SessionCompletionRequest) -> CreateResult[Completion]:
        """Return a new completion, or the stored one for a retry, or raise a Problem."""
        course_session = self.course_sessions.get(request.session_id)
        if course_session is None:
            raise invalid("session_id", "There is no such session.")
        member_id = self.current_ids[request.member_id]
        member = self.states[member_id]
        is_own_member = member.unit is not None and self.can_access(member.unit)
        self._check_access(course_session, is_own_member)
        check_not_future("completed_on", request.completed_on)

        earlier = member.completion_in(course_session.course_id, request.completed_on.year)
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
            raise Conflict("id_in_use", "The id is taken by another completion. Use a new id.")

        completion = self._new_completion(request, course_session, member_id)
        # The batch's later requests, and the recomputing of obligations, must see this completion.
        self.used_ids.add(completion.id)
        member.completions[completion] = self.courses[completion.course_id].kind
        return CreateResult(completion.id, completion, created=True)

    def event_of(self, completion: Completion) -> CourseCompleted:
        kind = self.courses[completion.course_id].kind
        return from_attributes(CourseCompleted, completion, completion_id=completion.id, kind=kind)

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
        if _may_report(self.can_access, course_session, is_own_member):
            return
        if course_session.always_open:
            raise unknown_member("member_id")
        raise _no_access_to_session()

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
            is_duplicate=False,
        )


def _lock_and_load(
    session: Session, can_access: UnitAccessCheck, requests: Sequence[SessionCompletionRequest]
) -> _CompletionBatch:
    """Lock the members, course sessions and obligations, in that order, and load the batch."""
    current_ids = lock_known_members(session, {request.member_id for request in requests})
    member_ids = set(current_ids.values())
    locked = _lock_course_sessions(
        session, {request.session_id for request in requests}, member_ids
    )
    courses = rows_by_id(session, Course, {course_session.course_id for course_session in locked})
    prerequisites = required_courses(session, courses)
    obligations_by_member = lock_obligations(session, member_ids)
    states = member_states(session, member_ids)
    enrolments = enrolments_of_members(session, locked, member_ids)
    stored = rows_by_id(session, Completion, {request.id for request in requests if request.id})
    return _CompletionBatch(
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


def _lock_course_sessions(
    session: Session, session_ids: Collection[UUID], member_ids: Collection[UUID]
) -> Sequence[CourseSession]:
    """Lock these sessions, and the members' coming sessions, from which they may be withdrawn."""
    booked = select(Enrolment.session_id).where(Enrolment.member_id.in_(member_ids))
    coming_condition = CourseSession.id.in_(booked) & ~CourseSession.begun_condition()
    query = select(CourseSession).where(CourseSession.id.in_(session_ids) | coming_condition)
    locking = query.order_by(CourseSession.id).with_for_update()
    return session.scalars(locking.execution_options(populate_existing=True)).all()


def _may_report(
    can_access: UnitAccessCheck, course_session: CourseSession, is_own_member: bool
) -> bool:
    """Whether the caller can access the session's unit, or for a self-paced course the member's."""
    return can_access(course_session.unit) or (course_session.always_open and is_own_member)


def _no_access_to_session() -> Forbidden:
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
    """Return the year's earlier completion if the request is a retry of it, or raise Conflict.

    A retry has the same session and day. If it has an id, the id and the caller must match too.
    """
    is_retry = (
        earlier.session_id == request.session_id and earlier.completed_on == request.completed_on
    )
    if is_retry and request.id is not None:
        is_retry = request.id == earlier.id and was_created_by_caller(earlier)
    if not is_retry:
        raise Conflict(
            "course_completed", "The member has already completed this course in that year."
        )
    return CreateResult(earlier.id, earlier)


def _insert_all_or_none(session: Session, completions: Sequence[Completion]) -> bool:
    """Insert the completions and return True, or insert nothing if any of their ids is taken."""
    savepoint = session.begin_nested()
    inserted_ids = insert_ignore(session, Completion, completions)
    if len(inserted_ids) < len(completions):
        savepoint.rollback()
        return False
    savepoint.commit()
    return True


def _withdraw_needless_enrolments(
    session: Session, batch: _CompletionBatch, completions: Sequence[Completion]
) -> None:
    """Withdraw the members from coming sessions of the course and year that they just completed."""
    for course_session in batch.course_sessions.values():
        if course_session.has_begun:
            continue
        for completion in completions:
            is_same_course = course_session.course_id == completion.course_id
            is_same_year = course_session.last_day.year == completion.completed_on.year
            is_booked = (course_session.id, completion.member_id) in batch.enrolment_states
            if is_same_course and is_same_year and is_booked:
                withdraw_enrolment(session, course_session, completion.member_id)


def void_completion(
    session: Session, can_access: UnitAccessCheck, completion_id: UUID
) -> Completion:
    """Void a mistaken course completion. The member may then need an offer or a seat again.

    The call is idempotent.
    """
    completion = get_row(session, Completion, completion_id)
    lock_known_members(session, [completion.member_id])
    # Another request may have changed the completion while this one waited for the lock.
    session.refresh(completion)
    course_session = get_row(session, CourseSession, completion.session_id)
    member_id = completion.member_id
    is_own_member = is_within_reach(session, can_access, member_id)
    if not _may_report(can_access, course_session, is_own_member):
        raise _no_access_to_session()
    # `is_duplicate` marks a completion that a merge voided, and that undoing the merge restores.
    # Clear it, because a completion that an officer has voided must stay void.
    completion.is_duplicate = False
    if completion.voided_at is None:
        completion.voided_at = clock.now()
        session.flush()
        _publish(session, CourseCompletionVoided, completion)
        booked = lock_sessions_of(session, [member_id])
        recompute_members(session, causes={member_id: None})  # No event caused this change.
        for booked_session in booked:
            refresh_seats(session, booked_session)
    return completion


def reassign_completions(session: Session, current_ids: Mapping[UUID, UUID]) -> None:
    """Move the course completions of merged duplicates to the surviving members.

    If both completed a course in the same year, the earlier completion counts, and the other one is
    voided.
    """
    merged_ids = [member_id for member_id in current_ids if current_ids[member_id] != member_id]
    for completion in session.scalars(
        select(Completion).where(Completion.member_id.in_(merged_ids))
    ).all():
        # Remember the first owner, so that undoing the merge can give the completion back.
        completion.merged_from = completion.merged_from or completion.member_id
        completion.member_id = current_ids[completion.member_id]
    session.flush()
    _count_once(session, valid_completions(session, set(current_ids.values())))


def restore_completions(session: Session, member_ids: Collection[UUID]) -> None:
    """After a merge is undone, restore the members' completions that are no longer duplicates."""
    query = select(Completion).where(
        Completion.member_id.in_(member_ids),
        Completion.voided_at.is_(None) | Completion.is_duplicate,
    )
    _count_once(
        session, session.scalars(query.order_by(Completion.completed_on, Completion.id)).all()
    )


def _count_once(session: Session, completions: Sequence[Completion]) -> None:
    """Let the first completion of each member, course and year count, and void the others."""
    counted = set()
    for completion in completions:
        key = (completion.member_id, completion.course_id, completion.completed_on.year)
        is_first = key not in counted
        counted.add(key)
        if is_first and completion.is_duplicate:
            completion.is_duplicate = False
            completion.voided_at = None
            _publish(session, CourseCompleted, completion)
        elif not is_first and not completion.is_duplicate:
            completion.is_duplicate = True
            completion.voided_at = clock.now()
            _publish(session, CourseCompletionVoided, completion)
    session.flush()


def _publish(session: Session, event_class: type[CompletionEvent], completion: Completion) -> None:
    event = from_attributes(
        event_class,
        completion,
        completion_id=completion.id,
        kind=get_row(session, Course, completion.course_id).kind,
        # Even after a merge, name the same member as the completion's first event did.
        member_id=completion.merged_from or completion.member_id,
    )
    outbox.append(session, event)
