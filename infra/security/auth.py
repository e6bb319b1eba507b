"""Signs and verifies tokens, which carry the caller's identity, scopes and unit."""

import time
from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from functools import lru_cache
from typing import Any
from uuid import UUID

import jwt

from infra.errors import ConfigError, Forbidden, Unauthorized
from infra.organisation.tree import ROOT, Tree
from infra.security.public_keys import MAX_AGE_SECONDS, PublicKeys
from infra.security.secrets import Secrets

AUDIENCE = "samtal"
SERVICE_TOKEN_SECONDS = 3600
SCOPES = (
    "membership:read",
    "membership:write",
    "membership:personal",
    "membership:contacts",
    "membership:welcome",
    "membership:organise",
    "membership:appoint",
    "membership:prospect",
    "membership:join",
    "membership:erase",
    "membership:panel",
    "campaign:read",
    "campaign:write",
    "campaign:report",
    "campaign:answer",
    "training:read",
    "training:write",
    "training:offer",
    "metrics:read",
    "metrics:targets",
    "access:invite",
    "access:settings",
    "events:read",
    "ops",
)
INCLUDED_SCOPES = {
    "campaign:write": ("campaign:report",),
    "membership:personal": ("membership:contacts",),
    "membership:welcome": ("membership:prospect", "membership:join"),
    "membership:write": (
        "membership:welcome",
        "membership:organise",
        "membership:appoint",
        "membership:prospect",
        "membership:join",
    ),
    "training:write": ("training:offer",),
}
"""Maps each broad scope to the narrower scopes that it includes."""


@dataclass(frozen=True, slots=True)
class LinkSession:
    """The sign-in session of a device that opened an access link.

    `until` is the time when the link expires.
    """

    id: UUID
    opened_at: datetime
    until: datetime

    def as_claim(self) -> dict[str, str]:
        return {name: str(value) for name, value in asdict(self).items()}

    @classmethod
    def from_claim(cls, claim: Any) -> "LinkSession":
        opened_at, until = (datetime.fromisoformat(claim[name]) for name in ("opened_at", "until"))
        return cls(UUID(str(claim["id"])), opened_at.astimezone(UTC), until.astimezone(UTC))


# Tracers record the `repr` of a worker's context data, which must not say who the caller is.
@dataclass(frozen=True, slots=True, repr=False)
class Caller:
    """An authenticated caller, with access to one unit and that unit's descendants.

    If `sources` is set, the token is valid only for the listed services. If `resource` is set, the
    token is valid only for that record. `session` is set for tokens that the access service issued
    to a device.
    """

    subject: str
    scopes: frozenset[str]
    unit: str
    expires: float
    sources: frozenset[str] | None = None
    session: LinkSession | None = None
    resource: str | None = None
    issued: float = 0

    def __repr__(self) -> str:
        """Return only the logged name, because tracers print a worker's context data."""
        return self.logged_as

    @property
    def logged_as(self) -> str:
        """The caller's name in logs. For a token tied to one resource, that is the resource."""
        return self.resource or self.subject

    def require(self, scope: str) -> None:
        """Raise Forbidden unless the token has the scope. `ops` needs a party-wide token."""
        if scope not in self.scopes:
            raise Forbidden(f"The token lacks the scope {scope}. Use a token that has it.")
        if scope == "ops" and self.unit != ROOT:
            raise Forbidden("The scope ops needs a token whose unit is the whole organisation.")

    def check_resource(self, path_values: Iterable[object]) -> None:
        """Raise Forbidden if the token is limited to a resource that is not in the URL path."""
        if self.resource is not None and self.resource not in map(str, path_values):
            raise Forbidden("The token is for something else. Use another token.")

    def reaches(self, tree: Tree, unit: str) -> bool:
        """Whether the caller's token covers `unit`."""
        return self.unit == ROOT or tree.within(unit, self.unit)

    def must_reach(self, tree: Tree, unit: str) -> None:
        """Raise Forbidden unless the caller's token covers `unit`."""
        if not self.reaches(tree, unit):
            raise Forbidden(
                "The token does not reach the unit. Use one for it, or for a unit above."
            )


class Tokens:
    """Verifies tokens for a service, and signs them if a signing key is configured."""

    def __init__(self, secrets: Secrets, service: str | None = None) -> None:
        self._secrets = secrets
        self._service = service
        self._public_keys = PublicKeys(secrets.token_jwks or "")
        self._decode = lru_cache(maxsize=4096)(self._decode_once)

    def caller(self, header: str | None) -> Caller:
        """Return the caller for an Authorization header.

        Raises Unauthorized if the token is missing, invalid, expired or revoked. Raises Forbidden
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
        if caller.subject in self._secrets.revoked_subjects:
            raise Unauthorized("The token was revoked. Ask the operator for a new one.")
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
    ) -> str:
        """Create a signed token.

        `scopes` is a space-separated list. `seconds` is the token's lifetime. If `sources` is
        given, the token is valid only for those services.

        Raises ConfigError if this process has no signing key.
        """
        key, algorithm = self._secrets.token_key, "HS256"
        if key is None:
            key, algorithm = self._secrets.signing_key, "EdDSA"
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
        }
        return jwt.encode(claims, key, algorithm)

    def for_service(self, service: str) -> str:
        """Return a token that lets `service` read the other services' feeds."""
        if self._secrets.service_token is not None:
            return self._secrets.service_token
        return self.sign(f"service:{service}", "events:read", ROOT, SERVICE_TOKEN_SECONDS)

    def service_token_expires_at(self) -> datetime | None:
        """Return the expiry time of the configured service token, or None if there is none."""
        if self._secrets.service_token is None:
            return None
        # The other services check the signature.
        options = {"verify_signature": False}
        try:
            claims = jwt.decode(self._secrets.service_token, options=options)  # type: ignore[arg-type]
            return datetime.fromtimestamp(claims["exp"], UTC)
        except (jwt.PyJWTError, KeyError):
            return None

    def _decode_once(self, token: str, _period: float) -> Caller:
        try:
            claims = self._claims(token)
            unit, scope, sources = claims["unit"], claims["scope"], claims.get("sources")
            resource, issued = claims.get("resource"), float(claims.get("iat", 0))
            session = LinkSession.from_claim(claims["session"]) if "session" in claims else None
        except (jwt.PyJWTError, OverflowError, OSError, ValueError, KeyError, TypeError) as error:
            raise Unauthorized("The token is not valid.") from error
        if not all(isinstance(each, str) for each in (unit, scope, sources or "", resource or "")):
            raise Unauthorized("The token is not valid.")
        scopes = scope.split()
        return Caller(
            str(claims["sub"]),
            frozenset(scopes).union(*(INCLUDED_SCOPES.get(each, ()) for each in scopes)),
            unit,
            float(claims["exp"]),
            None if sources is None else frozenset(sources.split()),
            session,
            resource,
            issued,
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
        else:
            header = jwt.get_unverified_header(token)
            key = self._public_keys.find(header.get("kid"), header["alg"])
            algorithms = [key.algorithm_name]
        claims: dict[str, Any] = jwt.decode(
            token,
            key,
            algorithms=algorithms,
            audience=AUDIENCE,
            options=options,  # type: ignore[arg-type]
        )
        return claims
