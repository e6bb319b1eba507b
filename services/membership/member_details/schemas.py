"""The requests and responses with a member's fields.

`MemberResponse` is also what other systems copy, so its fields decide which writes publish
`member_changed`. The call of `announce_changes` below it sets that up.
"""

from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length

from infra.contracts.languages import LANGUAGES
from infra.domain.revisions import Revised
from infra.events.changed_records import announce_changes
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import SOURCES
from infra.security import context
from infra.validation.fields import ChoiceField, Id, Text, UnitCode, check_distinct
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.membership.member_details.events import DEPARTURE_REASONS, MemberChanged
from services.membership.member_details.formats import (
    CONSENT_PERIOD,
    Country,
    Email,
    Gender,
    PersonalNumber,
    Phone,
    PostalCode,
    VocabularyWords,
)
from services.membership.member_details.member import SIDE_ORGANISATIONS, STATUSES, Member
from services.membership.member_details.permissions import MEMBER_CARE_SCOPES
from services.membership.member_details.revisions import revision_of

Affiliations = Annotated[
    list[Annotated[str, ChoiceField(*SIDE_ORGANISATIONS)]], Length(max=100), check_distinct
]


NO_RECRUITER = "Send the `id` of the other member who recruited this one, or leave the field out."


class RecruiterId(Id):
    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> UUID:
        try:
            return super()._deserialize(value, attr, data, **kwargs)
        except ValidationError:
            raise ValidationError(f"Not a valid UUID. {NO_RECRUITER}") from None


def changed_fields(changes: object) -> dict[str, Any]:
    """Return the member's fields that the request sets."""
    return {name: value for name, value in provided_fields(changes).items() if name != "revision"}


def check_any_field(changes: object) -> None:
    if not changed_fields(changes):
        raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class UnionRequest:
    organisation: str
    """The trade union's name."""
    official: bool = False
    """Whether the person holds an office in the union."""
    consent_at: Annotated[datetime, CONSENT_PERIOD]
    """When the person agreed to let the party store their union membership."""

    def __post_init__(self) -> None:
        if not PROGRAMME.features.trade_unions:
            raise ValidationError("This organisation stores no trade unions. Leave the field out.")


@dataclass(frozen=True, kw_only=True)
class OwnUnion(UnionRequest):
    """A union that the person entered themselves, on a page that linked to the privacy notice."""

    notice_version: int | None


@dataclass(frozen=True, kw_only=True)
class MemberRequest:
    id: UUID | None = None
    """The member's id. If you leave it out, one is generated.

    Repeating the request then gives the same id, provided that it has a personal number, a member
    number, an e-mail address or a phone number.
    """
    unit: UnitCode
    joined_on: PartialDate | None
    """The first day of the membership, or only its month or year. Null if that is unknown."""
    source: Annotated[str, ChoiceField(*SOURCES)]
    """How the person came to the party."""
    prospect_id: UUID | None = None
    """The id of the person's prospect record, if any. The member inherits its history."""
    recruited_by: Annotated[UUID | None, RecruiterId()] = None
    """The id of the member who recruited this member."""
    name: str
    """The person's full name."""
    email: Email | None = None
    """The e-mail address."""
    phone: Phone | None = None
    """The telephone number. It is national unless it has a country code."""
    street: str | None = None
    """The street address."""
    postal_code: PostalCode | None = None
    """The postal code."""
    city: str | None = None
    """The postal town."""
    country: Country | None = None
    """The code of the country of the postal address. Null means the party's own country."""
    language: Annotated[str | None, ChoiceField(*LANGUAGES)] = None
    """The language of the member's mail. Null means the party's default language."""
    personal_number: PersonalNumber | None = None
    """The national identity number, in countries that have one."""
    birth_date: PartialDate | None = None
    """The date of birth, or only its month or year."""
    gender: Gender | None = None
    """The gender that the member chose to state."""
    union: UnionRequest | None = None
    """The person's trade union, which needs their consent."""
    interests: VocabularyWords = field(default_factory=list)
    """Interests from `GET /vocabulary`."""
    competences: VocabularyWords = field(default_factory=list)
    """Competences from `GET /vocabulary`."""
    affiliations: Affiliations = field(default_factory=list)
    """The affiliated organisations that the member belongs to, such as the youth league."""
    paid_until: PartialDate | None = None
    """The last day, month or year that the membership fee covers."""
    member_number: Annotated[str | None, Text(max_length=40)] = None
    """The member's number in another register."""
    left_on: date | None = None
    """The day that a former member left. Such a member is stored, but not counted in statistics."""
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)] = None
    """Why the member left."""

    def __post_init__(self) -> None:
        if (self.left_on is None) != (self.reason is None):
            message = "Send both `left_on` and `reason`, or neither."
            raise ValidationError({"left_on": [message], "reason": [message]})


