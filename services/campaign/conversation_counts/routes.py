from functools import partial
from typing import Any
from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import route
from infra.service import Service
from infra.validation.query_strings import UnitQuery
from services.campaign.campaigns.models import Campaign
from services.campaign.conversation_counts import schemas
from services.campaign.conversation_counts.campaign_progress import campaign_progress
from services.campaign.conversation_counts.inactive_branches import list_inactive_branches
from services.campaign.conversation_counts.topic_months import list_topic_months
from services.campaign.conversation_counts.workplaces_reached import workplaces_reached


class ConversationCountRoutes(Service):
    @route("GET", "/conversations/topics", "campaign:read", response=schemas.TopicMonthResponse)
    def list_topic_months(self, query: schemas.TopicMonthsQuery) -> Page[Any]:
        """List the number of conversations by topic and month.

        Reports that are logged or voided today do not affect the counts until tomorrow.
        """
        return self.list_page(partial(list_topic_months, is_demo=self.settings.plays_demo), query)

    @route("GET", "/campaigns/<uuid:campaign_id>/progress", "campaign:read")
    def get_campaign_progress(
        self, campaign_id: UUID, query: UnitQuery
    ) -> schemas.CampaignProgressResponse:
        """Show the campaign progress of a unit and its direct children."""
        with self.read_only_in(query.unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            return campaign_progress(session, tree, campaign, query.unit)

    @route("GET", "/campaigns/<uuid:campaign_id>/silent", "campaign:read")
    def list_silent_branches(
        self, campaign_id: UUID, query: schemas.SilentQuery
    ) -> Page[schemas.SilentResponse]:
        """List a unit's branches that have no recent conversations in a campaign."""
        with self.read_only_in(query.unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            branches = list_inactive_branches(session, tree, campaign, query.unit, query.days)
        return Page(branches, None)

    @route("GET", "/workplaces/reached", "campaign:read")
    def count_reached_workplaces(self, query: schemas.ReachedQuery) -> schemas.ReachedResponse:
        """Count the workplaces where a unit and its sub-units had conversations in a year."""
        year = query.year or clock.today().year
        with self.read_only_in(query.unit) as (session, tree):
            return workplaces_reached(session, tree, query.unit, year)
