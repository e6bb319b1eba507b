from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, Word
from infra.validation.query_strings import UnitPageQuery
from services.access.links.schemas import DeviceRequest


@dataclass(frozen=True, kw_only=True)
class SessionRequest(DeviceRequest):
    """A request to start a session. `key` is a link's key or a code from another device."""


@dataclass(frozen=True, kw_only=True)
class SessionResponse:
    """A session's unit and expiry. `subject` is a stable id for the device."""

    unit: str
    unit_name: str
    unit_kind: str
    until: datetime
    subject: str
    activity_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class TokenResponse(SessionResponse):
    """A ten-minute token and the server's current time.

    If `ended` is true, the session has expired. The token then only allows sending reports that
    were made before the session expired.
    """

    token: Annotated[str, Text(high=8000)]
    now: datetime
    ended: bool


@dataclass(frozen=True, kw_only=True)
class DevicesQuery(UnitPageQuery):
    link_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class DeviceResponse:
    """A device and the state of its access: `open`, `ended` or `revoked`.

    `subject` identifies the device in the reports that it sends.
    """

    id: UUID
    link_id: UUID
    unit: str
    label: str | None
    subject: str
    until: datetime
    opened_at: datetime
    used_at: datetime
    state: Annotated[str, Word("open", "ended", "revoked")]


@dataclass(frozen=True, kw_only=True)
class CodeResponse:
    code: str
