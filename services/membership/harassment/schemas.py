from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Id, Items, Moment, NewId, Text


@dataclass(frozen=True, kw_only=True)
class ContactsRequest:
    members: Annotated[list[UUID], Items(Id(), 2, 2, distinct=True, required=True)]


@dataclass(frozen=True, kw_only=True)
class ContactsResponse:
    unit: Annotated[str, Code()]
    members: Annotated[list[UUID], fields.List(Id())]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportRequest:
    """A harassment report to submit.

    `unit` must be the party or a district, and must have harassment contacts.
    """

    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    text: Annotated[str, Text(high=10_000, required=True)]


@dataclass(frozen=True, kw_only=True)
class ReceiptResponse:
    """The receipt for a harassment report.

    `members` holds the ids of the two members who can read the report.
    """

    id: Annotated[UUID, Id()]
    members: Annotated[list[UUID], fields.List(Id())]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportResponse:
    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    text: Annotated[str, Text()]
    reported_at: Annotated[datetime, Moment()]
