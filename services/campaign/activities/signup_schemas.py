from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Count, Data, Flag, Id, NewId, Word
from infra.validation.query_strings import Paging

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")


class WithdrawnSignupData(Data):
    activity_id = Id(required=True)
    signup_id = Id(required=True)


class SignedUpData(WithdrawnSignupData):
    prospect_id = Id(required=True)


@dataclass(frozen=True, kw_only=True)
class SignupRequest:
    id: Annotated[UUID, NewId()]
    member_id: Annotated[UUID | None, Id(load_default=None)]
    prospect_id: Annotated[UUID | None, Id(load_default=None)]
    remote: Annotated[bool | None, Flag(load_default=None)]

    def __post_init__(self) -> None:
        if (self.member_id is None) == (self.prospect_id is None):
            raise ValidationError("Name a member or a prospect.", "member_id")


@dataclass(frozen=True, kw_only=True)
class SignupResponse:
    id: Annotated[UUID, Id()]
    activity_id: Annotated[UUID, Id()]
    number: Annotated[int, Count(1)]
    member_id: Annotated[UUID | None, Id(allow_none=True)]
    prospect_id: Annotated[UUID | None, Id(allow_none=True)]
    remote: Annotated[bool, Flag()]
    status: Annotated[str, Word(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class ListedSignup(SignupResponse):
    attended: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class SignupsQuery(Paging):
    status: Annotated[str | None, Word(*SIGNUP_STATUSES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class SignupCancelRequest:
    pass
