import re
from collections.abc import Mapping
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Day, Flag, Id, Moment, Text, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import UNSET, nested
from services.membership.fee_calls.schemas import FeeCallResponse
from services.membership.members.schemas import MemberResponse, UnionResponse
from services.membership.personal_data.access_log import ACCESS_KINDS
from services.membership.personal_data.contacts import Contact
from services.membership.personal_data.export import EXPORTS
from services.membership.units.organisation_file import SIDE_ORGANISATIONS

ExportedRows = Annotated[list[Mapping[str, object]], fields.List(fields.Dict())]
CONTACT_DETAILS = re.compile(r"@|\d(?:[ ()./-]?\d){5}")


def check_no_contact_details(text: str) -> None:
    if CONTACT_DETAILS.search(text):
        raise ValidationError("Leave out e-mail addresses and numbers of six digits or more.")


class Purpose(Text):
    """The caller's reason for reading personal data.

    The reason is stored in the access log, so it must not contain personal data itself.
    """

    def __init__(self, **kwargs: Any) -> None:
        about = "Why you read personal data. It is stored in the access log."
        super().__init__(data_key="X-Purpose", metadata={"description": about}, **kwargs)
        self.validators.append(check_no_contact_details)


@dataclass(frozen=True, kw_only=True)
class OptionalPurpose:
    """The optional `X-Purpose` header. If it is sent, the response includes personal data."""

    purpose: Annotated[str | None, Purpose(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class RequiredPurpose:
    purpose: Annotated[str, Purpose(required=True)]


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


@dataclass(frozen=True, kw_only=True)
class LapsingResponse:
    """A member whose fee is about to lapse or has lapsed.

    `call` is the latest phone call about the fee, with the member's answer.
    """

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    joined_on: Annotated[date, Day()]
    paid_until: Annotated[date, Day()]
    call: Annotated[FeeCallResponse | None, nested(FeeCallResponse, allow_none=True)]
    contact: Contact = UNSET


@dataclass(frozen=True, kw_only=True)
class AccessResponse:
    """An entry in the access log.

    `member_id` is the id at the time of access. That member may have been merged since.
    """

    member_id: Annotated[UUID, Id()]
    at: Annotated[datetime, Moment()]
    who: Annotated[str, Text()]
    purpose: Annotated[str, Text()]
    what: Annotated[str, Word(*ACCESS_KINDS)]


@dataclass(frozen=True, kw_only=True)
class AccessQuery(Paging):
    """Paging parameters for the access log."""


@dataclass(frozen=True, kw_only=True)
class EraseRequest:
    """An empty object."""


ExportResponse = make_dataclass(
    "ExportResponse",
    [
        ("member", Annotated[Mapping[str, object], fields.Dict()]),
        *((name, ExportedRows) for name in ("merged", *EXPORTS)),
    ],
)
"""Everything stored about a member, with one list for each feature."""
