from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.ids import new_id
from infra.validation.fields import Count, NewId, Word
from infra.validation.query_strings import Paging

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")


@dataclass(frozen=True, kw_only=True)
class WithdrawnSignupData:
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignedUpData(WithdrawnSignupData):
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignupRequest:
    id: NewId = field(default_factory=new_id)
    member_id: UUID | None = None
    prospect_id: UUID | None = None
    remote: bool | None = None

    def __post_init__(self) -> None:
        if (self.member_id is None) == (self.prospect_id is None):
            raise ValidationError("Name a member or a prospect.", "member_id")


@dataclass(frozen=True, kw_only=True)
class SignupResponse:
    id: UUID
    activity_id: UUID
    number: Annotated[int, Count(1)]
    member_id: UUID | None
    prospect_id: UUID | None
    remote: bool
    status: Annotated[str, Word(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class SignupsQuery(Paging):
    status: Annotated[str | None, Word(*SIGNUP_STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class SignupCancelRequest:
    pass
