"""Helpers that run Samtal against a real OpenID Connect provider with fault injection."""

import json
import os
import threading
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from io import BytesIO
from pathlib import Path
from typing import Any
from unittest.mock import patch
from urllib.parse import parse_qsl

import jwt
import requests
from authlib.oauth2.rfc7636 import create_s256_code_challenge
from joserfc.jwk import RSAKey
from werkzeug.serving import make_server
from werkzeug.test import run_wsgi_app
from werkzeug.wrappers import Request, Response

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.access.client import Device
from tests.conftest import System
from tests.servers import free_ports
from tests.support import fork_server, process

# The provider uses what Authlib will remove, and Authlib overrides pytest's filter on import.
with warnings.catch_warnings(record=True):
    from oidc_provider_mock import app

SECRET = "the secret of the client"
MEMBER_CLAIM = "party_member"

Answer = Callable[[], Response]


class Provider:
    """An OpenID Connect provider whose behaviour tests can override.

    Set the `claims` attribute to override claims in ID tokens. Set the `answers` attribute to
    override the HTTP response for a path. The `asked` attribute holds the query parameters of the
    latest authorisation request.
    """

    def __init__(self) -> None:
        self.claims: dict[str, Any] = {}
        self.answers: dict[str, Answer] = {}
        self.key: str | bytes = ""
        self.asked: dict[str, str] = {}
        self._keys = RSAKey.generate_key(2048, {"kid": "test", "use": "sig", "alg": "RS256"})
        self.reset()
        self._app = app()
        self._server = make_server("127.0.0.1", 0, self._answer, threaded=True)
        # Use localhost, so that the browser treats the provider as a different site from Samtal on
        # 127.0.0.1.
        self.url = f"http://localhost:{self._server.server_port}"

    def add(self, name: str, **claims: Any) -> None:
        """Add a user to the provider, or update the user's claims."""
        response = requests.put(f"{self.url}/users/{name}", json=claims, timeout=60)
        response.raise_for_status()

    def reset(self) -> None:
        self.claims = {}
        self.answers = {}
        self.key = self._keys.as_pem(private=True)

    @contextmanager
    def running(self) -> Iterator["Provider"]:
        thread = threading.Thread(target=self._server.serve_forever, daemon=True)
        thread.start()
        # Allow plain HTTP. By default, the provider requires TLS.
        with patch.dict(os.environ, {"AUTHLIB_INSECURE_TRANSPORT": "1"}):
            yield self
        self._server.shutdown()
        thread.join()
        self._server.server_close()

    def _answer(self, environ: Any, start_response: Any) -> Any:
        path = environ["PATH_INFO"]
        response = self.answers.get(path, lambda: self._forward(environ))()
        return response(environ, start_response)

    def _forward(self, environ: Any) -> Response:
        path = environ["PATH_INFO"]
        if path == "/jwks":
            return _as_json({"keys": [self._keys.as_dict(private=False)]})
        request = Request(environ)
        if path == "/oauth2/authorize":
            self.asked = request.args.to_dict()
        if path == "/oauth2/token":
            data = request.get_data()
            environ["wsgi.input"] = BytesIO(data)
            # Check the PKCE verifier here, because the provider does not.
            verifier = dict(parse_qsl(data.decode()))["code_verifier"]
            assert create_s256_code_challenge(verifier) == self.asked["code_challenge"]
        body, status, headers = run_wsgi_app(self._app, environ, buffered=True)
        response = Response(body, status, headers)
        if path == "/oauth2/token" and response.status_code == 200:
            return self._signed_anew(json.loads(response.get_data()))
        return response

    def _signed_anew(self, token: dict[str, Any]) -> Response:
        claims = jwt.decode(token["id_token"], options={"verify_signature": False})
        changed = {
            name: claim for name, claim in (claims | self.claims).items() if claim is not None
        }
        algorithm = "HS256" if isinstance(self.key, str) else "RS256"
        token["id_token"] = jwt.encode(changed, self.key, algorithm, headers={"kid": "test"})
        return _as_json(token)


def _as_json(body: object) -> Response:
    return Response(json.dumps(body), content_type="application/json")


class ProviderSystem(System):
    """A running Samtal that uses the test provider for sign-in."""

    def __init__(self, provider: Provider, running: process.ServiceProcess) -> None:
        super().__init__(dict.fromkeys(SERVICES, running), "embedded")
        self.provider = provider
        self.process = running
        self.members: dict[str, str] = {}
        self.roles: dict[tuple[str, str], str] = {}

    def add_officer(self, name: str, unit: str, *roles: str) -> None:
        """Create a member with a provider account and the given officer roles.

        Waits until the access service has received the roles.
        """
        day = str(today())
        member = {"unit": unit, "joined_on": day, "source": "digital", "name": "Kim Öst"}
        member_id = self.call("POST", "membership", "/members", member).json()["id"]
        for role in roles:
            body = {"member_id": member_id, "unit": unit, "role": role, "started_on": day}
            response = self.call("POST", "membership", "/roles", body)
            assert response.status_code == 201, response.text
            self.roles[name, role] = response.json()["id"]
        self.members[name] = member_id
        self.provider.add(name, amr=["pwd", "mfa"], **{MEMBER_CLAIM: member_id})
        self.running["access"].wait_for_events("access")


def begin(device: Device) -> str:
    """Start signing in, and return the URL of the provider's login page."""
    response = device.post("/access/sign-in/begin")
    assert response.status_code == 200, response.text
    return str(response.json()["url"])


def authorize(device: Device, url: str, name: str, **form: str) -> str:
    """Sign in at the provider, and return the callback URL that it redirects to."""
    response = device.http.post(url, data={"sub": name, **form}, allow_redirects=False, timeout=60)
    assert response.status_code == 302, response.text
    return response.headers["Location"]


def come_back(device: Device, address: str) -> str:
    """Request the callback URL, and return the location that Samtal redirects to."""
    response = device.http.get(address, allow_redirects=False, timeout=60)
    assert response.status_code == 303, response.text
    return response.headers["Location"]


def sign_in(device: Device, name: str) -> str:
    """Run the whole sign-in flow, and return the final redirect location."""
    return come_back(device, authorize(device, begin(device), name))


def open_roles(device: Device) -> list[tuple[str, str]] | None:
    """Return the role and unit of each role that the session opens, or None without a session."""
    response = device.post("/access/me/token")
    if response.status_code == 401:
        return None
    return [
        (held_role["role"], held_role["unit"])
        for held_role in response.json()["roles"]
        if held_role["is_open"]
    ]


@contextmanager
def system_with_provider(home: Path, field: str = "id") -> Iterator[ProviderSystem]:
    """Start the membership and access services with a dedicated identity provider."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    provider = Provider()
    env = {
        "SAMTAL_PUBLIC_URL": f"http://127.0.0.1:{ports['access']}",
        "SAMTAL_OIDC_ISSUER": provider.url,
        "SAMTAL_OIDC_CLIENT_ID": "samtal",
        "SAMTAL_OIDC_CLIENT_SECRET": SECRET,
        "SAMTAL_OIDC_MEMBER_CLAIM": MEMBER_CLAIM,
        "SAMTAL_OIDC_MEMBER_FIELD": field,
    }
    with provider.running():
        running = fork_server.start(["membership", "access"], home, env, ports=ports)
        yield ProviderSystem(provider, running)
        running.close()
