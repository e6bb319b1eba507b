"""Fetches the goals' exports for a spreadsheet, which can send a password but get no token.

The spreadsheet sends a connection's id and secret as Basic authentication. Only access can check a
secret, so access exchanges it for a token as its token route does, and asks metrics for the file.

A spreadsheet stores its password and gets passed around. So no other route can be reached in this
way, and the connection may do nothing but read the goals, which hold no personal data.
"""

from collections.abc import Mapping

import requests
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, Unauthorized, Unavailable
from infra.security import context
from infra.security.auth import Tokens
from services.access.connections import oauth

TIMEOUT_SECONDS = 50
"""Less than the gateway's limit, so that the caller gets our message."""


def token_for(session: Session, tokens: Tokens, authorization: str) -> str:
    """Return a token for the connection in a Basic header, if it may only read goals."""
    reply = oauth.grant_token(session, tokens, authorization, {"grant_type": "client_credentials"})
    if "access_token" not in reply.body:
        refusal = Unauthorized(
            "Send a connection's id and secret as Basic authentication. "
            "If you did, they are wrong, or the connection is suspended or revoked."
        )
        refusal.headers = reply.headers
        raise refusal
    if reply.body["scope"] != "metrics:read":
        raise Forbidden(
            "A spreadsheet stores its secret, so its connection must have only the scope "
            "metrics:read. Ask the party's chair or the operator for such a connection, and for "
            "a new secret for this one."
        )
    return str(reply.body["access_token"])


def fetch(url: str, query: Mapping[str, str], token: str) -> requests.Response:
    """Return the response of metrics, which is the whole file or the reason for a refusal."""
    headers = {
        "Authorization": f"Bearer {token}",
        "X-Request-Id": context.current().correlation_id,
    }
    try:
        with requests.Session() as http:
            http.trust_env = False  # A proxy from the environment would get the token.
            # The file is not streamed, because a spreadsheet might take half a file for all of it.
            return http.get(url, params=query, headers=headers, timeout=TIMEOUT_SECONDS)
    except OSError:
        raise Unavailable("metrics does not answer. Try again in a few seconds.") from None
