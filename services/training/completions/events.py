from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.training.courses.models import CourseKind
from services.training.events import TrainingFact


@dataclass(frozen=True, kw_only=True)
class CompletionFact(TrainingFact):
    """The fields shared by course completion events.

    `unit` is the unit that held the course session, or the member's unit for a self-paced digital
    introduction. For a self-paced (always-open) course, `session_id` equals `course_id`.
    """

    session_id: UUID
    course_id: UUID
    kind: CourseKind
    member_id: UUID
    unit: UnitCode
    completed_on: date


@dataclass(frozen=True, kw_only=True)
class CourseCompleted(CompletionFact, subject="session/{session_id}"):
    """A member completed a course. This is published once per member, course and year."""


@dataclass(frozen=True, kw_only=True)
class CourseCompletionVoided(CompletionFact, subject="session/{session_id}"):
    """A completion was voided as a mistake.

    This reverses the `course_completed` event with the same data.
    """
