"""Tests for token verification (shared key and JWKS) and for unit scoping."""

import json
import time
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any
from uuid import uuid4

import jwt
import pytest
import time_machine
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from jwt.algorithms import ECAlgorithm, OKPAlgorithm, RSAAlgorithm
from jwt.utils import base64url_encode

from infra.config.secrets import Secrets
from infra.core.errors import ConfigError, Forbidden, Unauthorized
from infra.programme.tree import Node, Tree
from infra.security import public_keys
from infra.security.auth import Tokens
from infra.security.caller import Caller, LinkSession
from tests.support.process import TOKEN_KEY

TREE = Tree(
    Node(code, code, "branch", parent, None, True, date(2000, 1, 1))
    for code, parent in (("SE", None), ("skane", "SE"), ("1280", "skane"), ("0114", "SE"))
)


def caller(unit: str) -> Caller:
    return Caller("x", frozenset({"campaign:read"}), unit, time.time() + 60)


def test_signed_token_carries_subject_scopes_and_unit() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    token = tokens.sign("kim", "campaign:read campaign:write", "skane", 60)
    holder = tokens.caller(f"Bearer {token}")
    assert holder.subject == "kim"
    assert holder.unit == "skane"
    included = ("read", "calendar", "write", "report", "activities")
    assert holder.scopes == {f"campaign:{permission}" for permission in included}


def test_system_token_names_no_person_or_resource() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    holder = tokens.caller(f"Bearer {tokens.sign('kim', 'events:read', 'SE', 60)}")
    assert holder.person is None
    assert holder.resource is None


def test_signed_token_says_when_it_was_issued() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    before = int(time.time())
    holder = tokens.caller(f"Bearer {tokens.sign('kim', 'events:read', 'SE', 60)}")
    assert before <= holder.issued <= time.time()


@pytest.mark.parametrize("scope", ["membership:welcome", "membership:write"])
def test_broad_membership_scope_includes_registering_people(scope: str) -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    holder = tokens.caller(f"Bearer {tokens.sign('kim', scope, 'SE', 60)}")
    assert {"membership:prospect", "membership:join", "membership:register"} <= holder.scopes


def test_device_token_carries_its_session_and_no_resource() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    session = LinkSession(
        uuid4(),
        datetime(2026, 5, 1, 17, tzinfo=UTC),
        datetime(2026, 5, 1, 21, tzinfo=UTC),
        canvass_started_at=datetime(2026, 5, 1, 16, 0, 0, 123456, tzinfo=UTC),
    )
    token = tokens.sign("phone", "campaign:report", "1280", 60, session=session)
    holder = tokens.caller(f"Bearer {token}")
    assert holder.session == session
    assert holder.resource is None


def test_token_for_one_resource_is_rejected_for_others() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    thing = uuid4()
    signed = tokens.sign("kim", "campaign:answer", "SE", 60, resource=str(thing))
    holder = tokens.caller(f"Bearer {signed}")
    holder.check_resource(["1280", thing])
    for path_values in ([], ["1280", uuid4()]):
        with pytest.raises(Forbidden):
            holder.check_resource(path_values)


def test_expired_token_is_rejected() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    expired = tokens.sign("kim", "campaign:read", "SE", -1)
    with pytest.raises(Unauthorized):
        tokens.caller(f"Bearer {expired}")


def test_token_from_a_clock_that_ran_ahead_is_rejected() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    with time_machine.travel(time.time() + 1000 * 24 * 3600):
        token = tokens.sign("kim", "campaign:read", "SE", 60)
    with pytest.raises(Unauthorized, match="ran ahead"):
        tokens.caller(f"Bearer {token}")


def test_cached_token_expires(monkeypatch: pytest.MonkeyPatch) -> None:
    # Freeze the monotonic clock, which is part of the cache key, so that the second call is a cache
    # hit.
    monkeypatch.setattr(time, "monotonic", lambda: 1000.0)
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    header = f"Bearer {tokens.sign('kim', 'campaign:read', 'SE', 60)}"
    expires = tokens.caller(header).expires
    monkeypatch.setattr(time, "time", lambda: expires)
    with pytest.raises(Unauthorized, match="has expired"):
        tokens.caller(header)


