from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID


@dataclass(frozen=True, kw_only=True)
class CompletionRequest:
    id: UUID | None = None
    member_id: UUID
    completed_on: date


@dataclass(frozen=True, kw_only=True)
class SessionCompletionRequest(CompletionRequest):
    """One course completion in a batch.

    For a self-paced (always-open) course, use the course's id as `session_id`.
    """

    session_id: UUID


@dataclass(frozen=True, kw_only=True)
class CompletionResponse(CompletionRequest):
    session_id: UUID
    course_id: UUID
    voided_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class CompletionVoidRequest:
    pass
