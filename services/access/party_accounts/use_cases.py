import secrets
from collections.abc import Mapping
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.config import OpenIdClient
from infra.security.url_keys import digest, new_key
from services.access.party_accounts.identity_provider import SignInFailed
from services.access.party_accounts.models import MAX_DURATION, SignIn

VERIFIER_BYTES = 48


def new_sign_in(*, is_own_device: bool) -> tuple[SignIn, str]:
    """Return a new sign-in and the secret for its cookie."""
    secret = new_key()
    sign_in = SignIn(
        digest=digest(secret),
        state=new_key(),
        nonce=new_key(),
        verifier=secrets.token_urlsafe(VERIFIER_BYTES),
        is_own_device=is_own_device,
        expires_at=clock.now() + MAX_DURATION,
    )
    return sign_in, secret


def use_state(session: Session, secret: str, state: str | None) -> SignIn:
    """Consume the single-use OAuth state, and return this browser's sign-in.

    Raises SignInFailed if the sign-in has expired, or the state is wrong or already used.
    """
    query = select(SignIn).where(SignIn.digest == digest(secret), SignIn.expires_at > clock.now())
    sign_in = session.scalar(query.with_for_update())
    if sign_in is None or sign_in.state != state:
        raise SignInFailed("expired")
    session.delete(sign_in)
    return sign_in


def member_id_in(client: OpenIdClient, claims: Mapping[str, Any]) -> UUID:
    """Raises SignInFailed if the provider's claims have no member id."""
    try:
        return UUID(str(claims.get(client.member_claim)))
    except ValueError:
        raise SignInFailed("no_member", client.member_claim) from None
