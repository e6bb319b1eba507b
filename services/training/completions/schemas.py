from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Day, Id, Moment


@dataclass(frozen=True, kw_only=True)
class CompletionRequest:
    id: Annotated[UUID | None, Id(load_default=None)]
    member_id: Annotated[UUID, Id(required=True)]
    completed_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class SessionCompletionRequest(CompletionRequest):
    """One course completion in a batch.

    For a self-paced (always-open) course, use the course's id as `session_id`.
    """

    session_id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class CompletionResponse(CompletionRequest):
    session_id: Annotated[UUID, Id()]
    course_id: Annotated[UUID, Id()]
    voided_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CompletionVoidRequest:
    pass
