"""Finds the campaign for which a phone's reports count, which is that of its canvass.

The access service stores a canvass's `campaign_id`, and puts it in each phone's token. It knows no
campaigns, so the id is checked here. An id that does not fit is ignored, so that no report is lost.
"""

from dataclasses import dataclass, replace
from datetime import date

from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import phone_session
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.door_knocking.held_areas import HeldCampaign


@dataclass(frozen=True, kw_only=True)
class CanvassCampaignResponse:
    """The campaign of the caller's canvass, or null if it has none that is running."""

    campaign: HeldCampaign | None


def campaign_of_canvass(session: Session, tree: Tree, caller: Caller, day: date) -> Campaign | None:
    """Return the campaign of the caller's canvass, if it includes the unit and is open on `day`."""
    link = phone_session(caller)
    if link is None or link.campaign_id is None:
        return None
    campaign = session.get(Campaign, link.campaign_id)
    if campaign and campaign.includes(tree, caller.unit) and campaign.is_open(day):
        return campaign
    return None


def with_canvass_campaign(
    session: Session, tree: Tree, caller: Caller, report: ConversationRequest
) -> ConversationRequest:
    """Return the report with the campaign of the caller's canvass, unless it names one itself."""
    link = phone_session(caller)
    if link is None or link.campaign_id is None or report.campaign_id is not None:
        return report
    # A repeated report must equal the stored one, even if the campaign's days have changed since.
    if stored := session.get(Conversation, report.id):
        return replace(report, campaign_id=stored.campaign_id)
    campaign = campaign_of_canvass(session, tree, caller, report.held_on)
    return replace(report, campaign_id=campaign.id) if campaign else report
