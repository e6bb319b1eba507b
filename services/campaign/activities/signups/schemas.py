"""The requests and responses for officers' sign-up routes."""

from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.core.ids import new_id
from infra.validation.fields import ChoiceField, NewId, StrictInt
from infra.validation.query_strings import Paging

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")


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
    number: Annotated[int, StrictInt(1)]
    member_id: UUID | None
    prospect_id: UUID | None
    remote: bool
    public: bool
    """Whether a guest made it on the public page. Such a sign-up takes no seat."""
    status: Annotated[str, ChoiceField(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class SignupsQuery(Paging):
    status: Annotated[str | None, ChoiceField(*SIGNUP_STATUSES)] = None
