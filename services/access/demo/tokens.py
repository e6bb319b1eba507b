"""The token with which the demo's API reference and its page about events call the API."""

from dataclasses import dataclass
from datetime import datetime

from infra.contracts.public_events import CORE_EVENTS
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.auth import Tokens
from infra.security.scopes import CONNECTION_SCOPES
from services.access.demo.roles import DEMO_BRANCH, DEMO_DISTRICT

SUBJECT = "demo-visitor"
"""Every token has the same subject, because only the sender of a request can repeat it."""

SCOPES = " ".join(scope for scope in CONNECTION_SCOPES if not scope.startswith("broker:"))
"""Every stable operation can be tried, since any visitor can also sign in as the party's chair."""

LIFETIME_SECONDS = 3600
"""An hour gives the visitor time to experiment with a command that was copied from the page."""


@dataclass(frozen=True, kw_only=True)
class DemoTokenResponse:
    """A token, the server's time, and the codes of the demo's branch, district and party."""

    token: str
    now: datetime
    units: list[str]


def issue_token(tokens: Tokens) -> DemoTokenResponse:
    """Sign a token for the whole party, because the feeds refuse a token for a smaller unit."""
    token = tokens.sign(SUBJECT, SCOPES, ROOT, LIFETIME_SECONDS, events=CORE_EVENTS)
    return DemoTokenResponse(token=token, now=clock.now(), units=[DEMO_BRANCH, DEMO_DISTRICT, ROOT])
