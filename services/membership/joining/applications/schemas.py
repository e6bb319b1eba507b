from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.domain.mailed_codes import TypedCode
from infra.localisation import clock
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField, NoticeVersion, Text, UnitCode
from services.membership.joining.interest_schemas import LinkToken
from services.membership.joining.personal_links import Via
from services.membership.joining.proofs import ConfirmedPerson, FormResponse, Proof
from services.membership.member_details.formats import (
    Country,
    Gender,
    PastedEmail,
    PersonalNumber,
    Phone,
    PostalCode,
    VocabularyWords,
)

EARLIEST_BIRTH = date(1900, 1, 1)

Reason = Literal["name_and_birth_date", "name_and_address", "name_and_branch", "phone"]
"""What an applicant has in common with a member who may be the same person."""


@dataclass(frozen=True, kw_only=True)
class FormFields:
    """What Samtal's own joining form and a website's form have in common."""

    unit: UnitCode
    name: Annotated[str, Text(max_length=100)]
    """The person's full name."""
    email: PastedEmail
    """The e-mail address, which the person must confirm."""
    phone: Phone | None = None
    """The telephone number. It is national unless it has a country code."""
    street: Annotated[str | None, Text(max_length=100)] = None
    """The street address."""
    postal_code: PostalCode | None = None
    """The postal code."""
    city: Annotated[str | None, Text(max_length=100)] = None
    """The postal town."""
    country: Country | None = None
    """The code of the country of the postal address. Null means the party's own country."""
    gender: Gender | None = None
    """The gender that the person chose to state."""
    union: Annotated[str | None, Text(max_length=100)] = None
    """The name of the person's trade union. It needs `union_consent`."""
    union_consent: bool = False
    """Whether the person agrees that the party stores their trade union."""
    language: Language = DEFAULT_LANGUAGE
    """The language of the person's mail."""
    consent: bool
    """Whether the person agrees that the party stores these details. It must be true."""
    notice_version: NoticeVersion = None
    """The version of the privacy notice that the person was shown. Null means the current one."""
    source: Literal["digital", "conversation"] = "digital"
    """How the person came to the party."""

    def __post_init__(self) -> None:
        if not self.consent:
            raise ValidationError("The person must agree that this is stored.", "consent")
        if self.union and not PROGRAMME.features.trade_unions:
            message = "This organisation stores no trade unions. Leave the field out."
            raise ValidationError(message, "union")
        if self.union and not self.union_consent:
            message = "The person must agree that the union is stored. Else leave it out."
            raise ValidationError(message, "union_consent")


def _check_birth_date(birth_date: date) -> None:
    if not EARLIEST_BIRTH <= birth_date <= clock.today():
        raise ValidationError("Use a day between the year 1900 and today.", "birth_date")


@dataclass(frozen=True, kw_only=True)
class JoiningRequest(FormFields):
    """A person's request to join the party. The web page generates `token` to identify the form.

    `interest_token` links the applicant to their earlier `POST /interest` request, if any. `via` is
    the token in the personal link of the member who recruited them.
    """

    token: LinkToken
    birth_date: date
    interest_token: LinkToken | None = None
    via: Via = None
    proof: Proof = None

    def __post_init__(self) -> None:
        super().__post_init__()
        _check_birth_date(self.birth_date)


@dataclass(frozen=True, kw_only=True)
class ApplicationRequest(FormFields):
    """What a person has entered in the joining form on the party's own website."""

    retry_id: UUID | None = None
    """Choose an id for each submitted form, so that a retry within a day sends no second mail."""
    birth_date: date | None = None
    """The date of birth. You can leave it out if `personal_number` contains it."""
    personal_number: PersonalNumber | None = None
    """The national identity number. An application that has one waits for a registrar."""
    interests: VocabularyWords = field(default_factory=list)
    """Interests from `GET /vocabulary`."""
    # Everywhere else in the stable API, `union` is an object.
    union: Annotated[str | None, Text(max_length=100, data_key="union_name")] = None
    """The name of the person's trade union. It needs `union_consent`."""

    def __post_init__(self) -> None:
        super().__post_init__()
        _check_birth_date(self.resolve_birth_date())

    def resolve_birth_date(self) -> date:
        """Return the date in `birth_date` or in `personal_number`, which must not disagree."""
        number = self.personal_number
        in_number = PERSONAL_NUMBERS.birth_date(number) if number else None
        birth_date = self.birth_date or in_number
        if birth_date is None:
            message = "Send the date of birth, or a personal number that contains it."
            raise ValidationError(message, "birth_date")
        if in_number not in (None, birth_date):
            message = "The personal number has another date of birth. Check both."
            raise ValidationError(message, "birth_date")
        return birth_date


@dataclass(frozen=True, kw_only=True)
class ApplicationReceipt:
    """An empty object, which is the same for members and strangers."""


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
    """A member with the applicant's e-mail address or personal number, who may be somebody else."""

    member_id: UUID
    relation: Literal["member", "former_member", "same_address", "same_number"]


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
