from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields, missing

from infra.validation.fields import Code, Count, Day, Flag, Id, Moment, Text, Word, check_distinct
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, nested, provided_fields
from services.membership.checks import SIDE_ORGANISATIONS
from services.membership.fields import CONSENT_PERIOD, Email, PersonalNumber, Phone, text_list
from services.membership.members.events import LEAVE_REASONS, SOURCES
from services.membership.members.models import STATUSES
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


def check_any_field(changes: object) -> None:
    if not provided_fields(changes):
        raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class UnionRequest:
    organisation: Annotated[str, Text(required=True)]
    official: Annotated[bool, Flag(load_default=False)]
    consent_at: Annotated[datetime, Moment(required=True, validate=CONSENT_PERIOD)]


@dataclass(frozen=True, kw_only=True)
class UnionResponse:
    organisation: Annotated[str, Text()]
    official: Annotated[bool, Flag()]
    consent_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class MemberRequest:
    # If omitted, the id is derived from the whole request or is random. See `joins._assign_ids`.
    id: Annotated[UUID | None, Id(load_default=None)]
    unit: Annotated[str, Code(required=True)]
    joined_on: Annotated[date, Day(required=True)]
    source: Annotated[str, Word(*SOURCES, required=True)]
    prospect_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    recruited_by: Annotated[str | None, Text(high=64, load_default=None, allow_none=True)]
    name: Annotated[str, Text(required=True)]
    email: Annotated[str | None, Email(load_default=None, allow_none=True)]
    phone: Annotated[str | None, Phone(load_default=None, allow_none=True)]
    personal_number: Annotated[str | None, PersonalNumber(load_default=None, allow_none=True)]
    birth_date: Annotated[date | None, Day(date(1900, 1, 1), load_default=None, allow_none=True)]
    union: Annotated[UnionRequest | None, nested(UnionRequest, load_default=None, allow_none=True)]
    interests: Annotated[list[str], text_list()]
    competences: Annotated[list[str], text_list()]
    affiliations: Annotated[
        list[str],
        fields.List(Word(*SIDE_ORGANISATIONS), load_default=list, validate=check_distinct),
    ]
    paid_until: Annotated[date | None, Day(load_default=None, allow_none=True)]
    # The member's number in another register.
    member_number: Annotated[str | None, Text(high=40, load_default=None, allow_none=True)]
    # Set only when importing a former member. Such members are left out of the statistics.
    left_on: Annotated[date | None, Day(load_default=None, allow_none=True)]
    reason: Annotated[str | None, Word(*LEAVE_REASONS, load_default=None, allow_none=True)]
    # Marks a protected identity, which only the member's own unit can see.
    protected: Annotated[bool, Flag(load_default=False)]

    def __post_init__(self) -> None:
        if (self.left_on is None) != (self.reason is None):
            message = "Send both `left_on` and `reason`, or neither."
            raise ValidationError({"left_on": [message], "reason": [message]})


