from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.ids import new_id
from infra.validation.fields import NewId, Text, UnitCode, check_distinct


@dataclass(frozen=True, kw_only=True)
class ContactsRequest:
    members: Annotated[list[UUID], Length(2, 2), check_distinct]


@dataclass(frozen=True, kw_only=True)
class ContactsResponse:
    unit: UnitCode
    members: list[UUID]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportRequest:
    """A harassment report to submit.

    `unit` must be the party or a district, and must have harassment contacts.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    text: Annotated[str, Text(high=10_000)]


@dataclass(frozen=True, kw_only=True)
class ReceiptResponse:
    """The receipt for a harassment report.

    `members` holds the ids of the two members who can read the report.
    """

    id: UUID
    members: list[UUID]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportResponse:
    id: UUID
    unit: UnitCode
    text: str
    reported_at: datetime
