"""A connection for a fee system, and its requests for tokens."""

from dataclasses import replace
from typing import Any

from sqlalchemy.orm import Session

from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from infra.security.caller import Caller
from services.access.connections.oauth import grant_token
from services.access.connections.schemas import ConnectionRequest
from tests.support.process import TOKEN_KEY

TOKENS = Tokens(Secrets(token_key=TOKEN_KEY))
MANAGER = Caller("manager", frozenset({"access:settings"}), "SE", 0)
OPERATOR = replace(MANAGER, scopes=MANAGER.scopes | {"ops"})
SECRET = "a" * 32
OTHER_SECRET = "b" * 32
FEES = ConnectionRequest(
    name="fees", scopes=["membership:read", "membership:write"], unit="1280", secret=SECRET
)

FORM = {"grant_type": "client_credentials", "client_id": "fees", "client_secret": SECRET}


def ask(session: Session, header: str = "", **changes: str) -> dict[str, Any]:
    response = grant_token(session, TOKENS, header, FORM | changes)
    return {"status": response.status, **response.body}
