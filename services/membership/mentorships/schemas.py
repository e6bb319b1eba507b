from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Day, Id, NewId, QueryFlag
from infra.validation.query_strings import UnitPageQuery


@dataclass(frozen=True, kw_only=True)
class MentorshipRequest:
    id: Annotated[UUID, NewId()]
    mentor_id: Annotated[UUID, Id(required=True)]
    mentee_id: Annotated[UUID, Id(required=True)]
    unit: Annotated[str, Code(required=True)]
    started_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class MentorshipResponse(MentorshipRequest):
    ended_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class MentorshipsQuery(UnitPageQuery):
    """Filters for listing mentorships. `member_id` matches the mentor or the mentee."""

    member_id: Annotated[UUID | None, Id(load_default=None)]
    open: Annotated[bool | None, QueryFlag(load_default=None)]
