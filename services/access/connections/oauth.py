"""The client credentials grant of OAuth 2 (RFC 6749, section 4.4)."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from urllib.parse import unquote

import structlog
from sqlalchemy import update
from sqlalchemy.orm import Session
from werkzeug.datastructures import Authorization

from infra.localisation import clock
from infra.security.auth import Tokens
from infra.security.link_tokens import digest
from infra.security.scopes import STABLE_ONLY
from infra.security.system_names import NAME
from services.access.connections.models import Connection

log = structlog.get_logger(__name__)

CONNECTION_TOKEN_SECONDS = 60
"""The lifetime of another system's token. It is short, because a revocation can be delayed."""
EXPIRY_MARGIN_SECONDS = 5
"""How much less than the lifetime `expires_in` announces.

Stock clients use a token until `expires_in` has passed since they received it. The margin covers
the way of the token to the client, the way of the last request back, and the rounding of `exp`.
"""


@dataclass(frozen=True)
class TokenReply:
    body: Mapping[str, str | int]
    status: int = 200
    headers: dict[str, str] = field(default_factory=dict)


def grant_token(
    session: Session, tokens: Tokens, header: str, form: Mapping[str, str]
) -> TokenReply:
    """Return a token, or an error in the form that OAuth 2 clients expect."""
    if form.get("grant_type") != "client_credentials":
        error = "unsupported_grant_type" if "grant_type" in form else "invalid_request"
        return _refuse(error, "Send a URL-encoded form with grant_type=client_credentials.")
    name, secret = _read_credentials(header, form)
    connection = _use_connection(session, name, secret)
    if connection is None:
        text = "The client id or secret is wrong, or the connection is suspended or revoked."
        return _refuse("invalid_client", text, 401, name if NAME.fullmatch(name) else None)
    scopes = " ".join(form.get("scope", "").split()) or connection.scopes
    if not set(scopes.split()) <= set(connection.scopes.split()):
        text = f"Leave out scope, or choose from: {connection.scopes}"
        return _refuse("invalid_scope", text, client_id=connection.name)
    # Without the list, even an empty one, the token could read every event type.
    events = connection.events.split()
    token = tokens.sign(
        connection.name,
        f"{scopes} {STABLE_ONLY}",
        connection.unit,
        CONNECTION_TOKEN_SECONDS,
        events=events,
    )
    seconds = CONNECTION_TOKEN_SECONDS - EXPIRY_MARGIN_SECONDS
    return TokenReply(
        {"access_token": token, "token_type": "Bearer", "expires_in": seconds, "scope": scopes}
    )


def _read_credentials(header: str, form: Mapping[str, str]) -> tuple[str, str]:
    with suppress(ValueError):
        basic = Authorization.from_header(header)
        if basic is not None and basic.type == "basic":
            # RFC 6749 has clients percent-encode both, and some encode even `_` and `-`.
            return unquote(basic.username or ""), unquote(basic.password or "")
    return form.get("client_id", ""), form.get("client_secret", "")


def _use_connection(session: Session, name: str, secret: str) -> Connection | None:
    if not NAME.fullmatch(name):
        return None
    statement = update(Connection).filter_by(
        name=name, secret_digest=digest(secret), suspended_at=None
    )
    return session.scalar(statement.values(last_used_at=clock.now()).returning(Connection))


def _refuse(
    error: str, description: str, status: int = 400, client_id: str | None = None
) -> TokenReply:
    log.info("client_refused", code=error, client_id=client_id)
    headers = {"WWW-Authenticate": 'Basic realm="samtal"'} if status == 401 else {}
    return TokenReply({"error": error, "error_description": description}, status, headers)
