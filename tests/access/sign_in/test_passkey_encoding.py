"""Tests that a credential cannot make the CBOR decoder compile a regular expression."""

import re
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session
from webauthn.helpers import encode_cbor

from infra.core.errors import Invalid
from services.access.sign_in import cbor_checks, passkey_verification, passkeys
from tests.access.authenticator import Authenticator
from tests.support.databases import new_database

SITE = "https://party.example"
PLAIN = encode_cbor({"credProtect": 2})
TAGGED = encode_cbor({"credProtect": re.compile("a")})


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    database = new_database(f"sqlite:///{tmp_path}/access.db", "access")
    with database.transaction() as opened:
        yield opened
    database.close()


def register(session: Session, device: Authenticator) -> passkeys.Passkey:
    credential = device.create(
        passkey_verification.registration_options(session, SITE, uuid4(), "Kim")
    )
    verified = passkey_verification.verify_registration(session, SITE, credential)
    return passkeys.Passkey(public_key=verified.credential_public_key, sign_count=0)


def sign_in(session: Session, device: Authenticator, passkey: passkeys.Passkey) -> int:
    credential = device.get(passkey_verification.authentication_options(session, SITE))
    return passkey_verification.verify_authentication(session, SITE, credential, passkey)


def test_extensions_are_accepted_only_without_tags(session: Session) -> None:
    device = Authenticator(SITE)
    device.extensions = PLAIN
    passkey = register(session, device)
    assert sign_in(session, device, passkey) == 1
    device.extensions = TAGGED
    with pytest.raises(Invalid):
        register(session, device)
    with pytest.raises(Invalid):
        sign_in(session, device, passkey)


def test_cbor_must_be_in_its_shortest_form() -> None:
    header = bytes(cbor_checks.HEADER_BYTES)
    cbor_checks.check_authenticator_data(header + b"\x02")
    two_in_two_bytes = b"\x18\x02"
    with pytest.raises(ValueError, match="shortest form"):
        cbor_checks.check_authenticator_data(header + two_in_two_bytes)


def test_attestation_with_a_tag_is_refused(session: Session) -> None:
    device = Authenticator(SITE)
    device.statement = {"unused": "a"}
    register(session, device)
    device.statement = {"unused": re.compile("a")}
    with pytest.raises(Invalid):
        register(session, device)
