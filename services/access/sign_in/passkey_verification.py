"""Verifies passkeys, using WebAuthn with discoverable credentials and user verification.

Registering a passkey and signing in with one both take two requests. The first returns options with
a random challenge, which is stored. In the second, the browser sends a credential that contains the
challenge. The `webauthn` library verifies the credential against the challenge that it contains,
and `_use_challenge` then checks that Samtal issued this challenge, and that it is unused.

`site` is the origin at which people open the pages. Passkeys are bound to its host name.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from urllib.parse import urlsplit
from uuid import UUID

import webauthn
from sqlalchemy import LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column
from webauthn import helpers
from webauthn.helpers import structs
from webauthn.registration.verify_registration_response import VerifiedRegistration

from infra.core.errors import NotFound, invalid
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from services.access.sessions.use_cases import lock_member
from services.access.sign_in.cbor_checks import check_attestation, check_authenticator_data
from services.access.sign_in.passkeys import (
    Passkey,
)

CHALLENGE_LIFETIME = timedelta(minutes=15)
TIMEOUT_MS = 300_000
MAX_CREDENTIAL_ID_BYTES = 1023
USER_VERIFICATION = structs.UserVerificationRequirement.REQUIRED


class Challenge(Base):
    """Random bytes that an authenticator may sign once."""

    __tablename__ = "challenge"

    value: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


def registration_options(
    session: Session, site: str, member_id: UUID, name: str, existing: Sequence[Passkey] = ()
) -> str:
    options = webauthn.generate_registration_options(
        rp_id=_host(site),
        rp_name="Samtal",
        user_id=member_id.bytes,
        user_name=name,
        challenge=_new_challenge(session),
        timeout=TIMEOUT_MS,
        authenticator_selection=structs.AuthenticatorSelectionCriteria(
            resident_key=structs.ResidentKeyRequirement.REQUIRED,
            user_verification=USER_VERIFICATION,
        ),
        exclude_credentials=[
            structs.PublicKeyCredentialDescriptor(passkey.credential_id) for passkey in existing
        ],
    )
    return webauthn.options_to_json(options)


def registered_id(credential: str) -> bytes:
    """Return the id that a new passkey claims to have, without verifying it."""
    with _as_invalid_credential():
        return helpers.parse_registration_credential_json(credential).raw_id


def verify_registration(session: Session, site: str, credential: str) -> VerifiedRegistration:
    """Verify a new passkey. Raises Invalid unless the credential answers an unused challenge."""
    with _as_invalid_credential():
        parsed = helpers.parse_registration_credential_json(credential)
        check_attestation(parsed.response.attestation_object)
        challenge = helpers.parse_client_data_json(parsed.response.client_data_json).challenge
        verified = webauthn.verify_registration_response(
            credential=parsed,
            expected_challenge=challenge,
            expected_rp_id=_host(site),
            expected_origin=site,
            require_user_verification=True,
        )
        if len(verified.credential_id) > MAX_CREDENTIAL_ID_BYTES:
            raise ValueError("The credential's id is too long.")
    _use_challenge(session, challenge)
    return verified


def authentication_options(session: Session, site: str) -> str:
    options = webauthn.generate_authentication_options(
        rp_id=_host(site),
        challenge=_new_challenge(session),
        timeout=TIMEOUT_MS,
        user_verification=USER_VERIFICATION,
    )
    return webauthn.options_to_json(options)


def authenticate(session: Session, site: str, credential: str) -> Passkey:
    """Verify a sign-in `credential`, and return its passkey. Raises NotFound for an unknown one."""
    credential_condition = Passkey.credential_id == credential_id_of(credential)
    # Lock the owner first and then read the passkey, so that a revocation cannot come in between.
    if member_id := session.scalar(select(Passkey.member_id).where(credential_condition)):
        lock_member(session, member_id)
    passkey = session.scalar(select(Passkey).where(credential_condition).with_for_update())
    if passkey is None:
        raise NotFound("This passkey opens nothing here. Ask your chair for a new invitation.")
    passkey.sign_count = verify_authentication(session, site, credential, passkey)
    passkey.used_at = clock.now()
    return passkey


def credential_id_of(credential: str) -> bytes:
    with _as_invalid_credential():
        return helpers.parse_authentication_credential_json(credential).raw_id


def verify_authentication(session: Session, site: str, credential: str, passkey: Passkey) -> int:
    """Verify a sign-in and return the passkey's new signature count, or raise Invalid."""
    with _as_invalid_credential():
        parsed = helpers.parse_authentication_credential_json(credential)
        check_authenticator_data(parsed.response.authenticator_data)
        challenge = helpers.parse_client_data_json(parsed.response.client_data_json).challenge
        verified = webauthn.verify_authentication_response(
            credential=parsed,
            expected_challenge=challenge,
            expected_rp_id=_host(site),
            expected_origin=site,
            credential_public_key=passkey.public_key,
            credential_current_sign_count=passkey.sign_count,
            require_user_verification=True,
        )
    _use_challenge(session, challenge)
    return verified.new_sign_count


def _host(site: str) -> str:
    return urlsplit(site).hostname or ""


def _new_challenge(session: Session) -> bytes:
    challenge = Challenge(
        value=helpers.generate_challenge(), expires_at=clock.now() + CHALLENGE_LIFETIME
    )
    session.add(challenge)
    return challenge.value


def _use_challenge(session: Session, value: bytes) -> None:
    used = delete(Challenge).where(Challenge.value == value, Challenge.expires_at > clock.now())
    if session.scalar(used.returning(Challenge.value)) is None:
        raise invalid("credential", "It took too long, or was sent before. Try again.")


@contextmanager
def _as_invalid_credential() -> Iterator[None]:
    """Convert the many errors that the library raises for a malformed credential to Invalid."""
    try:
        yield
    except Exception:
        message = "The passkey's answer is not valid for this site. Try again, with screen lock on."
        raise invalid("credential", message) from None
