"""A browser's headers, cookies and device name."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal

from werkzeug.http import dump_cookie, parse_cookie

from infra.config import Config
from infra.core.errors import Forbidden
from infra.localisation import clock
from infra.transport.api.results import as_json
from infra.transport.http import RawResponse
from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class BrowserHeaders:
    """Headers that the browser sets itself. Other sites cannot change them."""

    cookie: Annotated[str, Text(0, 16_000, data_key="Cookie")] = ""
    site: Annotated[str, Text(data_key="Sec-Fetch-Site")] = "same-origin"
    user_agent: Annotated[str, Text(0, 2000, data_key="User-Agent")] = ""

    def check_site(self) -> None:
        if self.site != "same-origin":
            raise Forbidden("Another site sent this request. Open the page itself.")


@dataclass(frozen=True)
class Cookie:
    """An HttpOnly cookie that holds a secret.

    With TLS, its name has the prefix `__Host-`, so that no other host of the domain can set it.
    """

    name: str
    samesite: Literal["Strict", "Lax"] = "Strict"

    def read(self, settings: Config, headers: BrowserHeaders) -> str:
        """Return the cookie's value, or an empty string if the cookie is missing or unreadable."""
        try:
            return parse_cookie(headers.cookie).get(self._full_name(settings), "")
        except UnicodeDecodeError:
            # Another application on the same host may have set a cookie that cannot be decoded.
            return ""

    def header(self, settings: Config, secret: str, expires: datetime) -> dict[str, str]:
        cookie = dump_cookie(
            self._full_name(settings),
            secret,
            max_age=max(0, int((expires - clock.now()).total_seconds())),
            path="/" if _is_secure(settings) else "/access/",
            secure=_is_secure(settings),
            httponly=True,
            samesite=self.samesite,
        )
        return {"Set-Cookie": cookie}

    def _full_name(self, settings: Config) -> str:
        if _is_secure(settings):
            return f"__Host-{self.name}"
        # Browsers share cookies between ports, so the two demos would sign each other out.
        return self.name if settings.embedded else f"{self.name}_compose"


def with_cookie(response: object, header: dict[str, str]) -> RawResponse:
    """Build the JSON response to a request that sets a cookie."""
    return RawResponse(as_json(response, type(response)), "application/json", headers=header)


def _is_secure(settings: Config) -> bool:
    """Whether cookies get the Secure flag. Only embedded mode and the demo can do without."""
    return not (settings.embedded or settings.is_demo) or settings.site.startswith("https://")


# The order matters, because a User-Agent header also names the browsers and systems that are listed
# after its own.
BROWSERS = {
    "Edg": "Edge",
    "SamsungBrowser": "Samsung Internet",
    "Firefox": "Firefox",
    "FxiOS": "Firefox",
    "CriOS": "Chrome",
    "Chrome": "Chrome",
    "Safari": "Safari",
}
SYSTEMS = ("iPhone", "iPad", "Android", "Windows", "Mac", "Linux")


def describe_device(user_agent: str) -> str | None:
    """Return the browser and operating system in a User-Agent, such as "Firefox, Android"."""
    browser = next((name for mark, name in BROWSERS.items() if mark in user_agent), None)
    system = next((name for name in SYSTEMS if name in user_agent), None)
    return ", ".join(filter(None, (browser, system))) or None
