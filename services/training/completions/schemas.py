from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.domain.revisions import Revised, derive_revision
from infra.validation.fields import QueryBool, UnitCode, check_distinct
from infra.validation.query_strings import UnitPageQuery
from services.training.enrolments.schemas import MAX_MEMBERS
from services.training.obligations.records import Completion


@dataclass(frozen=True, kw_only=True)
class CompletionRequest:
    id: UUID | None = None
    """The completion's id, which you can choose. After a void, use a new one."""
    member_id: UUID
    completed_on: date
    """The day on which the member completed the course."""


@dataclass(frozen=True, kw_only=True)
class SessionCompletionRequest(CompletionRequest):
    """One course completion in a batch."""

    session_id: UUID
    """The session's id. For a course that is always open, use the course's id."""


@dataclass(frozen=True, kw_only=True)
class CompletionResponse(CompletionRequest):
    session_id: UUID
    course_id: UUID
    unit: UnitCode
    """The code of the unit that the completion counts for."""
    voided_at: datetime | None
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(Completion, CompletionResponse)


@dataclass(frozen=True, kw_only=True)
class VoidedCompletionResponse(CompletionResponse):
    has_lost_seat: bool
    """Whether the member still lacks a seat in another session that the completion cost them."""


@dataclass(frozen=True, kw_only=True)
class CompletionsQuery(UnitPageQuery):
    sent_by_me: QueryBool = False
    """If true, only the completions that your own connection has sent."""


@dataclass(frozen=True, kw_only=True)
class CompletionVoidRequest(Revised):
    pass


@dataclass(frozen=True, kw_only=True)
class SessionReport:
    """Who completed the course in a session."""

    completions: Annotated[list[CompletionRequest], Length(1, MAX_MEMBERS)]


@dataclass(frozen=True, kw_only=True)
class CompletionIds:
    completion_ids: Annotated[list[UUID], Length(1, MAX_MEMBERS), check_distinct]


@dataclass(frozen=True, kw_only=True)
class Refusal:
    """A member whose completion was refused, and the error code that says why."""

    member_id: UUID
    code: str


@dataclass(frozen=True, kw_only=True)
class ReportedSession(CompletionIds):
    refusals: list[Refusal]


@dataclass(frozen=True, kw_only=True)
class UndoneReport:
    unseated_ids: list[UUID]
    """The members who lost a seat in a later session through the report, and cannot get it back."""
