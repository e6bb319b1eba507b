"""Officers in Västerbotten, where no other test appoints anybody."""

from copy import copy
from typing import Any
from uuid import uuid4

import pytest
import requests

from tests.access.client import Device, Member, ok, signed_in
from tests.conftest import System

DISTRICT = "vasterbotten"
BRANCH = "2417"
OTHER_BRANCH = "2418"

EMBEDDED = pytest.mark.parametrize("system", ["embedded"], indirect=True)


class Officers:
    """Signs officers in, and takes their roles back when it is closed."""

    def __init__(self, system: System) -> None:
        self.system = system
        self._members: list[Member] = []

    def __call__(self, role: str, unit: str = BRANCH) -> Member:
        """The district's officers are members of `BRANCH`. The role `member` makes no officer."""
        home = BRANCH if unit == DISTRICT else unit
        self._members.append(signed_in(self.system, role, unit, home))
        return self._members[-1]

    def close(self) -> None:
        for held_role in (held_role for member in self._members for held_role in member.roles):
            ok(self.system.call("POST", "membership", f"/roles/{held_role['id']}/void", {}))


def new_address() -> str:
    return f"{uuid4().hex}@example.se"


def other_browser(member: Member) -> Member:
    """Return the same member, in a browser that has not signed in."""
    browser = copy(member)
    browser.http = Device(member.system).http
    return browser


def send(system: System, token: str, request: str, body: Any = None) -> requests.Response:
    """Send a request such as `membership GET /members`, with a purpose."""
    service, method, path = request.split()
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Granskning"}
    http = system.running[service].http
    return http.request(method, system.url(service) + path, json=body, headers=headers, timeout=90)
