"""Single sign-on with OpenID Connect. Authlib validates the protocol.

1. `new_sign_in` creates a SignIn, and the browser is sent to the provider's `authorization_url`.
2. The browser returns with a code. `use_state` checks that this browser began the sign-in.
3. `fetch_claims` exchanges the code for claims, in which `read_member_claim` finds the member.
"""

import secrets
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta
from io import BytesIO
from threading import Semaphore
from typing import Annotated, Any

from authlib.common.errors import AuthlibBaseError
from authlib.integrations.requests_client import OAuth2Session
from authlib.oidc.core import CodeIDToken
from authlib.oidc.discovery import get_well_known_url
from joserfc import jwt
from joserfc.errors import JoseError
from joserfc.jwk import KeySet
from joserfc.jws import JWSRegistry
from requests import Response
from sqlalchemy import LargeBinary, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column
from urllib3.exceptions import HTTPError

from infra.config import OpenIdClient
from infra.contracts.sign_in import MAX_CLAIM_LENGTH
from infra.core.concurrency import time_limit
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from infra.security.link_tokens import digest, new_token
from infra.security.public_keys import ALGORITHMS
from infra.validation.fields import Text
from infra.validation.origins import PROTECTED_URL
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
        raise SignInFailed("no_member", client.member_claim)
    return claim


def check_second_factor(client: OpenIdClient, claims: Mapping[str, Any]) -> None:
    """Raise SignInFailed if second factors are configured, and the user passed none of them.

    Single sign-on grants all the member's roles, so it must be as hard to steal as a passkey.
    """
    # The standard claims `amr` and `acr` name the methods and the level of the authentication.
    used = [*(claims.get("amr") or ()), claims.get("acr")]
    if client.second_factors and not any(factor in used for factor in client.second_factors):
        raise SignInFailed("second_factor", "second_factor")


CALLBACK = "/access/sign-in/callback"
TIMEOUT_SECONDS = 10.0
"""The total time allowed for all provider requests in one sign-in step."""

MAX_RESPONSE_BYTES = 500_000
MAX_CONCURRENT_CALLS = 20
"""Limits the calls to the provider, so that a slow provider cannot block the whole service."""

CLOCK_LEEWAY_SECONDS = 300
"""The allowed clock skew between the provider and this service.

A large value is safe, because the nonce prevents replay attacks.
"""

_call_slots = Semaphore(MAX_CONCURRENT_CALLS)


class SignInFailed(Exception):
    """Raised when a sign-in fails.

    `problem` selects the error message on the start page. `reason` is logged for the operator.
    """

    def __init__(self, problem: str, reason: str | None = None) -> None:
        super().__init__(problem)
        self.problem = problem
        self.reason = reason


class IdentityProvider:
    """A client for the OpenID Connect provider.

    Except for `probe`, its methods raise SignInFailed. The `problem` is "unavailable" if an HTTP
    request fails, and "refused" if validation fails.
    """

    def __init__(self, client: OpenIdClient, public_base_url: str) -> None:
        self._client = client
        self._redirect_uri = public_base_url + CALLBACK

    def probe(self) -> str | None:
        """Read the provider's metadata. Returns the reason if that fails, and otherwise None."""
        try:
            with self._connect():
                return None
        except SignInFailed as error:
            return error.reason

    def authorization_url(self, sign_in: SignIn) -> str:
        """Return the URL of the provider's sign-in page."""
        with self._connect() as (oauth, metadata):
            url, _ = oauth.create_authorization_url(
                metadata["authorization_endpoint"],
                state=sign_in.state,
                nonce=sign_in.nonce,
                code_verifier=sign_in.verifier,
                # Always ask for credentials, so that a lost phone or a shared computer does not
                # give access.
                prompt="login",
                max_age=0,
            )
        return str(url)

    def fetch_claims(self, code: str, sign_in: SignIn) -> Mapping[str, Any]:
        """Exchange the authorization code for an ID token, and return its validated claims."""
        with self._connect() as (oauth, metadata):
            keys = KeySet.import_key_set(_get(oauth, metadata["jwks_uri"]))  # type: ignore[arg-type]
            response = oauth.fetch_token(
                metadata["token_endpoint"], code=code, code_verifier=sign_in.verifier
            )
            registry = JWSRegistry(algorithms=list(ALGORITHMS), strict_check_header=False)
            token = jwt.decode(response["id_token"], keys, registry=registry)
            expected = {
                "iss": {"essential": True, "value": self._client.issuer},
                "aud": {"essential": True, "value": self._client.client_id},
                "sub": {"essential": True},
            }
            parameters = {"nonce": sign_in.nonce, "client_id": self._client.client_id}
            claims = CodeIDToken(token.claims, token.header, expected, parameters)
            claims.validate(leeway=CLOCK_LEEWAY_SECONDS)
            # The user can remove `prompt` from the URL, so check that the login is recent. Some
            # providers omit `auth_time`.
            earliest = sign_in.began_at.timestamp() - CLOCK_LEEWAY_SECONDS
            if claims.get("auth_time", earliest) < earliest:
                raise SignInFailed("refused", "auth_time")
        return dict(claims)

    @contextmanager
    def _connect(self) -> Iterator[tuple[OAuth2Session, Mapping[str, Any]]]:
        """Yield an HTTP session for the provider, and the provider's metadata.

        The session has a timeout and a limit on response size.
        """
        if not _call_slots.acquire(blocking=False):
            raise SignInFailed("unavailable", "too_many_callers")
        try:
            with (
                time_limit(TIMEOUT_SECONDS, TimeoutError("too slow")),
                self._new_session() as oauth,
            ):
                url = get_well_known_url(self._client.issuer, external=True)
                metadata = _get(oauth, url)
                self._check_metadata(metadata)
                yield oauth, metadata
        except (AuthlibBaseError, JoseError) as error:
            failed_claim_or_code = getattr(error, "claim", error.error)
            raise SignInFailed("refused", str(failed_claim_or_code)[:40]) from error
        except (OSError, HTTPError, LookupError, TypeError, ValueError) as error:
            raise SignInFailed("unavailable", type(error).__name__) from error
        finally:
            _call_slots.release()

    def _new_session(self) -> OAuth2Session:
        return OAuth2Session(
            self._client.client_id,
            self._client.client_secret,
            scope="openid",
            redirect_uri=self._redirect_uri,
            code_challenge_method="S256",
            max_redirects=0,
            hooks={"response": [_limit_size]},
        )

    def _check_metadata(self, metadata: Mapping[str, Any]) -> None:
        if metadata["issuer"] != self._client.issuer:
            raise SignInFailed("refused", "other_issuer")
        for name in ("authorization_endpoint", "token_endpoint", "jwks_uri"):
            if not PROTECTED_URL.fullmatch(metadata[name]):
                raise SignInFailed("refused", f"{name}_without_tls")


def _get(oauth: OAuth2Session, url: str) -> Mapping[str, Any]:
    response = oauth.request("GET", url, withhold_token=True)
    response.raise_for_status()
    body: Mapping[str, Any] = response.json()
    return body


def _limit_size(response: Response, **_: Any) -> None:
    """Read the response body with a size limit, because `requests` has none."""
    body = response.raw.read(MAX_RESPONSE_BYTES + 1, decode_content=True)
    if len(body) > MAX_RESPONSE_BYTES:
        raise ValueError("The response is too large.")
    response.raw = BytesIO(body)
