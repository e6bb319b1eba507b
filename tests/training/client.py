"""An HTTP client for the running training service."""

from dataclasses import dataclass
from typing import Any

import requests

from tests.support.process import ServiceProcess


@dataclass(frozen=True)
class Client:
    process: ServiceProcess

    def request(
        self,
        method: str,
        path: str,
        body: Any = None,
        unit: str = "SE",
        scopes: str = "training:read training:write",
    ) -> requests.Response:
        """Send a request with a token for `unit`."""
        return self.process.call(method, "training", path, body, self.process.token(scopes, unit))

    def call(
        self, method: str, path: str, body: Any = None, unit: str = "SE"
    ) -> tuple[int, dict[str, Any]]:
        """Like `request`, but return the status code and the JSON body."""
        response = self.request(method, path, body, unit)
        return response.status_code, response.json()
