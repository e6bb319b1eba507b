"""Single sign-on with OpenID Connect. `IdentityProvider` makes the calls to the provider.

1. `new_sign_in` creates a SignIn, and the browser is sent to the provider's sign-in page.
2. The browser returns with a code. `use_state` checks that this browser began the sign-in.
3. The provider exchanges the code for claims, in which `read_member_claim` finds the member.
"""

import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated, Any

from sqlalchemy import LargeBinary, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config import OpenIdClient
from infra.contracts.sign_in import MAX_CLAIM_LENGTH
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import Text
from services.access.sessions.browsers import Cookie
from services.access.sessions.limits import Limit

MAX_DURATION = timedelta(minutes=10)
"""The time that a user has to sign in on the provider's page."""


class SignIn(Base):
    """One browser's sign-in attempt. Only the hash of its cookie is stored.

    The row is deleted when the browser returns from the provider.
    """

    __tablename__ = "sign_in"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    state: Mapped[str] = mapped_column(String(64))
    nonce: Mapped[str] = mapped_column(String(64))
    verifier: Mapped[str] = mapped_column(String(128))
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)
    is_own_device: Mapped[bool]

    @property
    def began_at(self) -> datetime:
        return self.expires_at - MAX_DURATION


@dataclass(frozen=True, kw_only=True)
class SingleSignOnRequest:
    """Starts a single sign-on. On a shared device, the session expires after 30 idle minutes."""

    is_own_device: bool = False


@dataclass(frozen=True, kw_only=True)
class ProviderResponse:
    """The `url` of the provider's sign-in page, which the browser should open next."""

    url: Annotated[str, Text(max_length=8000)]


@dataclass(frozen=True, kw_only=True)
class ProviderStatus:
    """The provider's state. `issuer` is null if none is configured. `reason` explains a failure."""

    issuer: str | None
    reason: str | None


# The browser would not send a Strict cookie on the redirect from the provider.
COOKIE = Cookie("samtal_sign_in", samesite="Lax")
CLIENT_LIMIT = Limit("single sign-ons of a client", 300, timedelta(minutes=10))

VERIFIER_BYTES = 48


def new_sign_in(*, is_own_device: bool) -> tuple[SignIn, str]:
    """Return a new sign-in and the secret for its cookie."""
    secret = new_token()
    sign_in = SignIn(
        digest=digest(secret),
        state=new_token(),
        nonce=new_token(),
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


def read_member_claim(client: OpenIdClient, claims: Mapping[str, Any]) -> str:
    """Return the member's id or number from the provider's claims, or raise SignInFailed."""
    value = claims.get(client.member_claim)
    claim = str(value).strip() if type(value) in (str, int) else ""
    if not (0 < len(claim) <= MAX_CLAIM_LENGTH and claim.isprintable()):
        raise SignInFailed(problem="no_member", reason=client.member_claim)
    return claim


def check_second_factor(client: OpenIdClient, claims: Mapping[str, Any]) -> None:
    """Raise SignInFailed if second factors are configured, and the user passed none of them.

    Single sign-on grants all the member's roles, so it must be as hard to steal as a passkey.
    """
    # The standard claims `amr` and `acr` name the methods and the level of the authentication.
    used = [*(claims.get("amr") or ()), claims.get("acr")]
    if client.second_factors and not any(factor in used for factor in client.second_factors):
        raise SignInFailed(problem="second_factor", reason="second_factor")


class SignInFailed(Exception):
    """Raised when a sign-in fails.

    `problem` selects the error message on the start page. `reason` is logged for the operator.
    """

    def __init__(self, problem: str, reason: str | None = None) -> None:
        super().__init__(problem)
        self.problem = problem
        self.reason = reason
