from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from werkzeug.http import parse_cookie

from infra.errors import Forbidden
from infra.validation.fields import Text, Word
from infra.validation.query_strings import UnitPageQuery
from services.access.links.schemas import DeviceRequest
from services.access.roles import ROLES
from services.access.sessions.cookies import SESSION


@dataclass(frozen=True, kw_only=True)
class BrowserHeaders:
    """Headers that the browser sets itself. Other sites cannot change them."""

    cookie: Annotated[str, Text(0, 16_000, data_key="Cookie")] = ""
    site: Annotated[str, Text(data_key="Sec-Fetch-Site")] = "same-origin"

    def check_site(self) -> None:
        if self.site != "same-origin":
            raise Forbidden("Another site sent this request. Open the page itself.")

    @property
    def secret(self) -> str | None:
        """The value of the session cookie. Raises Forbidden for a cross-site request."""
        self.check_site()
        return self.cookie_value(SESSION)

    def cookie_value(self, name: str) -> str | None:
        """Return the value of the named cookie, or None if it is missing or unreadable."""
        try:
            return parse_cookie(self.cookie).get(name)
        except UnicodeDecodeError:
            # Another application on the same host may have set a cookie that cannot be decoded.
            return None


@dataclass(frozen=True, kw_only=True)
class SessionRequest(DeviceRequest):
    """A request to start a session. `key` is a link's key or a code from another device."""


@dataclass(frozen=True, kw_only=True)
class SessionResponse:
    """A session's role, unit and expiry. `subject` is a stable id for the device."""

    role: str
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
    role: Annotated[str | None, Word(*ROLES)] = None


@dataclass(frozen=True, kw_only=True)
class DeviceResponse:
    """A device and the state of its access: `open`, `ended` or `revoked`.

    `subject` identifies the device in the reports that it sends.
    """

    id: UUID
    link_id: UUID
    role: Annotated[str, Word(*ROLES)]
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


@dataclass(frozen=True, kw_only=True)
class EmptyRequest:
    pass
