from dataclasses import dataclass
from uuid import UUID

from services.training.events import TrainingFact


@dataclass(frozen=True, kw_only=True)
class EnrolmentFact(TrainingFact):
    session_id: UUID
    enrolment_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class EnrolmentRecorded(EnrolmentFact, subject="session/{session_id}"):
    """A member enrolled in a session that has a day and is not over.

    `waiting` is true if they are on the waiting list. After a withdrawal or a voided leave, the
    event is published again with the same `enrolment_id`.
    """

    waiting: bool


@dataclass(frozen=True, kw_only=True)
class SeatAssigned(EnrolmentFact, subject="session/{session_id}"):
    """A member on the waiting list of a course session got a seat."""
