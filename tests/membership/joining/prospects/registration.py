"""Registers prospects through the API."""

from typing import Any

from tests.membership.client import Client
from tests.membership.factories.members import Row

CONSENT = "2024-03-01T10:00:00Z"


def prospect_body(**changes: Any) -> Row:
    """Return a request body for registering a prospect."""
    body = {"unit": "1280", "consent_at": CONSENT, "source": "conversation"}
    return {**body, **changes}


def post_prospect(running: Client, **changes: Any) -> Row:
    """Register a new prospect."""
    status, prospect = running.post("/prospects", prospect_body(**changes))
    assert status == 201
    return prospect