def test_token_issued_in_the_future_is_accepted() -> None:
    claims = {"aud": "samtal", "sub": "x", "scope": "ops", "unit": "SE"}
    ahead = int(time.time()) + 3600
    signed = jwt.encode({**claims, "iat": ahead, "exp": ahead + 60}, TOKEN_KEY, "HS256")
    assert Tokens(Secrets(token_key=TOKEN_KEY)).caller(f"Bearer {signed}").subject == "x"


def test_caller_can_access_only_its_own_subtree() -> None:
    assert caller("skane").can_access(TREE, "1280")
    assert caller("SE").can_access(TREE, "not known yet")
    for unit in ("0114", "SE", "nowhere"):
        with pytest.raises(Forbidden):
            caller("skane").require_access(TREE, unit)


def test_only_keys_in_the_jwks_are_accepted(tmp_path: Path) -> None:
    good, other = (ec.generate_private_key(ec.SECP256R1()) for _ in range(2))
    public = json.loads(ECAlgorithm.to_jwk(good.public_key()))
    jwks = tmp_path / "jwks.json"
    jwks.write_text(json.dumps({"keys": [{**public, "kid": "1", "alg": "ES256"}]}))
    tokens = Tokens(Secrets(token_jwks=str(jwks)))
    claims = {"aud": "samtal", "exp": 4_000_000_000, "sub": "x", "scope": "ops", "unit": "SE"}
    token = jwt.encode(claims, good, "ES256", headers={"kid": "1"})
    assert tokens.caller(f"Bearer {token}").scopes == {"ops"}
    forged = [
        jwt.encode(claims, other, "ES256", headers={"kid": "1"}),
        jwt.encode(claims, good, "ES256", headers={"kid": "2"}),
        jwt.encode(claims, "a symmetric key of at least 32 bytes", "HS256"),
    ]
    for token in forged:
        with pytest.raises(Unauthorized):
            tokens.caller(f"Bearer {token}")


def test_token_is_rejected_by_services_outside_its_audience() -> None:
    secrets = Secrets(token_key=TOKEN_KEY)
    token = Tokens(secrets).sign("atlas", "events:read", "SE", 60, ["campaign", "training"])
    for service in ("campaign", "training"):
        assert Tokens(secrets, service).caller(f"Bearer {token}").subject == "atlas"
    with pytest.raises(Forbidden, match="campaign and training only"):
        Tokens(secrets, "membership").caller(f"Bearer {token}")


def test_service_token_expires_after_one_hour() -> None:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    expires = tokens.caller(f"Bearer {tokens.for_service('metrics')}").expires
    assert 3500 < expires - time.time() <= 3600


CLAIMS = {"aud": "samtal", "exp": 4_000_000_000, "sub": "x", "scope": "ops", "unit": "SE"}


def publish(jwks: Path, **keys: ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey) -> None:
    """Write the public keys to a JWKS file. Each keyword argument's name is the key id."""
    entries = []
    for key_id, key in keys.items():
        kind: Any = RSAAlgorithm if isinstance(key, rsa.RSAPrivateKey) else ECAlgorithm
        entries.append({**json.loads(kind.to_jwk(key.public_key())), "kid": key_id})
    jwks.write_text(json.dumps({"keys": entries}))


def test_cached_public_key_is_trusted_until_issuer_removes_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    old, new = (ec.generate_private_key(ec.SECP256R1()) for _ in range(2))
    jwks = tmp_path / "jwks.json"
    now = [1000.0]
    monkeypatch.setattr("infra.security.public_keys.time.monotonic", lambda: now[0])
    publish(jwks, old=old)
    tokens = Tokens(Secrets(token_jwks=str(jwks)))
    by_old = "Bearer " + jwt.encode(CLAIMS, old, "ES256", headers={"kid": "old"})
    by_new = "Bearer " + jwt.encode(CLAIMS, new, "ES256", headers={"kid": "new"})
    tokens.caller(by_old)
    jwks.unlink()
    now[0] += 1000
    tokens.caller(by_old)
    publish(jwks, new=new)
    now[0] += public_keys.RETRY_SECONDS
    tokens.caller(by_new)
    now[0] += public_keys.MAX_AGE_SECONDS
    with pytest.raises(Unauthorized):
        tokens.caller(by_old)
    publish(jwks)
    now[0] += public_keys.MAX_AGE_SECONDS
    with pytest.raises(Unauthorized):
        tokens.caller(by_new)


