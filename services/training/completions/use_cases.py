"""Records and voids course completions.

The party is obliged to offer members certain kinds of training. A completed course of the right
kind fulfils that obligation, even if no offer was recorded.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from itertools import product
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
from services.training.obligations.models import member_states
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion, valid_completions
from services.training.obligations.use_cases import (
    lock_obligations,
    recompute_members,
    recompute_obligations,
)

announce_changes(Completion, lambda key: CompletionChanged(completion_id=key), CompletionResponse)
track_changes(CourseSession, Completion.session_id, "voided_at")


def complete_course(
    session: Session,
    can_access: UnitAccessCheck,
    course_session: CourseSession,
    request: CompletionRequest,
) -> Created[Completion]:
    """Record that a member completed a course."""
    item = from_attributes(SessionCompletionRequest, request, session_id=course_session.id)
    return complete_courses(session, can_access, [item])[0].result()


def complete_courses(
    session: Session, can_access: UnitAccessCheck, requests: Sequence[SessionCompletionRequest]
) -> list[CreateResult[Completion]]:
    """Record several completions, and return their outcomes in request order.

    Each outcome is the same as if the requests had been sent one by one. A rejected request changes
    nothing.
    """
    rules = _CompletionRules(session, can_access, requests)
    outcomes = []
    for request in requests:
        try:
            outcomes.append(rules.accept(request))
        except Problem as problem:
            outcomes.append(CreateResult(request.id or new_id(), problem=problem))
    if new := [outcome.value for outcome in outcomes if outcome.value and outcome.created]:
        savepoint = session.begin_nested()
        if len(insert_ignore(session, Completion, new)) < len(new):
            # Another transaction has just taken one of the ids, which can change later outcomes.
            savepoint.rollback()
            return complete_courses(session, can_access, requests)
        savepoint.commit()
        outbox.append(session, *map(rules.event_of, new))
        members = dict.fromkeys(completion.member_id for completion in new)
        owed = [obligation for member_id in members for obligation in rules.obligations[member_id]]
        kinds = {rules.courses[completion.course_id].kind for completion in new}
        recompute_obligations(
            session, [obligation for obligation in owed if obligation.kind in kinds], rules.states
        )
        for course_session, member_id in rules.needless_enrolments(new):
            withdraw_enrolment(session, course_session, member_id)
    return outcomes


class _CompletionRules:
    """Locks and reads what a batch of completions depends on, and then checks them in memory."""

    def __init__(
        self,
        session: Session,
        can_access: UnitAccessCheck,
        requests: Sequence[SessionCompletionRequest],
    ) -> None:
        self.can_access = can_access
        self.current_ids = lock_known_members(session, {request.member_id for request in requests})
        members = set(self.current_ids.values())
        requested_condition = CourseSession.id.in_({request.session_id for request in requests})
        booked = select(Enrolment.session_id).where(Enrolment.member_id.in_(members))
        coming_condition = CourseSession.id.in_(booked) & ~CourseSession.begun_condition()
        query = select(CourseSession).where(requested_condition | coming_condition)
        locking = query.order_by(CourseSession.id).with_for_update()
        locked = session.scalars(locking.execution_options(populate_existing=True)).all()
        self.course_sessions = {course_session.id: course_session for course_session in locked}
        self.courses = rows_by_id(
            session, Course, {course_session.course_id for course_session in locked}
        )
        self.required = required_courses(session, self.courses)
        self.obligations = lock_obligations(session, members)
        self.states = member_states(session, members)
        enrolments = enrolments_of_members(session, locked, members)
        self.seats = {
            (enrolment.session_id, enrolment.member_id): enrolment.state for enrolment in enrolments
        }
        self.used_ids = {
            *rows_by_id(session, Completion, {request.id for request in requests if request.id})
        }

    def accept(self, request: SessionCompletionRequest) -> CreateResult[Completion]:
        """Return a new or replayed completion, or raise a Problem. Later requests see a new one."""
        course_session = self.course_sessions.get(request.session_id)
        if course_session is None:
            raise invalid("session_id", "There is no such session.")
        member_id = self.current_ids[request.member_id]
        course_id = course_session.course_id
        member = self.states[member_id]
        kind = self.courses[course_id].kind
        is_own = member.unit is not None and self.can_access(member.unit)
        if course_session.always_open and not (is_own or self.can_access(course_session.unit)):
            raise unknown_member("member_id")
        _check_reach(self.can_access, course_session, is_own)
        check_not_future("completed_on", request.completed_on)
        earlier = member.completion_in(course_id, request.completed_on.year)
        # Always check a member of another unit. Otherwise the errors below would reveal which
        # courses they have completed.
        if earlier is None or not is_own:
            self._check_participant(course_session, member_id, request.completed_on, is_own)
        if earlier is not None:
            _check_replay(earlier, course_session, request)
            return CreateResult(earlier.id, earlier)
        if request.id in self.used_ids:
            raise Conflict("id_in_use", "The id is taken by another completion. Use a new id.")
        completion = Completion(
            id=request.id or new_id(),
            member_id=member_id,
            course_id=course_id,
            session_id=course_session.id,
            unit=course_session.unit,
            completed_on=request.completed_on,
            voided_at=None,
            is_duplicate=False,
        )
        # The self-paced introductory course has no organiser, so the member's unit is credited.
        if course_session.always_open and kind == INTRODUCTION:
            completion.unit = member.unit or course_session.unit
        self.used_ids.add(completion.id)
        member.completions[completion] = kind
        return CreateResult(completion.id, completion, created=True)

    def needless_enrolments(self, new: list[Completion]) -> Iterator[tuple[CourseSession, UUID]]:
        """Yield the members' coming sessions of the courses and years that they just completed."""
        coming = [
            course_session
            for course_session in self.course_sessions.values()
            if not course_session.has_begun
        ]
        for later, done in product(coming, new):
            is_same_year = later.last_day.year == done.completed_on.year
            is_booked = (later.id, done.member_id) in self.seats
            if is_booked and is_same_year and later.course_id == done.course_id:
                yield later, done.member_id

    def event_of(self, completion: Completion) -> CourseCompleted:
        kind = self.courses[completion.course_id].kind
        return from_attributes(CourseCompleted, completion, completion_id=completion.id, kind=kind)

    def _check_participant(
        self, course_session: CourseSession, member_id: UUID, day: date, is_own: bool
    ) -> None:
        """Check that the course session has begun, and that the member can have taken part.

        A member without a seat must have been allowed to enrol. If they are from another unit (not
        `is_own`), they must also have enrolled, even if they are waiting or have withdrawn.
        """
        if not course_session.always_open:
            check_not_before("completed_on", day, course_session.starts_on, "the session starts")
        course_session.check_planned()
        if not course_session.has_begun:
            text = "The session has not begun. Record completions when it has."
            raise Conflict("course_session_not_begun", text)
        seat = self.seats.get((course_session.id, member_id))
        if seat == "enrolled" and not (is_own and course_session.always_open):
            return
        required = self.required[course_session.course_id]
        problem = find_obstacle(course_session, required, self.states[member_id])
        if not is_own and (problem or seat is None or course_session.always_open):
            raise unknown_member("member_id")
        if problem:
            raise recheck_after_pending_events(invalid("member_id", problem.detail))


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
    _check_reach(can_access, course_session, is_within_reach(session, can_access, member_id))
    # Undoing a merge must not restore a completion that an officer has voided too.
    completion.is_duplicate = False
    if completion.voided_at is None:
        completion.voided_at = clock.now()
        session.flush()
        _publish(session, CourseCompletionVoided, completion)
        booked = lock_sessions_of(session, [member_id])
        recompute_members(session, {member_id: None})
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
        is_duplicate = key in counted
        counted.add(key)
        if is_duplicate != completion.is_duplicate:
            completion.is_duplicate = is_duplicate
            completion.voided_at = clock.now() if is_duplicate else None
            _publish(
                session, CourseCompletionVoided if is_duplicate else CourseCompleted, completion
            )
    session.flush()


def _publish(session: Session, event_class: type[CompletionEvent], completion: Completion) -> None:
    event = from_attributes(
        event_class,
        completion,
        completion_id=completion.id,
        kind=get_row(session, Course, completion.course_id).kind,
        member_id=completion.merged_from or completion.member_id,
    )
    outbox.append(session, event)


def _check_replay(
    earlier: Completion, course_session: CourseSession, request: CompletionRequest
) -> None:
    same_values = (earlier.session_id, earlier.completed_on) == (
        course_session.id,
        request.completed_on,
    )
    same_request = request.id == earlier.id and was_created_by_caller(earlier)
    if not same_values or (request.id is not None and not same_request):
        raise Conflict(
            "course_completed", "The member has already completed this course in that year."
        )


def _check_reach(can_access: UnitAccessCheck, course_session: CourseSession, is_own: bool) -> None:
    """Raise Forbidden unless the caller has access to the unit that holds the course session.

    For a self-paced course, access to the participant's own unit (`is_own`) is enough.
    """
    if not (can_access(course_session.unit) or (course_session.always_open and is_own)):
        raise recheck_after_pending_events(
            Forbidden("The token does not reach the session's unit. Use one that does.")
        )
