"""The requests and the response of the public interest form."""

from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, validate

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.core.ids import new_id
from infra.validation.fields import (
    ChoiceField,
    NewId,
    NoticeVersion,
    Text,
    UnitCode,
    check_distinct,
)
from services.membership.joining.personal_links import Via
from services.membership.joining.proofs import Proof
from services.membership.joining.prospects.models import WISHES
from services.membership.member_details.formats import Email, Phone

LinkToken = Annotated[str, Text(22, 100)]
"""A random token that the web page generates, and later uses to withdraw or confirm its form."""


@dataclass(frozen=True, kw_only=True)
class InterestRequest:
    """A person's request to be contacted, with their consent to store the details.

    `token` lets the person withdraw the request later. `activity_id` is an activity that they plan
    to attend, and `series` includes its later dates. `conversation_id` is the conversation with a
    volunteer that led to the request. `via` is the token in a member's personal link. `language`
    is the language of the mail to a new prospect. `replaces` is the token of an earlier request
    that this one corrects, and which is therefore withdrawn.

    A request without an activity also asks for invitations and mailings. With an activity, it does
    so only if `wants_mail` is true. They begin when the person has confirmed by a mailed link, or
    at once if the request has a valid `proof`.
    """

    id: NewId = field(default_factory=new_id)
    token: LinkToken
    replaces: LinkToken | None = None
    unit: UnitCode
    wish: Annotated[str, ChoiceField(*WISHES)]
    name: Annotated[str, Text(max_length=100)]
    phone: Phone | None = None
    email: Email | None = None
    consent: bool
    notice_version: NoticeVersion = None
    activity_id: UUID | None = None
    series: bool = False
    conversation_id: UUID | None = None
    wants_mail: bool = False
    language: Language = DEFAULT_LANGUAGE
    via: Via = None
    proof: Proof = None

    def __post_init__(self) -> None:
        if self.phone is None and self.email is None:
            raise ValidationError("Send a telephone number or an e-mail address.", "phone")
        if not self.consent:
            raise ValidationError("The person must agree that this is stored.", "consent")


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    token: LinkToken


@dataclass(frozen=True, kw_only=True)
class DiscardResponse:
    erased: int
    kept: int
    """The number of prospects who stay, because they were also registered in another way."""


@dataclass(frozen=True, kw_only=True)
class InterestResponse:
    """An empty object, so that the response does not reveal whether the person is known."""


@dataclass(frozen=True, kw_only=True)
class DiscardRequest:
    """The prospects whose requests from the public form are spam."""

    prospect_ids: Annotated[list[UUID], validate.Length(min=1, max=200), check_distinct]
