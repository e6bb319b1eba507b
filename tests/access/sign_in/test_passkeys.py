"""Signing in with a passkey, and managing one's own."""

import json

import pytest

from tests.access.authenticator import PRESENT, Authenticator
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to


@pytest.fixture
def chair(embedded: System) -> Member:
    return signed_in(embedded)


def test_passkey_assertion_cannot_be_replayed(system: System) -> None:
    chair = signed_in(system)
    options = ok(chair.post("/access/sign-in/passkey/options"))["options"]
    # Many authenticators count nothing, so only the challenge stops a replay.
    chair.authenticator.count = -1
    body = {"credential": chair.authenticator.get(options)}
    assert [chair.post("/access/sign-in/passkey", body).status_code for _ in range(2)] == [200, 422]


@pytest.mark.parametrize(
    ("name", "value"),
    [("flags", PRESENT), ("origin", "http://localhost:1"), ("count", 0)],
    ids=["unverified", "other origin", "cloned"],
)
def test_invalid_passkey_assertion_is_refused(chair: Member, name: str, value: object) -> None:
    ok(chair.use_passkey())
    setattr(chair.authenticator, name, value)
    assert list(chair.use_passkey().json()["errors"]) == ["credential"]


def test_other_key_with_same_id_is_refused(chair: Member, embedded: System) -> None:
    forger = signed_in(embedded)
    forger.authenticator.id = chair.authenticator.id
    assert forger.use_passkey().status_code == 422
    assert forger.add_passkey(forger.authenticator).status_code == 409


def test_malformed_credential_names_the_field(chair: Member) -> None:
    options = ok(chair.post("/access/sign-in/passkey/options"))["options"]
    valid = json.loads(chair.authenticator.get(options))
    broken = [
        {**valid, "response": {**valid["response"], name: "AA"}} for name in valid["response"]
    ]
    for credential in ("{", "[]", "[" * 5000, *map(json.dumps, broken)):
        response = chair.post("/access/sign-in/passkey", {"credential": credential})
        assert list(response.json()["errors"]) == ["credential"]


def test_second_passkey_works_until_it_is_removed(chair: Member, embedded: System) -> None:
    first = chair.authenticator
    second = Authenticator(chair.authenticator.origin)
    added = ok(chair.add_passkey(second))
    assert added["reach"] == "1280"
    eventually(lambda: len(texts_sent_to(embedded, chair.email)) == 2, "both passkeys are reported")
    chair.authenticator = second
    ok(chair.use_passkey())
    party_wide, _ = ok(chair.call("GET", "access", "/me/passkeys"))["items"]
    assert not chair.call("DELETE", "access", f"/me/passkeys/{party_wide['id']}").ok
    ok(chair.call("DELETE", "access", f"/me/passkeys/{added['id']}"))
    assert chair.post("/access/me/token").status_code == 401
    assert chair.use_passkey().status_code == 404
    chair.authenticator = first
    ok(chair.use_passkey())


def test_mailed_code_neither_adds_nor_removes_passkeys(chair: Member) -> None:
    options = ok(chair.call("POST", "access", "/me/passkeys/options", {}))["options"]
    ok(chair.use_code())
    (passkey,) = ok(chair.call("GET", "access", "/me/passkeys"))["items"]
    new = {"credential": Authenticator(chair.authenticator.origin).create(options)}
    calls = (("POST", "/options", {}), ("POST", "", new), ("DELETE", f"/{passkey['id']}", None))
    for method, path, body in calls:
        response = chair.call(method, "access", f"/me/passkeys{path}", body)
        assert response.status_code == 403
        assert response.json()["type"] == "confirmation_needed"