@dataclass(frozen=True, kw_only=True)
class MemberResponse:
    """A member without personal data."""

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    status: Annotated[str, Word(*STATUSES)]
    joined_on: Annotated[date, Day()]
    source: Annotated[str, Word(*SOURCES)]
    prospect_id: Annotated[UUID | None, Id(allow_none=True)]
    recruited_by: Annotated[str | None, Text(allow_none=True)]
    left_on: Annotated[date | None, Day(allow_none=True)]
    reason: Annotated[str | None, Word(*LEAVE_REASONS, allow_none=True)]
    previous_left_on: Annotated[date | None, Day(allow_none=True)]
    paid_until: Annotated[date | None, Day(allow_none=True)]
    interests: Annotated[list[str], fields.List(Text(high=50))]
    competences: Annotated[list[str], fields.List(Text(high=50))]
    merged_into: Annotated[UUID | None, Id(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LeaveRequest:
    left_on: Annotated[date, Day(required=True)]
    reason: Annotated[str, Word(*LEAVE_REASONS, required=True)]


@dataclass(frozen=True, kw_only=True)
class VoidLeaveRequest:
    """A request to undo a member's departure from the party.

    `left_on` must match the stored date on which the member left.
    """

    left_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class EndedResponse:
    """An assignment or mentorship that could not be reopened, with the reason."""

    id: Annotated[UUID, Id()]
    reason: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class RestoredMemberResponse(MemberResponse):
    not_restored: Annotated[list[EndedResponse], fields.List(nested(EndedResponse))]


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest:
    """Corrected values for the latest membership. Omitted fields stay unchanged.

    `unit` is the unit that the member joined.
    """

    unit: Annotated[str, Code()] = UNSET
    joined_on: Annotated[date, Day()] = UNSET
    source: Annotated[str, Word(*SOURCES)] = UNSET
    left_on: Annotated[date, Day()] = UNSET
    reason: Annotated[str, Word(*LEAVE_REASONS)] = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class TransferRequest:
    unit: Annotated[str, Code(required=True)]
    on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class MembersQuery(UnitPageQuery, WordsQuery, UnionQuery):
    status: Annotated[str | None, Word(*STATUSES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class RejoinRequest:
    unit: Annotated[str, Code(required=True)]
    joined_on: Annotated[date, Day(required=True)]
    source: Annotated[str, Word(*SOURCES, required=True)]


@dataclass(frozen=True, kw_only=True)
class MemberPatch:
    """Changes to a member. Null removes a value, and omitted fields stay unchanged."""

    name: Annotated[str, Text()] = UNSET
    email: Annotated[str | None, Email(allow_none=True)] = UNSET
    phone: Annotated[str | None, Phone(allow_none=True)] = UNSET
    personal_number: Annotated[str | None, PersonalNumber(allow_none=True)] = UNSET
    birth_date: Annotated[date | None, Day(date(1900, 1, 1), allow_none=True)] = UNSET
    union: Annotated[UnionRequest | None, nested(UnionRequest, allow_none=True)] = UNSET
    affiliations: Annotated[
        list[str], fields.List(Word(*SIDE_ORGANISATIONS), validate=check_distinct)
    ] = UNSET
    interests: Annotated[list[str], text_list(load_default=missing)] = UNSET
    competences: Annotated[list[str], text_list(load_default=missing)] = UNSET
    recruited_by: Annotated[str | None, Text(high=64, allow_none=True)] = UNSET
    paid_until: Annotated[date | None, Day(allow_none=True)] = UNSET
    member_number: Annotated[str | None, Text(high=40, allow_none=True)] = UNSET
    protected: Annotated[bool, Flag()] = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class CohortResponse:
    """Memberships that began in one period, and how many ended within a year."""

    year: Annotated[int, Count()]
    joined: Annotated[int, Count()]
    left: Annotated[int, Count()]
    share: Annotated[float | None, fields.Float(allow_none=True)]
    complete: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class QuarterResponse(CohortResponse):
    quarter: Annotated[int, Count(1, 4)]


@dataclass(frozen=True, kw_only=True)
class YearResponse(CohortResponse):
    quarters: Annotated[list[QuarterResponse], fields.List(nested(QuarterResponse))]


@dataclass(frozen=True, kw_only=True)
class RetentionResponse:
    unit: Annotated[str, Code()]
    items: Annotated[list[YearResponse], fields.List(nested(YearResponse))]
    next: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class PersonalResponse:
    """A member's personal data. After erasure, all fields except `protected` are null."""

    name: Annotated[str | None, Text(allow_none=True)]
    email: Annotated[str | None, Text(allow_none=True)]
    phone: Annotated[str | None, Text(allow_none=True)]
    personal_number: Annotated[str | None, Text(allow_none=True)]
    birth_date: Annotated[date | None, Day(allow_none=True)]
    union: Annotated[UnionResponse | None, nested(UnionResponse, allow_none=True)]
    affiliations: Annotated[
        list[str] | None, fields.List(Word(*SIDE_ORGANISATIONS), allow_none=True)
    ]
    member_number: Annotated[str | None, Text(allow_none=True)]
    protected: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class ShownMemberResponse(MemberResponse):
    """A person's record, optionally with personal data.

    `personal` requires the `X-Purpose` header and the `membership:personal` scope.
    """

    personal: Annotated[PersonalResponse, nested(PersonalResponse)]
