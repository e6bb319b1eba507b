"""The tests' HTTP client for the campaign service."""

from typing import Any

import requests

from tests.support.process import ServiceProcess

OFFICER = "campaign:read campaign:write"


class Client:
    """Calls as an officer of the whole party, unless `unit`, `scopes` or `token` say otherwise."""

    def __init__(self, running: ServiceProcess) -> None:
        self.process = running
        self.token = running.token
        self.url = running.url("campaign")

    def send(
        self,
        method: str,
        path: str,
        body: Any = None,
        token: str | None = None,
        *,
        unit: str = "SE",
        scopes: str = OFFICER,
    ) -> requests.Response:
        return self.process.call(method, "campaign", path, body, token or self.token(scopes, unit))

    def call(self, method: str, path: str, body: Any = None, **caller: Any) -> tuple[int, Any]:
        """Return the status code and the JSON body."""
        response = self.send(method, path, body, **caller)
        return response.status_code, response.json()

    def get(self, path: str, **caller: Any) -> tuple[int, Any]:
        return self.call("GET", path, **caller)

    def post(self, path: str, body: Any, **caller: Any) -> tuple[int, Any]:
        return self.call("POST", path, body, **caller)

    def read(self, path: str, **caller: Any) -> Any:
        """Return the JSON body of a GET that must succeed."""
        status, body = self.get(path, **caller)
        assert status == 200, body
        return body

    def create(self, path: str, body: Any) -> str:
        """Return the id from a POST that must create something."""
        status, created = self.post(path, body)
        assert status == 201, created
        return str(created["id"])

    def events(self) -> list[Any]:
        return list(self.read("/events?limit=5000", token=self.token())["items"])

    def report(self, item: Any, **caller: Any) -> Any:
        """Send a batch of one phone report, and return its result."""
        status, body = self.post("/phone-reports", {"items": [item]}, **caller)
        assert status == 200, body
        return body["results"][0]
