"""HTTP request helpers for the membership tests."""

from typing import Any

from infra.security.auth import Tokens
from infra.security.secrets import Secrets
from tests.membership.factories.members import Row
from tests.support.process import TOKEN_KEY, Running

WRITING = "membership:read membership:write"


def token_of(subject: str, unit: str = "1280", scopes: str = WRITING) -> str:
    """Return a signed token for the given subject."""
    return Tokens(Secrets(token_key=TOKEN_KEY)).sign(subject, scopes, unit, 3600)


def post(membership: Running, path: str, body: Any, **kwargs: Any) -> tuple[int, Row]:
    """Send the request and return the status code and JSON body."""
    response = membership.call("POST", "membership", path, body, **kwargs)
    return response.status_code, response.json()


def get(membership: Running, path: str, **kwargs: Any) -> Row:
    """Send a GET request, assert status 200, and return the JSON body."""
    response = membership.call("GET", "membership", path, **kwargs)
    assert response.status_code == 200, response.text
    body: Row = response.json()
    return body


def post_member(membership: Running, **changes: Any) -> Row:
    """Create a member."""
    body = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa Öberg"}
    status, member = post(membership, "/members", {**body, **changes})
    assert status == 201
    return member


def feed_head(membership: Running) -> int:
    """Return the number of events, including those not yet assigned a feed position."""
    feed = get(membership, "/events?limit=1")
    return int(feed["head"] + feed["pending"])
