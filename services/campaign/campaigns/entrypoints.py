"""The routes for campaigns and their progress, topics and their counts, and the party's guides.

A route's `campaign` must normally belong to the caller's unit or to one below it. `check_related`
also allows a unit above, so that a branch can read the party's campaign and set its own goal in it.
"""

from typing import Annotated, Any

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http
from infra.transport.api.arguments import UNLOCKED, check_related
from infra.validation.query_strings import Paging, UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.campaigns import campaigns, guides, topics
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.campaigns.guides import GuideRequest, GuideResponse
from services.campaign.campaigns.schemas import (
    CampaignChange,
    CampaignEndRequest,
    CampaignGoalRequest,
    CampaignGoalResponse,
    CampaignResponse,
    CampaignsQuery,
    NewCampaignRequest,
    OwnCampaign,
)
from services.campaign.campaigns.topics import (
    Topic,
    TopicChanges,
    TopicResponse,
    TopicsRequest,
    TopicsResponse,
)
from services.campaign.conversations import topic_counts
from services.campaign.conversations.campaign_progress import (
    CampaignProgressResponse,
    campaign_progress,
)
from services.campaign.conversations.inactive_branches import (
    SilentQuery,
    SilentResponse,
    list_inactive_branches,
)
from services.campaign.conversations.topic_counts import TopicMonthResponse, TopicMonthsQuery
from services.campaign.conversations.unused_campaigns import delete_unused_campaign
from services.campaign.known_members import signed_in_member


