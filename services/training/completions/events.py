from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.observability.record_log import Record
from infra.validation.fields import UnitCode
from services.training.courses.models import CourseKind
from services.training.events import TrainingEvent


@dataclass(frozen=True, kw_only=True)
class CompletionEvent(TrainingEvent):
    """The fields shared by course completion events.

    `unit` is the unit that held the course session. For the self-paced introductory course, it is
    the member's unit. For any self-paced course, `session_id` equals `course_id`.
    """

    session_id: UUID
    course_id: UUID
    kind: CourseKind
    member_id: UUID
    unit: UnitCode
    completed_on: date
    completion_id: UUID


@dataclass(frozen=True, kw_only=True)
class CourseCompleted(CompletionEvent, subject="session/{session_id}"):
    """A member completed a course.

    If a completion is voided, the member can complete the course again, even on the same day. The
    new completion has another `completion_id`, so do not deduplicate by member and course.
    This event is published again, with the same `completion_id`, if its void is undone, or the
    merge of two members that voided it. A void is therefore not final: add 1 for each of these
    events, and subtract 1 for each `course_completion_voided`.
    """

    def log_record(self) -> Record:
        return Record("completion", "counted", self.unit)


@dataclass(frozen=True, kw_only=True)
class CourseCompletionVoided(CompletionEvent, subject="session/{session_id}"):
    """A completion was voided as a mistake, or because two merged members both had it.

    This reverses the `course_completed` event with the same `completion_id` and `member_id`.

    This event is published again, with the same `completion_id`, if the completion is restored
    and voided once more.
    """

    def log_record(self) -> Record:
        return Record("completion", "voided", self.unit)


@dataclass(frozen=True, kw_only=True)
class CompletionChanged(TrainingEvent, subject="completion/{completion_id}"):
    """A course completion was recorded or changed, or its member was erased. Fetch it."""

    completion_id: UUID
