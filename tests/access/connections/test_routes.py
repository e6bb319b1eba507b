"""A chair connects a system, which calls Samtal with a stock OAuth 2 client."""

from typing import Any
from uuid import uuid4

import pytest
from authlib.integrations.requests_client import OAuth2Session, OAuthError

from infra.config import SERVICES
from infra.security.scopes import CONNECTION_SCOPES, INCLUDED_SCOPES, STABLE_ONLY
from infra.transport.http.openapi import list_routes
from samtal.installation.run import service_class
from tests.access.client import ok, signed_in
from tests.conftest import System
from tests.web.sessions import age_sessions


def new_connection() -> dict[str, Any]:
    rights = {"scopes": ["membership:read"], "unit": "1280"}
    return {"name": f"fees_{uuid4().hex}", "secret": uuid4().hex, **rights}


@pytest.mark.parametrize("method", ["client_secret_basic", "client_secret_post"])
def test_stock_client_calls_stable_operations_until_revoked(system: System, method: str) -> None:
    connection = new_connection()
    ok(system.call("POST", "access", "/connections", connection))
    with OAuth2Session(
        connection["name"],
        connection["secret"],
        token_endpoint=f"{system.url('access')}/oauth/token",
        token_endpoint_auth_method=method,
    ) as client:
        client.fetch_token()
        statuses = [
            client.get(f"{system.url('membership')}{path}").status_code
            for path in ("/members", "/members?unit=1281", "/joining/rule")
        ]
        assert statuses == [200, 403, 403]
        ok(system.call("DELETE", "access", f"/connections/{connection['name']}"))
        with pytest.raises(OAuthError, match="invalid_client"):
            client.fetch_token()


def test_changes_need_a_passkey_and_reach_the_audit(embedded: System) -> None:
    chair = signed_in(embedded, "chair", "SE", name="Olga Ord")
    connection = new_connection()
    path = f"/connections/{connection['name']}"
    requests = [
        ("POST", "/connections", connection | {"secret": None}),
        ("POST", f"{path}/secret", {}),
        ("DELETE", path, None),
    ]
    for method, url, body in requests:
        age_sessions(embedded, chair)
        assert chair.call(method, "access", url, body).json()["type"] == "confirmation_needed"
        ok(chair.use_passkey())
        ok(chair.call(method, "access", url, body))
    embedded.settle()

    entries = ok(embedded.call("GET", "membership", "/audit?unit=SE"))["items"]
    own = [entry for entry in entries if entry["connection"] == connection["name"]]
    assert sorted((entry["kind"], entry["actor"]["name"]) for entry in own) == [
        ("connection_created", "Olga Ord"),
        ("connection_revoked", "Olga Ord"),
        ("connection_secret_replaced", "Olga Ord"),
    ]


def test_connection_scopes_open_every_stable_operation() -> None:
    routes = [route for name in SERVICES for _, route in list_routes(service_class(name))]
    included = {
        included_scope
        for scope in (*CONNECTION_SCOPES, STABLE_ONLY)
        for included_scope in INCLUDED_SCOPES.get(scope, ())
    }
    assert {route.scope for route in routes if route.in_stable_api} <= {
        *CONNECTION_SCOPES,
        *included,
    }


def test_repeated_request_gets_the_same_secret_only_for_the_same_chair(embedded: System) -> None:
    chair = signed_in(embedded, "chair", "SE")
    other = signed_in(embedded, "chair", "SE")
    name = f"atlas_{uuid4().hex}"
    path = f"/connections/{name}"
    requests = [
        ("/connections", {"name": name, "scopes": [], "unit": "SE", "secret_id": str(uuid4())}),
        (f"{path}/secret", {"id": str(uuid4())}),
    ]
    secrets = set()
    for url, body in requests:
        first, second = (ok(chair.call("POST", "access", url, body))["secret"] for _ in range(2))
        assert first == second
        assert other.call("POST", "access", url, body).json().get("secret") != first
        secrets.add(first)
    assert len(secrets) == len(requests)
    ok(chair.call("DELETE", "access", path))
