from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, Text


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarQuery:
    """The calendar's key, for callers without a token."""

    key: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarResponse(ParticipantCalendarRequest):
    """A member's calendar feed.

    `address` is its path at the gateway, with the secret key, and is returned only on creation.
    """

    member_id: UUID
    made_at: datetime
    revoked_at: datetime | None
    address: Annotated[str | None, Text(high=500)]


@dataclass(frozen=True, kw_only=True)
class RevokeCalendarRequest:
    pass
