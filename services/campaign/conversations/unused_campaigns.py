"""Deletes a campaign that nothing refers to.

This is not in `campaigns/`, which may not import the conversations, areas and activities.
"""

from sqlalchemy import delete, exists, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from services.campaign.activities.models import Activity
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.campaigns import Campaign, CampaignGoal
from services.campaign.conversations.models import Participation


def delete_unused_campaign(session: Session, campaign: Campaign) -> None:
    """Delete a campaign with its goals. Raises Conflict if anything else refers to it."""
    models = (Participation, Area, AreaAssignment, Activity)
    used_condition = or_(*(exists().where(model.campaign_id == campaign.id) for model in models))
    if session.scalar(select(used_condition)):
        raise Conflict(
            "campaign_in_use",
            "The campaign has conversations, areas or activities. End it instead.",
        )
    session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id))
    session.delete(campaign)
