"""Providers differ in the scopes that they need, and in how they read the client's secret."""

import json
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import parse_qs, unquote_plus, urlsplit

import jwt
import pytest
from joserfc.jwk import RSAKey
from werkzeug.wrappers import Request, Response

from infra import config
from infra.localisation import clock
from services.access.sign_in.identity_provider import IdentityProvider
from services.access.sign_in.single_sign_on import SignIn, SignInFailed, new_sign_in
from tests.samtal.doctor.web_server import serve

SITE = "https://samtal.example"
CLIENT_ID = "samtal"
SECRET = "a+b/c%41 å="
KEY = RSAKey.generate_key(2048, {"kid": "test"})
BOTH_METHODS = ["client_secret_basic", "client_secret_post"]

SecretReader = Callable[[Request], str]


def read_plain_header(request: Request) -> str:
    login = b64decode(request.headers.get("Authorization", "").removeprefix("Basic "))
    return login.decode(errors="replace").partition(":")[2]


def read_encoded_header(request: Request) -> str:
    return unquote_plus(read_plain_header(request))


def read_form(request: Request) -> str:
    return request.form.get("client_secret", "")


def a_sign_in() -> SignIn:
    sign_in, _ = new_sign_in(is_own_device=False)
    sign_in.nonce = "nonce"
    return sign_in


def token_response(issuer: str) -> dict[str, str]:
    now = int(clock.now().timestamp())
    claims = {"iss": issuer, "aud": CLIENT_ID, "sub": "anna", "nonce": "nonce"}
    claims_with_times = {**claims, "iat": now, "exp": now + 60}
    token = jwt.encode(claims_with_times, KEY.as_pem(private=True), "RS256", {"kid": "test"})
    return {"access_token": "unused", "token_type": "Bearer", "id_token": token}


@pytest.fixture(autouse=True)
def settings(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    monkeypatch.setenv("SAMTAL_PUBLIC_URL", SITE)
    monkeypatch.setenv("SAMTAL_OIDC_CLIENT_ID", CLIENT_ID)
    monkeypatch.setenv("SAMTAL_OIDC_CLIENT_SECRET", SECRET)
    monkeypatch.setenv("SAMTAL_OIDC_MEMBER_CLAIM", "sub")


@contextmanager
def connected(
    monkeypatch: pytest.MonkeyPatch, read_secret: SecretReader, methods: list[str]
) -> Iterator[IdentityProvider]:
    """Yield Samtal's client for a provider that reads the client's secret in only one way."""

    @Request.application
    def provider(request: Request) -> Response:
        issuer = request.host_url.rstrip("/")
        if request.path == "/jwks":
            return Response(json.dumps({"keys": [KEY.as_dict(private=False)]}))
        if request.path == "/token" and read_secret(request) == SECRET:
            return Response(json.dumps(token_response(issuer)))
        if request.path == "/token":
            return Response(json.dumps({"error": "invalid_client"}), 401)
        metadata = {
            "issuer": issuer,
            "authorization_endpoint": f"{issuer}/authorize",
            "token_endpoint": f"{issuer}/token",
            "jwks_uri": f"{issuer}/jwks",
            "token_endpoint_auth_methods_supported": methods,
        }
        return Response(json.dumps(metadata))

    with serve(provider) as address:
        monkeypatch.setenv("SAMTAL_OIDC_ISSUER", f"http://{address}")
        client = config.load().openid_client
        assert client is not None
        yield IdentityProvider(client, SITE)


@pytest.mark.parametrize(
    ("read_secret", "methods"),
    [
        (read_encoded_header, BOTH_METHODS),
        (read_plain_header, BOTH_METHODS),
        (read_form, ["client_secret_post"]),
    ],
)
def test_any_secret_reaches_the_provider(
    monkeypatch: pytest.MonkeyPatch, read_secret: SecretReader, methods: list[str]
) -> None:
    with connected(monkeypatch, read_secret, methods) as provider:
        assert provider.fetch_claims("code", a_sign_in())["sub"] == "anna"


def test_wrong_secret_is_named_as_the_reason(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SAMTAL_OIDC_CLIENT_SECRET", "not+this")
    with (
        connected(monkeypatch, read_encoded_header, BOTH_METHODS) as provider,
        pytest.raises(SignInFailed) as failure,
    ):
        provider.fetch_claims("code", a_sign_in())
    assert failure.value.reason == "invalid_client"


@pytest.mark.parametrize(
    ("setting", "asked"),
    [
        ("", "openid"),
        ("profile, openid https://id.example/number", "openid profile https://id.example/number"),
    ],
)
def test_sign_in_asks_for_the_configured_scopes(
    monkeypatch: pytest.MonkeyPatch, setting: str, asked: str
) -> None:
    monkeypatch.setenv("SAMTAL_OIDC_SCOPES", setting)
    with connected(monkeypatch, read_encoded_header, BOTH_METHODS) as provider:
        url = provider.authorization_url(a_sign_in())
    assert parse_qs(urlsplit(url).query)["scope"] == [asked]
