from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Code, Flag, Id, NewId, Text, Word
from services.membership.fields import Email, Phone
from services.membership.prospects.models import WISHES


class Key(Text):
    """A random withdrawal key that the web page generates."""

    def __init__(self) -> None:
        super().__init__(22, 100, required=True)


@dataclass(frozen=True, kw_only=True)
class InterestRequest:
    """A person's request to be contacted, with their consent to store the details.

    `key` lets the person withdraw the request later. `activity_id` is an activity that they plan to
    attend. `conversation_id` is the conversation with a volunteer that led to the request.
    """

    id: Annotated[UUID, NewId()]
    key: Annotated[str, Key()]
    unit: Annotated[str, Code(required=True)]
    wish: Annotated[str, Word(*WISHES, required=True)]
    name: Annotated[str, Text(high=100, required=True)]
    phone: Annotated[str | None, Phone(load_default=None, allow_none=True)]
    email: Annotated[str | None, Email(load_default=None, allow_none=True)]
    consent: Annotated[bool, Flag(required=True)]
    activity_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    conversation_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]

    def __post_init__(self) -> None:
        if self.phone is None and self.email is None:
            raise ValidationError("Send a telephone number or an e-mail address.", "phone")
        if not self.consent:
            raise ValidationError("The person must agree that the party stores this.", "consent")


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    key: Annotated[str, Key()]


@dataclass(frozen=True, kw_only=True)
class DiscardRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class InterestResponse:
    """An empty object, so that the response does not reveal whether the person is known."""