@dataclass(frozen=True, kw_only=True)
class MemberResponse:
    """A member without personal data."""

    id: UUID
    unit: UnitCode
    status: Annotated[str, ChoiceField(*STATUSES)]
    """Whether the person is a member, has left, or was erased or merged."""
    joined_on: PartialDate | None
    """The first day of the membership, or only its month or year. Null if that is unknown."""
    source: Annotated[str, ChoiceField(*SOURCES)]
    """How the person came to the party."""
    prospect_id: UUID | None
    recruited_by: UUID | None
    """The id of the member who recruited this member."""
    left_on: date | None
    """The day on which the member left."""
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)]
    """Why the member left. A connection needs `membership:personal` or `membership:write`."""
    previous_left_on: date | None
    """The day on which the previous membership ended, if the member has rejoined."""
    paid_until: date | None
    """The last day that the membership fee covers."""
    is_fee_exempt: bool
    """Whether the latest membership is free of charge, as for an honorary or life member."""
    interests: list[Annotated[str, Text(max_length=50)]]
    """Interests from `GET /vocabulary`."""
    competences: list[Annotated[str, Text(max_length=50)]]
    """Competences from `GET /vocabulary`."""
    merged_into: UUID | None
    """The id of the member who remains, if this one was merged as a duplicate."""
    revision: str
    """Changes with every edit of the member. Send it with your edit to detect conflicts."""


@dataclass(frozen=True, kw_only=True)
class ChangedMemberResponse(MemberResponse):
    # For example, a membership was ended as unpaid in March, and this request pays for the year.
    awaits_reinstatement: bool
    """Whether you sent a payment for a membership ended as unpaid, whose fee now covers today."""


# From now on, any transaction that changes a column of `MemberResponse`, or one of `also`,
# publishes `member_changed`. Records with a code name are left out: other systems never see them.
announce_changes(
    Member,
    lambda member_id: MemberChanged(member_id=member_id),
    MemberResponse,
    # The encrypted details, and the columns behind the response's `joined_on` and `reason`.
    also=("personal", "joined_precision", "departure_reason"),
    unless=Member.has_code_name,
)


@dataclass(frozen=True, kw_only=True)
class MemberPatch:
    """Changes to a member. Null removes a value, and omitted fields stay unchanged.

    A year or a month does not replace a stored day that lies within it.
    """

    name: str = UNSET
    """The person's full name."""
    email: Email | None = UNSET
    """The e-mail address."""
    phone: Phone | None = UNSET
    """The telephone number. It is national unless it has a country code."""
    street: str | None = UNSET
    """The street address."""
    postal_code: PostalCode | None = UNSET
    """The postal code."""
    city: str | None = UNSET
    """The postal town."""
    country: Country | None = UNSET
    """The code of the country of the postal address. Null means the party's own country."""
    language: Annotated[str | None, ChoiceField(*LANGUAGES)] = UNSET
    """The language of the member's mail. Null means the party's default language."""
    personal_number: PersonalNumber | None = UNSET
    """The national identity number, in countries that have one."""
    birth_date: PartialDate | None = UNSET
    """The date of birth, or only its month or year."""
    gender: Gender | None = UNSET
    """The gender that the member chose to state."""
    union: UnionRequest | None = UNSET
    """The person's trade union. Recording the union requires the person's consent."""
    affiliations: Affiliations = UNSET
    """The affiliated organisations that the member belongs to, such as the youth league."""
    interests: VocabularyWords = UNSET
    """Interests from `GET /vocabulary`."""
    competences: VocabularyWords = UNSET
    """Competences from `GET /vocabulary`."""
    recruited_by: Annotated[UUID | None, RecruiterId()] = UNSET
    """The id of the member who recruited this member."""
    paid_until: PartialDate | None = UNSET
    """The last day, month or year paid for. Lowering or removing it needs `revision`."""
    member_number: Annotated[str | None, Text(max_length=40)] = UNSET
    """The member's number in another register."""

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class RevisedMemberPatch(MemberPatch, Revised):
    """Changes to a member. Null removes a value, and omitted fields stay unchanged."""


def describe_member(member: Member) -> MemberResponse:
    may_see_reason = not MEMBER_CARE_SCOPES.isdisjoint(context.current().scopes)
    reason = member.reason if may_see_reason else None
    return from_attributes(
        MemberResponse, member, joined_on=member.joined, revision=revision_of(member), reason=reason
    )
