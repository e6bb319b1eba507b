from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError

from infra.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.validation.fields import Text, UnitCode
from infra.validation.text_fields import PatternText
from services.membership.fields import Email, Phone
from services.membership.interest_form.schemas import Key


@dataclass(frozen=True, kw_only=True)
class JoiningRequest:
    """A person's own request to join. The page generates `key`, and confirms the form with it.

    `interest_key` is the key of an earlier `POST /interest`. It proves that this is that prospect,
    if it is the prospect's only form.
    """

    key: Key
    unit: UnitCode
    name: Annotated[str, Text(high=100)]
    email: Email
    phone: Phone | None = None
    language: Language = DEFAULT_LANGUAGE
    protected: bool = False
    consent: bool
    source: Literal["digital", "conversation"] = "digital"
    interest_key: Key | None = None

    def __post_init__(self) -> None:
        if not self.consent:
            raise ValidationError("The person must agree that the party stores this.", "consent")


@dataclass(frozen=True, kw_only=True)
class JoiningResponse:
    """An empty object, so that the response does not reveal whether the person is a member."""


@dataclass(frozen=True, kw_only=True)
class ConfirmationRequest:
    key: Key
    code: Annotated[str, PatternText(r"[0-9]{6}\Z", "Send the six digits from the mail.", 6)]


@dataclass(frozen=True, kw_only=True)
class DecisionRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class ApplicationStatus:
    """A `waiting` application needs a registrar's decision."""

    status: Literal["waiting", "joined", "declined"]


@dataclass(frozen=True, kw_only=True)
class KnownMember:
    """A member with the applicant's address: the same person, or somebody who shares it."""

    member_id: UUID
    relation: Literal["member", "former_member", "same_address"]


@dataclass(frozen=True, kw_only=True)
class Applicant:
    """`known` is null unless the caller can see a member with the address."""

    name: str
    email: str
    phone: str | None
    protected: bool
    known: KnownMember | None


@dataclass(frozen=True, kw_only=True)
class ApplicationResponse:
    """`applicant` is null without an `X-Purpose` header."""

    id: UUID
    unit: UnitCode
    unit_name: str
    sent_on: date
    applicant: Applicant | None


@dataclass(frozen=True, kw_only=True)
class ApplicationsResponse:
    """A page of applications, and the `total` of all pages."""

    items: list[ApplicationResponse]
    next: str | None
    total: int


@dataclass(frozen=True, kw_only=True)
class JoiningRule:
    """With `needs_approval`, nobody joins by the public form until a registrar approves."""

    needs_approval: bool
