from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, QueryFlag, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET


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
class ListedMentorship(MentorshipResponse):
    """The names require the `X-Purpose` header and the `membership:names` scope."""

    mentor_name: str | None = UNSET
    mentee_name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class ListedMentor:
    """A member's assignment as a mentor. `mentees` counts their open mentorships.

    The name requires the `X-Purpose` header and the `membership:names` scope.
    """

    id: UUID
    member_id: UUID
    unit: UnitCode
    started_on: date
    mentees: int
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorshipsQuery(UnitPageQuery):
    """Filters for listing mentorships. `member_id` matches the mentor or the mentee."""

    member_id: UUID | None = None
    open: QueryFlag | None = None
