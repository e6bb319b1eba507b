from sqlalchemy import delete, exists, or_, select
from sqlalchemy.orm import Session

from infra.errors import Conflict
from services.campaign.activities.models import Activity
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.goals import CampaignGoal
from services.campaign.campaigns.models import Campaign
from services.campaign.conversations.models import Participation


def delete_unused_campaign(session: Session, campaign: Campaign) -> None:
    """Delete a campaign with its goals. Raises Conflict if anything else refers to it."""
    models = (Participation, Area, AreaAssignment, Activity)
    is_used = or_(*(exists().where(model.campaign_id == campaign.id) for model in models))
    if session.scalar(select(is_used)):
        raise Conflict("The campaign has conversations, areas or activities. End it instead.")
    session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id))
    session.delete(campaign)
