"""Records an officer's report of who completed the course in a session."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from infra.core.errors import errors_under
from infra.validation.schema import from_attributes
from services.training.completions.batch import lock_course_sessions
from services.training.completions.schemas import (
    Refusal,
    ReportedSession,
    SessionCompletionRequest,
    SessionReport,
)
from services.training.completions.use_cases import complete_courses
from services.training.courses.models import CourseSession
from services.training.enrolments.reversals import ChangeRecorder
from services.training.enrolments.use_cases import enrol_members
from services.training.known_members import lock_and_follow_merges
from services.training.obligations.member_state import member_states
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion


def report_session(
    session: Session,
    can_access: UnitAccessCheck,
    course_session: CourseSession,
    report: SessionReport,
) -> ReportedSession:
    """Record the completions that are allowed, and name the others. Raises if none is allowed."""
    requests = [
        from_attributes(SessionCompletionRequest, completion, session_id=course_session.id)
        for completion in report.completions
    ]
    current_ids = lock_and_follow_merges(session, {request.member_id for request in requests})
    member_ids = set(current_ids.values())
    affected = lock_course_sessions(session, [course_session.id], member_ids)
    recorder = ChangeRecorder(session, affected, member_ids)
    outcomes = complete_courses(session, can_access, requests)
    recorded = [outcome.value for outcome in outcomes if outcome.value]
    if not recorded:
        with errors_under("completions.0"):
            outcomes[0].result()  # Raises the reason for the first refusal.
    new = [outcome.value for outcome in outcomes if outcome.value and outcome.created]
    if new:
        _enrol_own_members(session, can_access, course_session, new)
        recorder.store(new[0].id, "report")  # A report is undone as a whole.
    return ReportedSession(
        completion_ids=[completion.id for completion in recorded],
        refusals=[
            Refusal(member_id=request.member_id, code=outcome.problem.code)
            for request, outcome in zip(requests, outcomes, strict=True)
            if outcome.problem
        ],
    )


def _enrol_own_members(
    session: Session,
    can_access: UnitAccessCheck,
    course_session: CourseSession,
    completions: Sequence[Completion],
) -> None:
    """Enrol those who came without an enrolment, since a session lists only enrolled members.

    `complete_courses` has locked the members and the course session.
    """
    states = member_states(session, [completion.member_id for completion in completions])
    record_ids = {}
    for completion in completions:
        unit = states[completion.member_id].unit
        if unit is not None and can_access(unit):
            record_ids[completion.member_id] = completion.owner_id
    enrol_members(session, course_session, list(record_ids), states, list(record_ids.values()))