def test_token_with_wrong_algorithm_for_its_key_is_rejected(tmp_path: Path) -> None:
    jwks = tmp_path / "jwks.json"
    publish(jwks, own=rsa.generate_private_key(65537, 2048))
    tokens = Tokens(Secrets(token_jwks=str(jwks)))
    forger = ec.generate_private_key(ec.SECP256R1())
    forged = [
        jwt.encode(CLAIMS, forger, "ES256", headers={"kid": "own"}),
        jwt.encode(CLAIMS, "a symmetric key of at least 32 bytes", "HS256", headers={"kid": "own"}),
    ]
    for token in forged:
        with pytest.raises(Unauthorized):
            tokens.caller(f"Bearer {token}")


def test_service_can_verify_tokens_but_not_sign_them(
    tmp_path: Path,
) -> None:
    key = ed25519.Ed25519PrivateKey.generate()
    pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
    old = {"kty": "oct", "k": base64url_encode(TOKEN_KEY.encode()).decode()}
    jwks = tmp_path / "jwks.json"
    jwks.write_text(
        json.dumps({"keys": [OKPAlgorithm.to_jwk(key.public_key(), as_dict=True), old]})
    )
    service = Tokens(Secrets(token_jwks=str(jwks)))
    token = Tokens(Secrets(token_jwks=str(jwks), signing_key=pem)).sign("kim", "ops", "SE", 60)
    assert service.caller(f"Bearer {token}").subject == "kim"
    with pytest.raises(ConfigError, match="SAMTAL_SIGNING_KEY"):
        service.sign("kim", "ops", "SE", 60)
    # A symmetric key in the file is ignored.
    token = Tokens(Secrets(token_key=TOKEN_KEY)).sign("atlas", "ops", "SE", 60)
    with pytest.raises(Unauthorized):
        service.caller(f"Bearer {token}")


def test_symmetric_key_in_remote_jwks_is_ignored(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    published = {"kty": "oct", "k": base64url_encode(TOKEN_KEY.encode()).decode()}
    keys = jwt.PyJWKSet([published])
    monkeypatch.setattr(jwt.PyJWKClient, "get_jwk_set", lambda _: keys)
    service = Tokens(Secrets(token_jwks="https://issuer.example/jwks"))
    token = Tokens(Secrets(token_key=TOKEN_KEY)).sign("kim", "ops", "SE", 60)
    with pytest.raises(Unauthorized):
        service.caller(f"Bearer {token}")


def new_private_key() -> str:
    key = ed25519.Ed25519PrivateKey.generate()
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


SERVICE_KEYS = {"mail": new_private_key(), "metrics": new_private_key()}


@pytest.fixture
def metrics(tmp_path: Path) -> Tokens:
    jwks = tmp_path / "jwks.json"
    jwks.write_text(public_keys.key_set(new_private_key(), SERVICE_KEYS))
    return Tokens(Secrets(token_jwks=str(jwks), service_key=SERVICE_KEYS["metrics"]))


def test_service_signs_its_own_tokens_years_later(metrics: Tokens) -> None:
    with time_machine.travel(time.time() + 5 * 365 * 86400):
        holder = metrics.caller(f"Bearer {metrics.for_service('metrics')}")
        assert 3500 < holder.expires - time.time() <= 3600
    assert holder.subject == "service:metrics"
    assert holder.unit == "SE"


def test_service_key_grants_only_that_services_rights(metrics: Tokens) -> None:
    person = {"session_id": str(uuid4()), "roles": ["chair"], "reach": "SE", "verified_at": None}
    claims = {**CLAIMS, "sub": str(uuid4()), "scope": "membership:personal", "person": person}
    token = jwt.encode(claims, SERVICE_KEYS["metrics"], "EdDSA", {"kid": "service:metrics"})
    holder = metrics.caller(f"Bearer {token}")
    assert holder.subject == "service:metrics"
    assert holder.person is None
    assert holder.scopes == {"events:read"}


@pytest.mark.parametrize("header", [{}, {"kid": "service:mail"}, {"kid": "service:unknown"}])
def test_service_key_cannot_sign_as_another_key(metrics: Tokens, header: dict[str, str]) -> None:
    token = jwt.encode(CLAIMS, SERVICE_KEYS["metrics"], "EdDSA", header)
    with pytest.raises(Unauthorized):
        metrics.caller(f"Bearer {token}")
