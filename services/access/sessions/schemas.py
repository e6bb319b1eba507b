from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from werkzeug.http import parse_cookie

from infra.errors import Forbidden
from infra.validation.fields import Flag, Id, Moment, Text, Word
from infra.validation.query_strings import UnitPageQuery
from services.access.links.schemas import DeviceRequest
from services.access.sessions.cookies import SESSION


@dataclass(frozen=True, kw_only=True)
class BrowserHeaders:
    """Headers that the browser sets itself. Other sites cannot change them."""

    cookie: Annotated[str, Text(0, 16_000, data_key="Cookie", load_default="")]
    site: Annotated[str, Text(data_key="Sec-Fetch-Site", load_default="same-origin")]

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

    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    unit_name: Annotated[str, Text()]
    unit_kind: Annotated[str, Text()]
    until: Annotated[datetime, Moment()]
    subject: Annotated[str, Text()]
    activity_id: Annotated[UUID | None, Id(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class TokenResponse(SessionResponse):
    """A ten-minute token and the server's current time.

    If `ended` is true, the session has expired. The token then only allows sending reports that
    were made before the session expired.
    """

    token: Annotated[str, Text(high=8000)]
    now: Annotated[datetime, Moment()]
    ended: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class DevicesQuery(UnitPageQuery):
    link_id: Annotated[UUID | None, Id(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class DeviceResponse:
    """A device and the state of its access: `open`, `ended` or `revoked`.

    `subject` identifies the device in the reports that it sends.
    """

    id: Annotated[UUID, Id()]
    link_id: Annotated[UUID, Id()]
    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    label: Annotated[str | None, Text(allow_none=True)]
    subject: Annotated[str, Text()]
    until: Annotated[datetime, Moment()]
    opened_at: Annotated[datetime, Moment()]
    used_at: Annotated[datetime, Moment()]
    state: Annotated[str, Word("open", "ended", "revoked")]


@dataclass(frozen=True, kw_only=True)
class CodeResponse:
    code: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class EmptyRequest:
    pass
