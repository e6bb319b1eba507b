from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.domain.mailed_codes import TypedCode
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField, NoticeVersion, Text, UnitCode
from services.membership.joining.interest_schemas import LinkToken
from services.membership.joining.personal_links import Via
from services.membership.joining.proofs import ConfirmedPerson, FormResponse, Proof
from services.membership.member_details.formats import (
    Country,
    Gender,
    PastedEmail,
    Phone,
    PostalCode,
)

EARLIEST_BIRTH = date(1900, 1, 1)

Reason = Literal["name_and_birth_date", "name_and_address", "name_and_branch", "phone"]
"""What an applicant has in common with a member who may be the same person."""


@dataclass(frozen=True, kw_only=True)
class JoiningRequest:
    """A person's request to join the party. The web page generates `token` to identify the form.

    `interest_token` links the applicant to their earlier `POST /interest` request, if any. `via` is
    the token in the personal link of the member who recruited them.
    """

    token: LinkToken
    unit: UnitCode
    name: Annotated[str, Text(max_length=100)]
    email: PastedEmail
    phone: Phone | None = None
    birth_date: date
    street: Annotated[str | None, Text(max_length=100)] = None
    postal_code: PostalCode | None = None
    city: Annotated[str | None, Text(max_length=100)] = None
    country: Country | None = None
    """The code of the country of the postal address. Null means the party's own country."""
    gender: Gender | None = None
    union: Annotated[str | None, Text(max_length=100)] = None
    """The name of the person's trade union. It needs `union_consent`."""
    union_consent: bool = False
    language: Language = DEFAULT_LANGUAGE
    consent: bool
    notice_version: NoticeVersion = None
    source: Literal["digital", "conversation"] = "digital"
    interest_token: LinkToken | None = None
    via: Via = None
    proof: Proof = None

    def __post_init__(self) -> None:
        if not self.consent:
            raise ValidationError("The person must agree that this is stored.", "consent")
        if not EARLIEST_BIRTH <= self.birth_date <= clock.today():
            raise ValidationError("Use a day between the year 1900 and today.", "birth_date")
        if self.union and not PROGRAMME.features.trade_unions:
            message = "This organisation stores no trade unions. Leave the field out."
            raise ValidationError(message, "union")
        if self.union and not self.union_consent:
            message = "The person must agree that the union is stored. Else leave it out."
            raise ValidationError(message, "union_consent")


@dataclass(frozen=True, kw_only=True)
class JoiningResponse(FormResponse):
    """The result of sending a joining form, which is the same for members and strangers.

    If `is_confirmed`, no code is needed, and a mail tells the result.
    """


@dataclass(frozen=True, kw_only=True)
class ConfirmationRequest:
    """Confirms a joining form with a mailed code. Send the form's `token`, or a new one if lost.

    With the `form_id` from a mailed link, only that form is confirmed. Send a new `token` then.
    """

    token: LinkToken
    email: PastedEmail
    code: TypedCode
    form_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class JoiningPreview:
    """Who would join, and where, if a mailed link's form were confirmed."""

    name: str
    email: str
    unit: UnitCode
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class ApplicationStatus:
    """The status of an application to join. `waiting` means that a registrar must decide."""

    status: Annotated[str, ChoiceField("waiting", "joined", "declined")]
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class ConfirmedApplication(ApplicationStatus):
    """The result of confirming a joining form. `confirmed` is null for a repeated request."""

    confirmed: ConfirmedPerson | None


@dataclass(frozen=True, kw_only=True)
class KnownMember:
    """A member with the applicant's e-mail address: the same person, or somebody who shares it."""

    member_id: UUID
    relation: Literal["member", "former_member", "same_address"]


@dataclass(frozen=True, kw_only=True)
class LikelyMember:
    """A present or former member who may be the applicant."""

    member_id: UUID
    reasons: list[Reason]


@dataclass(frozen=True, kw_only=True)
class Applicant:
    """An applicant's details, and the matching members whom the caller is allowed to see."""

    name: str
    email: str
    phone: str | None
    known: KnownMember | None
    likely: list[LikelyMember]


@dataclass(frozen=True, kw_only=True)
class ApplicationResponse:
    """An application that awaits a decision. `applicant` is null without an `X-Purpose` header."""

    id: UUID
    unit: UnitCode
    unit_name: str
    sent_on: date
    applicant: Applicant | None


@dataclass(frozen=True, kw_only=True)
class ApplicationsResponse:
    """A page of applications to join. `total` is the number of applications on all pages."""

    items: list[ApplicationResponse]
    next: str | None
    total: int
