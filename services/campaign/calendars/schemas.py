from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class CalendarQuery:
    key: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class CalendarKeyRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class CalendarKeyResponse(CalendarKeyRequest):
    """`creator` is the member who made the key, and null for another system."""

    unit: UnitCode
    creator: UUID | None
    made_at: datetime
    revoked_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class CalendarKeyMade(CalendarKeyResponse):
    """A new calendar key. `address` is the calendar's path at the gateway, including the key.

    `address` is null if the request repeats an earlier one.
    """

    address: Annotated[str | None, Text(high=500)]


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
