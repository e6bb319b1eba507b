"""Sample data and helpers for the campaign tests."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.database import Created
from infra.domain.organisation import units
from services.campaign.campaigns.campaigns import Campaign, create_campaign
from services.campaign.campaigns.schemas import NewCampaignRequest
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.conversations.workplaces.schemas import WorkplaceRequest
from services.campaign.conversations.workplaces.use_cases import add_workplace
from tests.campaign.factories.conversations import conversation_request

Row = dict[str, Any]

TODAY = date(2026, 11, 18)
"""A Wednesday in week 2026-W47."""

START = date(2026, 9, 1)


def make_campaign(session: Session, **changes: Any) -> UUID:
    """Create a campaign, party-wide by default, and return its id."""
    return submit_campaign(session, **changes).value.id


def submit_campaign(session: Session, **changes: Any) -> Created[Campaign]:
    """Create a campaign."""
    created = create_campaign(session, units.load_tree(session), campaign_request(**changes))
    return Created(session.get_one(Campaign, created.value.id), is_new=created.is_new)


def campaign_request(**changes: Any) -> NewCampaignRequest:
    """Build a request to create a campaign."""
    request = NewCampaignRequest(
        id=uuid4(),
        unit="SE",
        name="Höstens samtal",
        method="listen",
        starts_on=START,
        ends_on=None,
        topics=[],
        text=None,
    )
    return replace(request, **changes)


def make_workplace(session: Session, name: str, unit: str = "1280") -> None:
    """Add a workplace to the workplace list."""
    request = WorkplaceRequest(id=uuid4(), unit=unit, name=name)
    add_workplace(session, units.load_tree(session), request)


def todays_report(**changes: Any) -> ConversationRequest:
    """Build a report of one conversation held today."""
    defaults = {"held_on": TODAY, "count": 1, "topics": [], "logged_by": None}
    return conversation_request(**(defaults | changes))


def log_todays_report(session: Session, **changes: Any) -> UUID:
    """Log a conversation and return its id."""
    return log_conversation(session, units.load_tree(session), todays_report(**changes)).value.id
