from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Moment, NewId, Text


@dataclass(frozen=True, kw_only=True)
class CalendarQuery:
    key: Annotated[str | None, Text(20, 100, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class CalendarKeyRequest:
    id: Annotated[UUID, NewId()]


@dataclass(frozen=True, kw_only=True)
class CalendarKeyResponse(CalendarKeyRequest):
    unit: Annotated[str, Code()]
    made_at: Annotated[datetime, Moment()]
    revoked_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CalendarKeyMade(CalendarKeyResponse):
    """A new calendar key. `address` is the calendar URL, including the key.

    `address` is null if the request repeats an earlier one.
    """

    address: Annotated[str | None, Text(high=500, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
