"""Signs and verifies tokens, which carry the caller's identity, scopes and unit.

An installation uses one of two sets of keys, which `Secrets` holds:

- One shared secret, `token_key`, with which every process both signs and verifies (HS256).
  Embedded mode uses this by default.
- Key pairs (EdDSA). Every process verifies with the public keys in `token_jwks`. Only the access
  service and the operator have the `signing_key`, which can sign any token. Each other service has
  its own `service_key`, which can only prove that a call comes from that service.
"""

import time
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

import jwt

from infra.config.secrets import Secrets
from infra.core.errors import ConfigError, Forbidden, Unauthorized
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.caller import Caller, LinkSession, Person
from infra.security.public_keys import MAX_AGE_SECONDS, SERVICE_PREFIX, PublicKeys
from infra.security.scopes import CALLING_SCOPES, INCLUDED_SCOPES

AUDIENCE = "samtal"
SERVICE_TOKEN_SECONDS = 3600


class Tokens:
    """Verifies tokens for a service, and signs them if a signing key is configured."""

    def __init__(self, secrets: Secrets, service: str | None = None) -> None:
        self._secrets = secrets
        self._service = service
        self._public_keys = PublicKeys(secrets.token_jwks or "")
        self._verify_cached = lru_cache(maxsize=4096)(self._verify)

    def caller(self, header: str | None) -> Caller:
        """Return the caller for an Authorization header.

        Raises Unauthorized if the token is missing, invalid or expired. Raises Forbidden
        if the token is restricted to other services.
        """
        scheme, _, token = (header or "").partition(" ")
        if scheme.lower() != "bearer" or not token:
            raise Unauthorized("Send Authorization: Bearer <token>.")
        # The period is part of the cache key. A token is thus verified again in each period, and
        # stops working if its key has been withdrawn.
        cache_period = time.monotonic() // MAX_AGE_SECONDS
        caller = self._verify_cached(token.strip(), cache_period)
        if caller.expires <= time.time():
            raise Unauthorized("The token has expired. Use a new one.")
        if caller.issued > time.time() + clock.MAX_AHEAD.total_seconds():
            raise Unauthorized("The token was issued by a clock that ran ahead. Use a new one.")
        accepting_services = caller.sources
        if accepting_services is not None and self._service not in accepting_services:
            names = " and ".join(sorted(accepting_services))
            raise Forbidden(f"The token is valid for {names} only. Use another token.")
        return caller

    def sign(
        self,
        subject: str,
        scopes: str,
        unit: str,
        seconds: int,
        sources: Iterable[str] | None = None,
        session: LinkSession | None = None,
        resource: str | None = None,
        person: Person | None = None,
        events: Iterable[str] | None = None,
    ) -> str:
        """Create a signed token.

        `scopes` is a space-separated list. `seconds` is the token's lifetime. The rest is optional:

        - `sources` names the only services that accept the token.
        - `session` identifies the phone of a volunteer who has opened a door-knocking link.
        - `resource` is the id of the only record that the token is valid for.
        - `person` describes a member who has signed in.
        - `events` are the only event types that the token can read from the feeds.

        Raises ConfigError if this process has no signing key.
        """
        key = self._secrets.token_key
        algorithm = "HS256"
        if key is None:
            key = self._secrets.signing_key
            algorithm = "EdDSA"
        if key is None:
            raise ConfigError(
                "This process cannot sign tokens. Run the command where SAMTAL_SIGNING_KEY is set."
            )
        now = time.time()
        claims = {
            "aud": AUDIENCE,
            "sub": subject,
            "scope": scopes,
            "unit": unit,
            # `iat` is not rounded, because a subscriber's token may be replaced within a second.
            "iat": now,
            "exp": int(now) + seconds,
            **({} if sources is None else {"sources": " ".join(sorted(sources))}),
            **({} if session is None else {"session": session.as_claim()}),
            **({} if resource is None else {"resource": resource}),
            **({} if person is None else {"person": person.as_claim()}),
            **({} if events is None else {"events": " ".join(sorted(events))}),
        }
        return jwt.encode(claims, key, algorithm)

    def for_service(self, service: str) -> str:
        """Return the token with which `service` reads other services' events and calls them."""
        key = self._secrets.service_key
        claims = _service_claims(SERVICE_PREFIX + service, int(time.time()) + SERVICE_TOKEN_SECONDS)
        if key is None or self._secrets.can_sign:
            # A process that can sign any token, such as the access service, signs an ordinary one.
            return self.sign(claims["sub"], claims["scope"], ROOT, SERVICE_TOKEN_SECONDS)
        # The key id, such as `service:mail`, tells the receiver which public key to verify with.
        return jwt.encode(claims, key, "EdDSA", {"kid": claims["sub"]})

    def _verify(self, token: str, _cache_period: float) -> Caller:
        """Check a token's signature and claims, and return its caller. Raises Unauthorized."""
        try:
            claims = self._claims(token)
            unit = claims["unit"]
            scope = claims["scope"]
            sources = claims.get("sources")
            resource = claims.get("resource")
            issued = float(claims.get("iat", 0))
            session = LinkSession.from_claim(claims["session"]) if "session" in claims else None
            subject = str(claims["sub"])
            events = claims.get("events")
            person = Person.from_claim(subject, claims["person"]) if "person" in claims else None
        except (jwt.PyJWTError, OverflowError, OSError, ValueError, KeyError, TypeError) as error:
            raise Unauthorized("The token is not valid.") from error
        texts = (unit, scope, sources or "", resource or "", claims.get("events", ""))
        if not all(isinstance(text, str) for text in texts):
            raise Unauthorized("The token is not valid.")
        return Caller(
            subject=subject,
            scopes=_with_included_scopes(scope.split()),
            unit=unit,
            expires=float(claims["exp"]),
            sources=None if sources is None else frozenset(sources.split()),
            session=session,
            resource=resource,
            issued=issued,
            person=person,
            events=None if events is None else frozenset(events.split()),
        )

    def _claims(self, token: str) -> dict[str, Any]:
        options = {
            "require": ["aud", "exp", "sub", "scope", "unit"],
            # The signer's clock may be ahead of ours.
            "verify_iat": False,
        }
        if self._secrets.token_key is not None:
            key: Any = self._secrets.token_key
            algorithms = ["HS256"]
            signing_service = None
        else:
            header = jwt.get_unverified_header(token)
            key = self._public_keys.find(header.get("kid"), header["alg"])
            algorithms = [key.algorithm_name]
            is_service_key = (key.key_id or "").startswith(SERVICE_PREFIX)
            signing_service = key.key_id if is_service_key else None
        claims: dict[str, Any] = jwt.decode(
            token,
            key,
            algorithms=algorithms,
            audience=AUDIENCE,
            options=options,  # type: ignore[arg-type]
        )
        if signing_service is None:
            return claims
        # A service could write any scope into a token that it signs, so its claims are replaced.
        return _service_claims(signing_service, claims["exp"])


def _with_included_scopes(granted_scopes: list[str]) -> frozenset[str]:
    scopes = set(granted_scopes)
    for scope in granted_scopes:
        scopes.update(INCLUDED_SCOPES.get(scope, ()))
    return frozenset(scopes)


def _service_claims(subject: str, expires: int) -> dict[str, Any]:
    """Return the fixed claims of a service's own token. `subject` is like `service:mail`."""
    scopes = f"events:read {CALLING_SCOPES.get(subject.removeprefix(SERVICE_PREFIX), '')}"
    return {"aud": AUDIENCE, "sub": subject, "scope": scopes.strip(), "unit": ROOT, "exp": expires}