class CampaignEntrypoints(Service):
    @http(
        "POST",
        "/campaigns",
        "campaign:write",
        response=CampaignResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def create_campaign(
        self, session: Session, tree: Tree, body: NewCampaignRequest
    ) -> Created[Campaign]:
        """Create a campaign for a unit and all units below it, with the unit's goal."""
        return campaigns.create_campaign(session, tree, body)

    @http("GET", "/campaigns", "campaign:read", response=CampaignResponse, in_stable_api=True)
    def list_campaigns(self, session: Session, tree: Tree, query: CampaignsQuery) -> Page[Campaign]:
        """List the campaigns of a unit and the units above and below it, latest start first."""
        return campaigns.list_campaigns(session, tree, query)

    @http(
        "GET",
        "/campaigns/<uuid:campaign_id>",
        "campaign:read",
        response=CampaignResponse,
        in_stable_api=True,
    )
    def get_campaign(self, campaign: Annotated[Campaign, check_related]) -> Campaign:
        """Show a campaign."""
        return campaign

    @http(
        "PATCH",
        "/campaigns/<uuid:campaign_id>",
        "campaign:write",
        response=CampaignResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_campaign(
        self, session: Session, tree: Tree, campaign: Campaign, body: CampaignChange
    ) -> Campaign:
        """Change the name, the topics, the texts, the goal or the last day of a campaign."""
        campaigns.change_campaign(session, tree, campaign, body)
        return campaign

    @http(
        "POST",
        "/campaigns/<uuid:campaign_id>/end",
        "campaign:write",
        response=CampaignResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def end_campaign(
        self, session: Session, campaign: Campaign, body: CampaignEndRequest
    ) -> Campaign:
        """End a campaign."""
        campaign.end(body.ended_on)
        return campaign

    @http(
        "DELETE",
        "/campaigns/<uuid:campaign_id>",
        "campaign:write",
        response=CampaignResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def delete_campaign(self, session: Session, campaign: Campaign) -> Campaign:
        """Delete a campaign that has no conversations, areas or activities."""
        delete_unused_campaign(session, campaign)
        return campaign

    @http(
        "PUT",
        "/campaigns/<uuid:campaign_id>/goals/<unit>",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_campaign_goal(
        self,
        session: Session,
        tree: Tree,
        campaign: Annotated[Campaign, check_related, UNLOCKED],
        unit: str,
        body: CampaignGoalRequest,
    ) -> CampaignGoalResponse:
        """Set or remove a unit's goal in a campaign."""
        # The caller's access to `unit` has been checked. The campaign's own row is not changed, so
        # it is loaded without a lock.
        return campaigns.set_campaign_goal(session, tree, campaign, unit, body.target)

    @http("GET", "/campaigns/<uuid:campaign_id>/progress", "campaign:read")
    def get_campaign_progress(
        self,
        session: Session,
        tree: Tree,
        campaign: Annotated[Campaign, check_related],
        query: UnitQuery,
    ) -> CampaignProgressResponse:
        """Show the campaign progress of a unit and its direct children."""
        return campaign_progress(session, tree, campaign, query.unit)

    @http("GET", "/campaigns/<uuid:campaign_id>/silent", "campaign:read")
    def list_silent_branches(
        self,
        session: Session,
        tree: Tree,
        campaign: Annotated[Campaign, check_related],
        query: SilentQuery,
    ) -> Page[SilentResponse]:
        """List a unit's branches that have no recent conversations in a campaign."""
        branches = list_inactive_branches(session, tree, campaign, query.unit, query.days)
        return Page(branches, None)

    @http("GET", "/me/campaigns", "me", response=OwnCampaign)
    def list_own_campaigns(self, session: Session, tree: Tree) -> Page[Campaign]:
        """List ongoing campaigns with texts or arguments that the caller can share online."""
        # The member's unit and those above it. An unconfirmed member gets none, and so no campaign.
        units = signed_in_member(session, self.caller).confirmed_path(tree)
        return Page(campaigns.list_online_campaigns(session, units), None)

    @http("GET", "/topics", "campaign:read", response=TopicResponse, in_stable_api=True)
    def list_topics(self, session: Session, query: Paging) -> Page[Topic]:
        """List the topics that a conversation can have."""
        return topics.list_topics(session, query)

    @http(
        "POST",
        "/topics",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_topics(self, session: Session, body: TopicsRequest) -> TopicsResponse:
        """Add topics for the whole party."""
        self.authorise_unit(session, ROOT)
        added = topics.add_topics(session, body.words)
        return TopicsResponse(items=[from_attributes(TopicResponse, topic) for topic in added])

    @http("PATCH", "/topics", "campaign:write")
    def change_topics(self, session: Session, body: TopicChanges) -> TopicsResponse:
        """Retire or reinstate conversation topics for the whole party, keeping their statistics."""
        self.authorise_unit(session, ROOT)
        changed = topics.set_retired(session, body)
        return TopicsResponse(items=[from_attributes(TopicResponse, topic) for topic in changed])

    @http("GET", "/me/conversation-topics", "me", response=TopicResponse)
    def list_own_conversation_topics(self, session: Session, query: Paging) -> Page[Topic]:
        """List the topics that the caller can choose from when reporting conversations."""
        signed_in_member(session, self.caller)  # Refuses a former member.
        return topics.list_topics(session, query)

    @http("GET", "/conversations/topics", "campaign:read", response=TopicMonthResponse)
    def list_topic_months(self, session: Session, tree: Tree, query: TopicMonthsQuery) -> Page[Any]:
        """List the number of conversations by topic and month.

        Reports that are logged or voided today do not affect the counts until tomorrow.
        """
        return topic_counts.list_topic_months(session, tree, query)

    @http("GET", "/guides", "me")
    def list_guides(self, session: Session, query: Paging) -> Page[GuideResponse]:
        """List the guides to roles and campaign methods. For officers and confirmed members."""
        is_officer = bool(self.caller.require_person().roles)
        if not is_officer:
            signed_in_member(session, self.caller).require_confirmed_unit()
        return guides.list_guides(session, query)

    @http("PATCH", "/guides/<word>", "campaign:write")
    def replace_guide(self, session: Session, word: str, body: GuideRequest) -> GuideResponse:
        """Replace a guide's title or text in some languages, for the whole party."""
        self.authorise_unit(session, ROOT)
        return guides.replace_guide(session, word, body)
