"""Signs and verifies tokens, which carry the caller's identity, scopes and unit."""

import time
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

import jwt

from infra.config.secrets import Secrets
from infra.core.errors import ConfigError, Forbidden, Unauthorized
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
        self._decode = lru_cache(maxsize=4096)(self._decode_once)

    def caller(self, header: str | None) -> Caller:
        """Return the caller for an Authorization header.

        Raises Unauthorized if the token is missing, invalid or expired. Raises Forbidden
        if the token is restricted to other services.
        """
        scheme, _, token = (header or "").partition(" ")
        if scheme.lower() != "bearer" or not token:
            raise Unauthorized("Send Authorization: Bearer <token>.")
        # The cache key changes every MAX_AGE_SECONDS, so tokens signed with a withdrawn key stop
        # working.
        caller = self._decode(token.strip(), time.monotonic() // MAX_AGE_SECONDS)
        if caller.expires <= time.time():
            raise Unauthorized("The token has expired. Use a new one.")
        if caller.sources is not None and self._service not in caller.sources:
            names = " and ".join(sorted(caller.sources))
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

        `scopes` is a space-separated list. `seconds` is the token's lifetime. If `sources` is
        given, the token is valid only for those services. If `events` is given, the token can read
        only those event types.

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
            return self.sign(claims["sub"], claims["scope"], ROOT, SERVICE_TOKEN_SECONDS)
        return jwt.encode(claims, key, "EdDSA", {"kid": claims["sub"]})

    def _decode_once(self, token: str, _period: float) -> Caller:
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
        scopes = scope.split()
        return Caller(
            subject,
            frozenset(scopes).union(
                *(INCLUDED_SCOPES.get(granted_scope, ()) for granted_scope in scopes)
            ),
            unit,
            float(claims["exp"]),
            None if sources is None else frozenset(sources.split()),
            session,
            resource,
            issued,
            person,
            None if events is None else frozenset(events.split()),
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
            key_id = ""
        else:
            header = jwt.get_unverified_header(token)
            key = self._public_keys.find(header.get("kid"), header["alg"])
            algorithms = [key.algorithm_name]
            key_id = key.key_id or ""
        claims: dict[str, Any] = jwt.decode(
            token,
            key,
            algorithms=algorithms,
            audience=AUDIENCE,
            options=options,  # type: ignore[arg-type]
        )
        # A service's key proves only which service signed, so the token's other claims are ignored.
        is_service = key_id.startswith(SERVICE_PREFIX)
        return _service_claims(key_id, claims["exp"]) if is_service else claims


def _service_claims(subject: str, expires: int) -> dict[str, Any]:
    scopes = f"events:read {CALLING_SCOPES.get(subject.removeprefix(SERVICE_PREFIX), '')}"
    return {"aud": AUDIENCE, "sub": subject, "scope": scopes.strip(), "unit": ROOT, "exp": expires}
