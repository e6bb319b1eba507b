"""Records course completions, and publishes `course_completed`.

`batch.py` decides which requests are accepted, and this module stores them. A completion has two
further effects. It fulfils the party's obligation to offer the member that kind of training, even
if no offer was recorded. And it withdraws the member from the course's later sessions that year.
"""

from collections.abc import Sequence
from uuid import UUID, uuid5

from sqlalchemy.orm import Session

from infra.core.errors import (
    Problem,
)
from infra.core.ids import new_id
from infra.database import Created, insert_ignore
from infra.database.changes import track_changes
from infra.database.idempotent_create import CreateResult
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.training.completions.batch import CompletionBatch, lock_and_load_batch
from services.training.completions.events import (
    CompletionChanged,
)
from services.training.completions.schemas import (
    CompletionRequest,
    CompletionResponse,
    SessionCompletionRequest,
)
from services.training.courses.models import CourseSession
from services.training.enrolments.use_cases import withdraw_enrolment
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion
from services.training.obligations.use_cases import (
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
    batch = lock_and_load_batch(session, can_access, requests)
    outcomes = []
    for request in requests:
        try:
            outcomes.append(batch.accept_and_remember(request))
        except Problem as problem:
            outcomes.append(CreateResult(request.id or new_id(), problem=problem))

    new = [outcome.value for outcome in outcomes if outcome.value and outcome.created]
    if new and not _insert_all_or_none(session, new):
        # Another transaction has just taken one of the ids. Start again, because refusing that
        # request can change the outcomes of the later ones.
        return complete_courses(session, can_access, requests)
    for request, outcome in zip(requests, outcomes, strict=True):
        if outcome.value:
            _copy_for_merged_record(session, outcome.value, request.member_id)
    if new:
        outbox.append(session, *map(batch.event_of, new))
        recompute_obligations(session, batch.obligations_affected_by(new), batch.states)
        _withdraw_needless_enrolments(session, batch, new)
    return outcomes


def _copy_for_merged_record(session: Session, completion: Completion, record_id: UUID) -> None:
    """If a merged duplicate's request repeats another record's completion, store a void copy.

    The copy counts for the duplicate once the merge is undone.
    """
    if record_id in (completion.member_id, completion.owner_id):
        return
    copy = Completion(
        id=uuid5(completion.id, str(record_id)),  # A repeated request makes no further copy.
        member_id=completion.member_id,
        course_id=completion.course_id,
        session_id=completion.session_id,
        unit=completion.unit,
        completed_on=completion.completed_on,
        voided_at=clock.now(),
        merged_from=record_id,
        is_duplicate=True,
    )
    insert_ignore(session, Completion, [copy])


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
    session: Session, batch: CompletionBatch, completions: Sequence[Completion]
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
                withdraw_enrolment(session, course_session, completion.owner_id)
