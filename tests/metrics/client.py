"""An HTTP client for the running metrics service."""

from dataclasses import dataclass
from typing import Any

import requests

from tests.support.process import ServiceProcess


@dataclass(frozen=True)
class Client:
    process: ServiceProcess

    def request(
        self, method: str, path: str, body: Any = None, unit: str = "SE"
    ) -> requests.Response:
        """Send a request with a token for `unit`."""
        token = self.process.token("metrics:read metrics:targets", unit)
        return self.process.call(method, "metrics", path, body, token)

    def get(self, path: str, unit: str = "SE") -> requests.Response:
        return self.request("GET", path, unit=unit)
