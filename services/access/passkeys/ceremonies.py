"""WebAuthn's two ceremonies, with discoverable credentials and user verification.

`site` is the origin at which people open the pages. Passkeys are bound to its host name.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import timedelta
from urllib.parse import urlsplit
from uuid import UUID

import webauthn
from sqlalchemy import delete
from sqlalchemy.orm import Session
from webauthn import helpers
from webauthn.helpers import structs
from webauthn.registration.verify_registration_response import VerifiedRegistration

from infra import clock
from infra.errors import invalid
from services.access.passkeys.models import Challenge, Passkey

LIFETIME = timedelta(minutes=15)
TIMEOUT_MS = 300_000
MAX_CREDENTIAL_ID_BYTES = 1023
VERIFIED = structs.UserVerificationRequirement.REQUIRED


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
            resident_key=structs.ResidentKeyRequirement.REQUIRED, user_verification=VERIFIED
        ),
        exclude_credentials=[
            structs.PublicKeyCredentialDescriptor(each.credential_id) for each in existing
        ],
    )
    return webauthn.options_to_json(options)


def verify_registration(session: Session, site: str, credential: str) -> VerifiedRegistration:
    """Raises Invalid unless the credential answers an open challenge."""
    with _refusing():
        parsed = helpers.parse_registration_credential_json(credential)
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
        user_verification=VERIFIED,
    )
    return webauthn.options_to_json(options)


def credential_id_of(credential: str) -> bytes:
    with _refusing():
        return helpers.parse_authentication_credential_json(credential).raw_id


def verify_authentication(session: Session, site: str, credential: str, passkey: Passkey) -> int:
    """Return the new signature count. Raises Invalid unless the key signed an open challenge."""
    with _refusing():
        parsed = helpers.parse_authentication_credential_json(credential)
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
    challenge = Challenge(value=helpers.generate_challenge(), expires_at=clock.now() + LIFETIME)
    session.add(challenge)
    return challenge.value


def _use_challenge(session: Session, value: bytes) -> None:
    used = delete(Challenge).where(Challenge.value == value, Challenge.expires_at > clock.now())
    if session.scalar(used.returning(Challenge.value)) is None:
        raise invalid("credential", "It took too long, or was sent before. Try again.")


@contextmanager
def _refusing() -> Iterator[None]:
    """The library and its parsers raise many types of error for a malformed credential."""
    try:
        yield
    except Exception:
        message = "The passkey's answer is not valid for this site. Try again, with screen lock on."
        raise invalid("credential", message) from None
