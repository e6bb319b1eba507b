from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, QueryFlag, UnitCode
from infra.validation.query_strings import UnitPageQuery


@dataclass(frozen=True, kw_only=True)
class MentorshipRequest:
    id: NewId = field(default_factory=new_id)
    mentor_id: UUID
    mentee_id: UUID
    unit: UnitCode
    started_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipResponse(MentorshipRequest):
    ended_on: date | None


@dataclass(frozen=True, kw_only=True)
class MentorshipsQuery(UnitPageQuery):
    """Filters for listing mentorships. `member_id` matches the mentor or the mentee."""

    member_id: UUID | None = None
    open: QueryFlag | None = None
