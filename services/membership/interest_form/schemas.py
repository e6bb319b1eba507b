from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.ids import new_id
from infra.validation.fields import NewId, Text, UnitCode, Word
from services.membership.fields import Email, Phone
from services.membership.prospects.models import WISHES

Key = Annotated[str, Text(22, 100)]
"""A random withdrawal key that the web page generates."""


@dataclass(frozen=True, kw_only=True)
class InterestRequest:
    """A person's request to be contacted, with their consent to store the details.

    `key` lets the person withdraw the request later. `activity_id` is an activity that they plan to
    attend. `conversation_id` is the conversation with a volunteer that led to the request.
    """

    id: NewId = field(default_factory=new_id)
    key: Key
    unit: UnitCode
    wish: Annotated[str, Word(*WISHES)]
    name: Annotated[str, Text(high=100)]
    phone: Phone | None = None
    email: Email | None = None
    consent: bool
    activity_id: UUID | None = None
    conversation_id: UUID | None = None

    def __post_init__(self) -> None:
        if self.phone is None and self.email is None:
            raise ValidationError("Send a telephone number or an e-mail address.", "phone")
        if not self.consent:
            raise ValidationError("The person must agree that the party stores this.", "consent")


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    key: Key


@dataclass(frozen=True, kw_only=True)
class DiscardRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class InterestResponse:
    """An empty object, so that the response does not reveal whether the person is known."""
