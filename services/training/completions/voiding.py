"""Voids course completions: those recorded by mistake, and duplicates after a merge.

A member can complete each course once a year, and each dated session only once. For example, Anna's
two records completed member education in March and in May. Merging the records voids May's
completion, and marks it with `is_duplicate`. Undoing the merge restores completions with that mark.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict
from infra.database.change_log import record_each_change
from infra.database.queries import get_row
from infra.events import outbox
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.training.completions.batch import may_record_in, no_access_to_session
from services.training.completions.events import (
    CompletionEvent,
    CourseCompleted,
    CourseCompletionVoided,
)
from services.training.completions.queries import get_completion, is_within_reach
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.queries import lock_sessions_of
from services.training.enrolments.reversals import ChangeRecorder, reverse_changes
from services.training.enrolments.use_cases import refresh_seats
from services.training.known_members import lock_and_follow_merges
from services.training.obligations.member_state import member_state
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion, valid_completions
from services.training.obligations.use_cases import (
    recompute_members,
)

COMPLETIONS_PER_CHUNK = 50
"""`in_chunks` lets the process serve other requests after this many rows. It commits nothing."""


def void_completion(
    session: Session, can_access: UnitAccessCheck, completion_id: UUID, revision: str | None = None
) -> Completion:
    """Void a mistaken course completion. The member may then need an offer or a seat again.

    The call is idempotent.
    """
    [completion], voided = _lock_and_void(session, can_access, [completion_id], revision)
    if voided:
        # Course sessions are locked before obligations, which `recompute_members` locks.
        booked = lock_sessions_of(session, [completion.member_id])
        recorder = ChangeRecorder(session, booked, [completion.member_id])
        recompute_members(session, {completion.member_id: None})  # No event caused this.
        _refresh(session, booked)
        recorder.store(completion.id, "void")
    return completion


def undo_report(
    session: Session, can_access: UnitAccessCheck, completion_ids: Sequence[UUID]
) -> list[UUID]:
    """Void a report's completions, all or none, and reverse what the report did to enrolments.

    Returns the members who do not get their seats in later sessions back.
    """
    completions, _ = _lock_and_void(session, can_access, completion_ids)
    booked = lock_sessions_of(session, {completion.member_id for completion in completions})
    unseated_ids = reverse_changes(session, booked, completions, "report")
    _refresh(session, booked)
    return unseated_ids


def restore_completion(
    session: Session, can_access: UnitAccessCheck, completion_id: UUID
) -> Completion:
    """Undo the voiding of a completion, and take back any seat that the voiding gave its member."""
    completion = get_row(session, Completion, completion_id)
    lock_and_follow_merges(session, [completion.member_id])
    session.refresh(completion)
    member_id = completion.member_id
    _check_access(session, can_access, completion)
    if completion.voided_at is None:
        return completion
    get_completion(session, can_access, completion_id)  # Raises if the member was erased.
    locked = {row.id: row for row in lock_sessions_of(session, [member_id], completion.session_id)}
    course_session = locked[completion.session_id]
    course_session.check_planned()
    if not course_session.always_open and completion.completed_on < course_session.starts_on:
        raise Conflict("course_session_not_begun", "The session has moved. Record it anew.")
    member = member_state(session, member_id)
    if member.completion_ruling_out(course_session, completion.completed_on):
        raise Conflict("course_completed", "The member has another completion of this course.")
    completion.voided_at = None
    completion.is_duplicate = False
    session.flush()
    _publish(session, CourseCompleted, completion)
    booked = list(locked.values())
    reverse_changes(session, booked, [completion], "void")
    _refresh(session, booked)
    return completion


def _lock_and_void(
    session: Session,
    can_access: UnitAccessCheck,
    completion_ids: Sequence[UUID],
    revision: str | None = None,
) -> tuple[list[Completion], list[Completion]]:
    """Return the completions, and those of them that counted until now."""
    completions = [get_row(session, Completion, completion_id) for completion_id in completion_ids]
    lock_and_follow_merges(session, {completion.member_id for completion in completions})
    voided = []
    for chunk in in_chunks(completions, COMPLETIONS_PER_CHUNK):
        for completion in chunk:
            # Another request may have changed the completion while this one waited for the lock.
            session.refresh(completion)
            _check_access(session, can_access, completion)
            with completion.guard_revision(revision):
                if _void_one(session, completion):
                    voided.append(completion)
    record_each_change(session, {completion.id: completion.unit for completion in voided})
    return completions, voided


def _refresh(session: Session, course_sessions: Sequence[CourseSession]) -> None:
    # A waiting list passes over those who have completed the course, so a seat may be due now.
    for course_session in course_sessions:
        refresh_seats(session, course_session)


def _check_access(session: Session, can_access: UnitAccessCheck, completion: Completion) -> None:
    course_session = get_row(session, CourseSession, completion.session_id)
    is_own_member = is_within_reach(session, can_access, completion.member_id)
    if not may_record_in(can_access, course_session, is_own_member):
        raise no_access_to_session()


def _void_one(session: Session, completion: Completion) -> bool:
    """Void the completion of a locked member, and return whether it counted until now."""
    # `is_duplicate` marks a completion that a merge voided, and that undoing the merge restores.
    # Clear it, because a completion that an officer has voided must stay void.
    completion.is_duplicate = False
    if completion.voided_at is not None:
        return False
    completion.voided_at = clock.now()
    session.flush()
    _publish(session, CourseCompletionVoided, completion)
    return True


def reassign_completions(session: Session, current_ids: Mapping[UUID, UUID]) -> None:
    """Move the course completions of merged duplicates to the surviving members.

    If both completed the same dated session, or a course in the same year, the earlier completion
    counts, and the other one is voided.
    """
    merged_ids = [member_id for member_id in current_ids if current_ids[member_id] != member_id]
    for completion in session.scalars(
        select(Completion).where(Completion.member_id.in_(merged_ids))
    ).all():
        # Remember the first owner, so that undoing the merge can give the completion back.
        completion.merged_from = completion.owner_id
        completion.member_id = current_ids[completion.member_id]
    session.flush()
    _void_or_restore_duplicates(session, valid_completions(session, set(current_ids.values())))


def restore_completions(session: Session, member_ids: Collection[UUID]) -> None:
    """After a merge is undone, restore the members' completions that are no longer duplicates."""
    query = select(Completion).where(
        Completion.member_id.in_(member_ids),
        Completion.voided_at.is_(None) | Completion.is_duplicate,
    )
    _void_or_restore_duplicates(
        session, session.scalars(query.order_by(Completion.completed_on, Completion.id)).all()
    )


def _void_or_restore_duplicates(session: Session, completions: Sequence[Completion]) -> None:
    """Void each completion that an earlier, counted one rules out, and let the others count.

    `completions` must be sorted with the earliest first.
    """
    counted_by_member: defaultdict[UUID, list[Completion]] = defaultdict(list)
    for completion in completions:
        counted = counted_by_member[completion.member_id]
        is_first = not any(
            earlier.rules_out(completion.course_id, completion.session_id, completion.completed_on)
            for earlier in counted
        )
        if is_first:
            counted.append(completion)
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
        member_id=completion.owner_id,
    )
    outbox.append(session, event)
