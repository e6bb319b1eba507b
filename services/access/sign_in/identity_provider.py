"""The client for the party's OpenID Connect provider. Authlib validates the protocol.

A single sign-on calls the provider twice: `authorization_url` when the sign-in begins, and
`fetch_claims` when the browser returns with a code. Each call first reads the provider's metadata,
which has the URLs of its endpoints.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from io import BytesIO
from typing import Any
from urllib.parse import quote

from authlib.common.errors import AuthlibBaseError
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from authlib.oidc.core import CodeIDToken
from authlib.oidc.discovery import get_well_known_url
from joserfc import jwt
from joserfc.errors import JoseError
from joserfc.jwk import KeySet
from joserfc.jws import JWSRegistry
from requests import Response
from urllib3.exceptions import HTTPError

from infra.config import OpenIdClient
from infra.core.concurrency import time_limit
from infra.security.public_keys import ALGORITHMS
from infra.validation.origins import PROTECTED_URL
from services.access.sign_in.single_sign_on import SignIn, SignInFailed

CALLBACK = "/access/sign-in/callback"
TIMEOUT_SECONDS = 10.0
"""The total time allowed for all provider requests in one sign-in step."""

MAX_RESPONSE_BYTES = 500_000

CLOCK_LEEWAY_SECONDS = 300
"""The allowed clock skew between the provider and this service.

A large value is safe, because the nonce prevents replay attacks.
"""

WRONG_SECRET_ERRORS = ("invalid_client", "unauthorized_client")
"""How a provider refuses the client's id or secret. The first is the standard's error code."""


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
            response = self._exchange_code(oauth, metadata, code, sign_in)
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

    def _exchange_code(
        self, oauth: OAuth2Session, metadata: Mapping[str, Any], code: str, sign_in: SignIn
    ) -> Any:
        """Return the token response, with the client's secret sent as the provider reads it.

        Basic authentication comes first, because a client is registered for it by default. RFC 6749
        (2.3.1) wants the secret "a+b" sent as "a%2Bb", which Authlib leaves to its caller. Some
        providers don't decode it, so after a refusal the secret is sent as it is.
        """
        fetch_token = partial(
            oauth.fetch_token, metadata["token_endpoint"], code=code, code_verifier=sign_in.verifier
        )
        methods = metadata.get("token_endpoint_auth_methods_supported") or ()
        if "client_secret_post" in methods and "client_secret_basic" not in methods:
            return fetch_token(auth=oauth.client_auth("client_secret_post"))
        plain = (self._client.client_id.encode(), self._client.client_secret.encode())
        encoded = tuple(quote(part, safe="").encode() for part in plain)
        try:
            return fetch_token(auth=encoded)
        except OAuthError as error:
            if encoded == plain or error.error not in WRONG_SECRET_ERRORS:
                raise
        return fetch_token(auth=plain)

    @contextmanager
    def _connect(self) -> Iterator[tuple[OAuth2Session, Mapping[str, Any]]]:
        """Yield an HTTP session for the provider, and the provider's metadata.

        The session has a timeout and a limit on response size. Errors in the caller's `with` block
        are also converted to SignInFailed.
        """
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

    def _new_session(self) -> OAuth2Session:
        return OAuth2Session(
            self._client.client_id,
            self._client.client_secret,
            scope=["openid", *self._client.scopes],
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
