from typing import Any

from infra.database.paging import Page
from infra.http import route
from infra.service import Service
from services.campaign.topic_months.monthly_counts import list_topic_months
from services.campaign.topic_months.schemas import TopicMonthReply, TopicMonthsQuery


class TopicMonthRoutes(Service):
    @route("GET", "/conversations/topics", "campaign:read", response=TopicMonthReply)
    def list_topic_months(self, query: TopicMonthsQuery) -> Page[Any]:
        """List the number of conversations by topic and month.

        Reports that are logged or voided today change the counts tomorrow.
        """
        return self.list_page(list_topic_months, query)
