from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Id, Moment, NewId, Text


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarQuery:
    """The calendar's key, for callers without a token."""

    key: Annotated[str | None, Text(20, 100, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarRequest:
    id: Annotated[UUID, NewId()]


@dataclass(frozen=True, kw_only=True)
class ParticipantCalendarResponse(ParticipantCalendarRequest):
    """A member's calendar feed.

    `address` is its URL, including the secret key, and is returned only on creation.
    """

    member_id: Annotated[UUID, Id()]
    made_at: Annotated[datetime, Moment()]
    revoked_at: Annotated[datetime | None, Moment(allow_none=True)]
    address: Annotated[str | None, Text(high=500, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class RevokeCalendarRequest:
    pass
