"""An HTTP client for the running training service."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID, uuid4

import requests

from infra.security.caller import NO_UNIT, Person
from tests.support.process import Running


@dataclass(frozen=True)
class Client:
    process: Running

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

    def as_member(
        self, member_id: UUID, method: str, path: str, body: Any = None
    ) -> requests.Response:
        person = Person(member_id, uuid4())
        token = self.process.token("me", NO_UNIT, subject=str(member_id), person=person)
        return self.process.call(method, "training", path, body, token)
