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
class OwnContacts:
    """A unit to which the member can report. `names` lacks a protected identity."""

    unit: UnitCode
    unit_name: str
    names: list[str]


@dataclass(frozen=True, kw_only=True)
class OwnContactsResponse:
    """`is_recipient` is true if the member receives reports themselves, or has some to read."""

    is_recipient: bool
    units: list[OwnContacts]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportRequest:
    """A harassment report to submit.

    `unit` must be the party or the member's district, and must have harassment contacts.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    text: Annotated[str, Text(high=10_000)]


@dataclass(frozen=True, kw_only=True)
class ReceiptResponse:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class HarassmentReportResponse:
    id: UUID
    unit: UnitCode
    unit_name: str
    text: str
    reported_at: datetime
