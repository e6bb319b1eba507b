"""Deletes a campaign that nothing refers to.

This is not in `campaigns/`, which may not import the conversations, areas and activities.
"""

from sqlalchemy import delete, exists, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from services.campaign.activities.mistakes import unlink_mistakes
from services.campaign.activities.models import Activity
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.campaigns import Campaign, CampaignGoal
from services.campaign.conversations.models import Participation


def delete_unused_campaign(session: Session, campaign: Campaign) -> None:
    """Delete a campaign with its goals. Raises Conflict if anything else refers to it.

    Voided reports and mistaken activities are no obstacle. The reports keep the campaign's id, so
    that a repeated request is still recognised.
    """
    unlink_mistakes(session, Activity.campaign_id, campaign.id)
    session.execute(delete(Participation).filter_by(campaign_id=campaign.id, conversations=0))
    models = (Participation, Area, AreaAssignment, Activity)
    used_condition = or_(*(exists().where(model.campaign_id == campaign.id) for model in models))
    if session.scalar(select(used_condition)):
        raise Conflict(
            "campaign_in_use",
            "The campaign has conversations, areas or activities. End it instead.",
        )
    session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id))
    session.delete(campaign)
