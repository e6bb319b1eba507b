from uuid import UUID

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.service import Service
from services.campaign.campaigns import schemas, use_cases
from services.campaign.campaigns.goals import set_campaign_goal
from services.campaign.campaigns.models import Campaign
from services.campaign.conversation_counts.unused_campaigns import delete_unused_campaign


class CampaignRoutes(Service):
    @route("POST", "/campaigns", "campaign:write", response=schemas.CampaignResponse)
    def create_campaign(self, body: schemas.CampaignRequest) -> Created[Campaign]:
        """Create a campaign for a unit and all units below it."""
        return self.create(use_cases.create_campaign, body)

    @route("GET", "/campaigns", "campaign:read", response=schemas.CampaignResponse)
    def list_campaigns(self, query: schemas.CampaignsQuery) -> Page[Campaign]:
        """List the campaigns of a unit and the units above and below it, latest start first."""
        return self.list_page(use_cases.list_campaigns, query)

    @route(
        "GET", "/campaigns/<uuid:campaign_id>", "campaign:read", response=schemas.CampaignResponse
    )
    def get_campaign(self, campaign_id: UUID) -> Campaign:
        """Show a campaign."""
        with self.database.read_only() as session:
            campaign = get_row(session, Campaign, campaign_id)
            tree = self.units.tree(session)
            if not campaign.includes(tree, self.caller.unit):
                self.caller.must_reach(tree, campaign.unit)
        return campaign

    @route(
        "PATCH",
        "/campaigns/<uuid:campaign_id>",
        "campaign:write",
        response=schemas.CampaignResponse,
    )
    def change_campaign(self, campaign_id: UUID, body: schemas.CampaignChange) -> Campaign:
        """Change the name, the topics or the last day of a campaign."""
        with self.database.transaction() as session:
            campaign = get_row(session, Campaign, campaign_id, lock=True)
            tree = self.authorise_unit(session, campaign.unit)
            use_cases.change_campaign(session, tree, campaign, body)
        return campaign

    @route(
        "POST",
        "/campaigns/<uuid:campaign_id>/end",
        "campaign:write",
        response=schemas.CampaignResponse,
    )
    def end_campaign(self, campaign_id: UUID, body: schemas.CampaignEndRequest) -> Campaign:
        """End a campaign."""
        with self.database.transaction() as session:
            campaign = self.get_reachable(session, Campaign, campaign_id, lock=True)
            campaign.end(body.ended_on)
        return campaign

    @route(
        "DELETE",
        "/campaigns/<uuid:campaign_id>",
        "campaign:write",
        response=schemas.CampaignResponse,
    )
    def delete_campaign(self, campaign_id: UUID) -> Campaign:
        """Delete a campaign that has no conversations, areas or activities."""
        with self.database.transaction() as session:
            campaign = self.get_reachable(session, Campaign, campaign_id, lock=True)
            delete_unused_campaign(session, campaign)
        return campaign

    @route("PUT", "/campaigns/<uuid:campaign_id>/goals/<unit>", "campaign:write")
    def set_campaign_goal(
        self, campaign_id: UUID, unit: str, body: schemas.CampaignGoalRequest
    ) -> schemas.CampaignGoalResponse:
        """Set or remove a unit's goal in a campaign."""
        with self.transaction_in(unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            return set_campaign_goal(session, tree, campaign, unit, body.target)
