from dataclasses import dataclass
from typing import Annotated

from infra.errors import Forbidden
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


@dataclass(frozen=True, kw_only=True)
class EmptyRequest:
    pass
