from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.members.signed_in import signed_in_member
from services.campaign.own_conversations import schemas, use_cases
from services.campaign.topics.models import Topic
from services.campaign.topics.schemas import TopicResponse
from services.campaign.topics.use_cases import list_topics
from services.campaign.visits.void import void_conversation_at_door


class OwnConversationRoutes(Service):
    @route("GET", "/me/conversations", "me")
    def list_own_conversations(self, query: Paging) -> Page[schemas.OwnConversation]:
        """List the caller's reports that count, newest day first."""
        with self.database.read_only() as session:
            member = signed_in_member(session, self.caller)
            return use_cases.list_conversations(session, member, query)

    @route("POST", "/me/conversations", "me")
    def log_own_conversation(
        self, body: schemas.OwnConversationRequest
    ) -> Created[schemas.OwnConversation]:
        """Report the caller's conversations in their own unit, at most 100 for each day."""
        with self.database.transaction() as session:
            member, tree = signed_in_member(session, self.caller), self.unit_tree(session)
            return Created(*use_cases.log_conversation(session, tree, member, body))

    @route("POST", "/me/conversations/<uuid:conversation_id>/void", "me")
    def void_own_conversation(
        self, conversation_id: UUID, body: schemas.OwnVoidRequest
    ) -> schemas.OwnConversation:
        """Void one of the caller's reports as a mistake."""
        with self.database.transaction() as session:
            member = signed_in_member(session, self.caller)
            report = use_cases.get_voidable_report(session, member, conversation_id)
            if report.voided_at is None:
                report = void_conversation_at_door(session, report.id, "mistake")
            return use_cases.describe_report(report)

    @route("GET", "/me/conversation-topics", "me", response=TopicResponse)
    def list_own_conversation_topics(self, query: Paging) -> Page[Topic]:
        """List the topics that the caller's reports can have."""
        with self.database.read_only() as session:
            signed_in_member(session, self.caller)
            return list_topics(session, query)
