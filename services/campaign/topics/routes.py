from infra.database.paging import Page
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.topics import use_cases
from services.campaign.topics.models import Topic
from services.campaign.topics.schemas import (
    TopicChange,
    TopicResponse,
    TopicsRequest,
    TopicsResponse,
)


class TopicRoutes(Service):
    @route("GET", "/topics", "campaign:read", response=TopicResponse)
    def list_topics(self, query: Paging) -> Page[Topic]:
        """List the topics that a conversation can have."""
        with self.database.read_only() as session:
            return use_cases.list_topics(session, query)

    @route("POST", "/topics", "campaign:write")
    def add_topics(self, body: TopicsRequest) -> TopicsResponse:
        """Add topics for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            added = use_cases.add_topics(session, body.words)
        return TopicsResponse(items=[from_attributes(TopicResponse, topic) for topic in added])

    @route("PATCH", "/topics/<word>", "campaign:write", response=TopicResponse)
    def change_topic(self, word: str, body: TopicChange) -> Topic:
        """Retire a topic for the whole party, or offer it again. Its counts stay."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return use_cases.retire_topic(session, word, retired=body.retired)
