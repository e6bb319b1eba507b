"""Plans activities through the API."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from tests.campaign.client import Client
from tests.campaign.factories.activities import Row

YESTERDAY = clock.today() - timedelta(days=1)
TOMORROW = clock.today() + timedelta(days=1)


def body(**changes: Any) -> Row:
    """Build the request body for an activity that runs from yesterday to tomorrow."""
    payload = {
        "id": str(uuid4()),
        "unit": "1280",
        "kind": "campaign_week",
        "title": "Kampanjvecka",
        "mode": "physical",
        "starts_at": f"{YESTERDAY}T16:00:00Z",
        "ends_at": f"{TOMORROW}T18:00:00Z",
    }
    return {**payload, **changes}


def create_planned_activity(campaign: Client, **changes: Any) -> str:
    """Create an activity and return its URL path."""
    return "/activities/" + campaign.create("/activities", body(**changes))
