from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError

from infra.correspondence.languages import LANGUAGES
from infra.validation.fields import (
    Text,
    UnitCode,
    Word,
    check_distinct,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, provided_fields
from services.membership.checks import SIDE_ORGANISATIONS
from services.membership.fields import (
    CONSENT_PERIOD,
    Email,
    PersonalNumber,
    Phone,
    PostalCode,
    VocabularyWords,
)
from services.membership.members.events import LEAVE_REASONS, SOURCES
from services.membership.members.models import STATUSES
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


def changed_fields(changes: object) -> dict[str, Any]:
    """Return the member's fields that the request sets."""
    return {name: value for name, value in provided_fields(changes).items() if name != "revision"}


def check_any_field(changes: object) -> None:
    if not changed_fields(changes):
        raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class Revised:
    # The member's `revision` when the caller read it. If it has changed, the answer is 409.
    revision: Annotated[str | None, Text(high=16)] = None


@dataclass(frozen=True, kw_only=True)
class UnionRequest:
    organisation: str
    official: bool = False
    consent_at: Annotated[datetime, CONSENT_PERIOD]


@dataclass(frozen=True, kw_only=True)
class UnionResponse:
    organisation: str
    official: bool
    consent_at: datetime


@dataclass(frozen=True, kw_only=True)
class MemberRequest:
    # If omitted, the id is derived from the whole request or is random. See `joins._assign_ids`.
    id: UUID | None = None
    unit: UnitCode
    joined_on: date
    source: Annotated[str, Word(*SOURCES)]
    prospect_id: UUID | None = None
    recruited_by: Annotated[str | None, Text(high=64)] = None
    name: str
    email: Email | None = None
    phone: Phone | None = None
    street: str | None = None
    postal_code: PostalCode | None = None
    city: str | None = None
    # The language of the member's mail. Null means Swedish.
    language: Annotated[str | None, Word(*LANGUAGES)] = None
    personal_number: PersonalNumber | None = None
    birth_date: date | None = None
    union: UnionRequest | None = None
    interests: VocabularyWords = field(default_factory=list)
    competences: VocabularyWords = field(default_factory=list)
    affiliations: Annotated[list[Annotated[str, Word(*SIDE_ORGANISATIONS)]], check_distinct] = (
        field(default_factory=list)
    )
    paid_until: date | None = None
    # The member's number in another register.
    member_number: Annotated[str | None, Text(high=40)] = None
    # Set only when importing a former member. Such members are left out of the statistics.
    left_on: date | None = None
    reason: Annotated[str | None, Word(*LEAVE_REASONS)] = None
    # Marks a protected identity, which only the member's own unit can see.
    protected: bool = False

    def __post_init__(self) -> None:
        if (self.left_on is None) != (self.reason is None):
            message = "Send both `left_on` and `reason`, or neither."
            raise ValidationError({"left_on": [message], "reason": [message]})


@dataclass(frozen=True, kw_only=True)
class MemberResponse:
    """A member without personal data.

    `reason` is null without the scope `membership:contacts` or `membership:welcome`.
    """

    id: UUID
    unit: UnitCode
    status: Annotated[str, Word(*STATUSES)]
    joined_on: date
    source: Annotated[str, Word(*SOURCES)]
    prospect_id: UUID | None
    recruited_by: str | None
    left_on: date | None
    reason: Annotated[str | None, Word(*LEAVE_REASONS)]
    previous_left_on: date | None
    paid_until: date | None
    interests: list[Annotated[str, Text(high=50)]]
    competences: list[Annotated[str, Text(high=50)]]
    merged_into: UUID | None
    # Changes whenever the member does. Send it with a change, so that nothing is overwritten.
    revision: str


@dataclass(frozen=True, kw_only=True)
class LeaveRequest(Revised):
    left_on: date
    reason: Annotated[str, Word(*LEAVE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class VoidLeaveRequest(Revised):
    """A request to undo a member's departure from the party.

    `left_on` must match the stored date on which the member left.
    """

    left_on: date


@dataclass(frozen=True, kw_only=True)
class EndedResponse:
    """An assignment or mentorship that could not be reopened, with the reason."""

    id: UUID
    reason: str


@dataclass(frozen=True, kw_only=True)
class RestoredMemberResponse(MemberResponse):
    not_restored: list[EndedResponse]


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest(Revised):
    """Corrected values for the latest membership. Omitted fields stay unchanged.

    `unit` is the unit that the member joined.
    """

    unit: UnitCode = UNSET
    joined_on: date = UNSET
    source: Annotated[str, Word(*SOURCES)] = UNSET
    left_on: date = UNSET
    reason: Annotated[str, Word(*LEAVE_REASONS)] = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class TransferRequest(Revised):
    unit: UnitCode
    on: date


@dataclass(frozen=True, kw_only=True)
class MembersQuery(UnitPageQuery, WordsQuery, UnionQuery):
    status: Annotated[str | None, Word(*STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class RejoinRequest(Revised):
    unit: UnitCode
    joined_on: date
    source: Annotated[str, Word(*SOURCES)]


@dataclass(frozen=True, kw_only=True)
class MemberPatch:
    """Changes to a member. Null removes a value, and omitted fields stay unchanged."""

    name: str = UNSET
    email: Email | None = UNSET
    phone: Phone | None = UNSET
    street: str | None = UNSET
    postal_code: PostalCode | None = UNSET
    city: str | None = UNSET
    # The language of the member's mail. Null means Swedish.
    language: Annotated[str | None, Word(*LANGUAGES)] = UNSET
    personal_number: PersonalNumber | None = UNSET
    birth_date: date | None = UNSET
    union: UnionRequest | None = UNSET
    affiliations: Annotated[list[Annotated[str, Word(*SIDE_ORGANISATIONS)]], check_distinct] = UNSET
    interests: VocabularyWords = UNSET
    competences: VocabularyWords = UNSET
    recruited_by: Annotated[str | None, Text(high=64)] = UNSET
    paid_until: date | None = UNSET
    member_number: Annotated[str | None, Text(high=40)] = UNSET
    protected: bool = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class RevisedMemberPatch(MemberPatch, Revised):
    """Changes to a member. Null removes a value, and omitted fields stay unchanged."""


@dataclass(frozen=True, kw_only=True)
class PersonalResponse:
    """A member's personal data. After erasure, all fields except `protected` are null."""

    name: str | None
    email: str | None
    phone: str | None
    street: str | None
    postal_code: str | None
    city: str | None
    language: Annotated[str | None, Word(*LANGUAGES)]
    personal_number: str | None
    birth_date: date | None
    union: UnionResponse | None
    affiliations: list[Annotated[str, Word(*SIDE_ORGANISATIONS)]] | None
    member_number: str | None
    protected: bool


@dataclass(frozen=True, kw_only=True)
class ShownMemberResponse(MemberResponse):
    """A person's record, optionally with personal data.

    `personal` requires the `X-Purpose` header and the `membership:personal` scope.
    """

    personal: PersonalResponse = UNSET
