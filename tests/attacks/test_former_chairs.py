"""A chair connects a system, loses the role, and tries to go on using the connection."""

from collections.abc import Iterator
from uuid import uuid4

import pytest
import requests

from infra.localisation.clock import today
from tests.access.client import Member, ok, signed_in
from tests.conftest import System


@pytest.fixture
def name(embedded: System) -> Iterator[str]:
    """The name for a connection, which is revoked after the test."""
    name = f"fees_{uuid4().hex}"
    yield name
    embedded.call("DELETE", "access", f"/connections/{name}")


def ask_for_token(system: System, name: str, secret: str) -> requests.Response:
    url = f"{system.url('access')}/oauth/token"
    form = {"grant_type": "client_credentials"}
    return requests.post(url, form, auth=(name, secret), timeout=90)


def lose_role(system: System, chair: Member, way: str) -> None:
    role = f"/roles/{chair.roles[0]['id']}"
    member = f"/members/{chair.member_id}"
    path, body = {
        "ending": (f"{role}/end", {"ended_on": str(today())}),
        "voiding": (f"{role}/void", {}),
        "exclusion": (f"{member}/leave", {"left_on": str(today()), "reason": "exclusion"}),
        "death": (f"{member}/leave", {"left_on": str(today()), "reason": "death"}),
        "merge": (f"{member}/merge", {"into": Member(system).member_id}),
    }[way]
    ok(system.call("POST", "membership", path, body))
    system.settle()


@pytest.mark.parametrize("way", ["ending", "voiding", "exclusion", "death", "merge"])
def test_secret_and_token_stop_working_with_the_role(embedded: System, name: str, way: str) -> None:
    chair = signed_in(embedded, "chair", "SE")
    body = {"name": name, "unit": "SE", "scopes": ["membership:read", "metrics:read"]}
    secret = ok(chair.call("POST", "access", "/connections", body))["secret"]
    token = ok(ask_for_token(embedded, name, secret))["access_token"]
    ok(embedded.call("GET", "membership", "/members?limit=1", token=token))
    ok(embedded.call("GET", "metrics", "/goals?unit=SE", token=token))

    lose_role(embedded, chair, way)

    assert ask_for_token(embedded, name, secret).status_code == 401
    assert embedded.call("GET", "membership", "/members?limit=1", token=token).status_code == 401
    assert embedded.call("GET", "metrics", "/goals?unit=SE", token=token).status_code == 401
    listed = ok(embedded.call("GET", "access", "/connections"))["items"]
    [connection] = [
        listed_connection for listed_connection in listed if listed_connection["name"] == name
    ]
    assert connection["owner_id"] == chair.member_id
    assert connection["suspended_at"]
