from uuid import UUID

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.campaigns import campaigns, topics
from services.campaign.campaigns.campaigns import Campaign, set_campaign_goal
from services.campaign.campaigns.guides import (
    Guide,
    GuideRequest,
    GuideResponse,
    list_guides,
    replace_guide,
)
from services.campaign.campaigns.topics import (
    Topic,
    TopicChange,
    TopicResponse,
    TopicsRequest,
    TopicsResponse,
)
from services.campaign.conversations.campaign_progress import delete_unused_campaign


class CampaignEntrypoints(Service):
    @route("POST", "/campaigns", "campaign:write", response=campaigns.CampaignResponse)
    def create_campaign(self, body: campaigns.CampaignRequest) -> Created[Campaign]:
        """Create a campaign for a unit and all units below it."""
        return self.create(campaigns.create_campaign, body)

    @route("GET", "/campaigns", "campaign:read", response=campaigns.CampaignResponse)
    def list_campaigns(self, query: campaigns.CampaignsQuery) -> Page[Campaign]:
        """List the campaigns of a unit and the units above and below it, latest start first."""
        return self.list_page(campaigns.list_campaigns, query)

    @route(
        "GET", "/campaigns/<uuid:campaign_id>", "campaign:read", response=campaigns.CampaignResponse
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
        response=campaigns.CampaignResponse,
    )
    def change_campaign(self, campaign_id: UUID, body: campaigns.CampaignChange) -> Campaign:
        """Change the name, the topics or the last day of a campaign."""
        with self.database.transaction() as session:
            campaign = get_row(session, Campaign, campaign_id, lock=True)
            tree = self.authorise_unit(session, campaign.unit)
            campaigns.change_campaign(session, tree, campaign, body)
        return campaign

    @route(
        "POST",
        "/campaigns/<uuid:campaign_id>/end",
        "campaign:write",
        response=campaigns.CampaignResponse,
    )
    def end_campaign(self, campaign_id: UUID, body: campaigns.CampaignEndRequest) -> Campaign:
        """End a campaign."""
        with self.database.transaction() as session:
            campaign = self.get_reachable(session, Campaign, campaign_id, lock=True)
            campaign.end(body.ended_on)
        return campaign

    @route(
        "DELETE",
        "/campaigns/<uuid:campaign_id>",
        "campaign:write",
        response=campaigns.CampaignResponse,
    )
    def delete_campaign(self, campaign_id: UUID) -> Campaign:
        """Delete a campaign that has no conversations, areas or activities."""
        with self.database.transaction() as session:
            campaign = self.get_reachable(session, Campaign, campaign_id, lock=True)
            delete_unused_campaign(session, campaign)
        return campaign

    @route("PUT", "/campaigns/<uuid:campaign_id>/goals/<unit>", "campaign:write")
    def set_campaign_goal(
        self, campaign_id: UUID, unit: str, body: campaigns.CampaignGoalRequest
    ) -> campaigns.CampaignGoalResponse:
        """Set or remove a unit's goal in a campaign."""
        with self.transaction_in(unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            return set_campaign_goal(session, tree, campaign, unit, body.target)

    @route("GET", "/topics", "campaign:read", response=TopicResponse)
    def list_topics(self, query: Paging) -> Page[Topic]:
        """List the topics that a conversation can have."""
        with self.database.read_only() as session:
            return topics.list_topics(session, query)

    @route("POST", "/topics", "campaign:write")
    def add_topics(self, body: TopicsRequest) -> TopicsResponse:
        """Add topics for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            added = topics.add_topics(session, body.words)
        return TopicsResponse(items=[from_attributes(TopicResponse, topic) for topic in added])

    @route("PATCH", "/topics/<word>", "campaign:write", response=TopicResponse)
    def change_topic(self, word: str, body: TopicChange) -> Topic:
        """Retire a topic for the whole party, or offer it again. Its counts stay."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return topics.retire_topic(session, word, retired=body.retired)

    @route("GET", "/guides", "campaign:guides", response=GuideResponse)
    def list_guides(self, query: Paging) -> Page[Guide]:
        """List the guides to roles and campaign methods."""
        with self.database.read_only() as session:
            return list_guides(session, query)

    @route("PUT", "/guides/<word>", "campaign:write", response=GuideResponse)
    def replace_guide(self, word: str, body: GuideRequest) -> Guide:
        """Replace a guide for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return replace_guide(session, word, body)
