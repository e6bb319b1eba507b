from dataclasses import dataclass, replace
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import Outcome
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, Raw, batch, exports, route
from infra.http.batch import Batch, BatchItems, LoadedItems
from infra.organisation.tree import Tree
from infra.service import Service
from infra.service.job import job
from infra.validation.query_strings import Paging, UnitPageQuery, UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.campaigns.topics import Topic, TopicResponse, list_topics
from services.campaign.conversations import (
    own_conversations,
    queries,
    schemas,
    use_cases,
    workplaces,
)
from services.campaign.conversations.campaign_progress import (
    CampaignProgressResponse,
    SilentQuery,
    SilentResponse,
    campaign_progress,
    list_inactive_branches,
)
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import (
    check_day,
    check_own,
    check_reference,
    is_volunteer,
)
from services.campaign.conversations.topic_counts import (
    TopicMonthResponse,
    TopicMonthsQuery,
    list_topic_months,
)
from services.campaign.conversations.workplaces import (
    ReachedQuery,
    ReachedResponse,
    Workplace,
    WorkplaceChange,
    WorkplaceRequest,
    WorkplaceResponse,
    workplaces_reached,
)
from services.campaign.conversations.yearly_counts import count_year, years_to_count
from services.campaign.door_knocking.limits import DailyLimits
from services.campaign.door_knocking.void import void_conversation_at_door
from services.campaign.known_members import signed_in_member


@dataclass(frozen=True, kw_only=True)
class ConversationsBatch(Batch):
    """Up to 1,000 reports of conversations. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.ConversationRequest)]


class ConversationEntrypoints(Service):
    @route("POST", "/conversations", "campaign:report")
    def log_conversation(
        self, body: schemas.ConversationRequest
    ) -> Created[schemas.LoggedResponse]:
        """Log a report of conversations.

        If the token lacks the `campaign:write` scope, `logged_by` is set to the token's subject.
        """
        self._check_reporter(body)
        with self.transaction_in(body.unit) as (session, tree):
            [outcome] = self._log(session, tree, [body])
            stored, new = outcome.result()
        return Created(_response(body, stored), new)

    @route("POST", "/conversations/batch", "campaign:report")
    def log_conversations(self, body: ConversationsBatch) -> schemas.ReportsResponse:
        """Log up to 1,000 reports and return a result for each."""
        return self._log_all(body.items)

    @route("GET", "/conversations", "campaign:read", response=schemas.ConversationResponse)
    def list_conversations(self, query: schemas.ConversationsQuery) -> Page[Conversation]:
        """List the reports of a unit and the units below it, newest day first."""
        return self.list_page(queries.list_conversations, query)

    @route("GET", "/conversations.csv", "campaign:read")
    def export_conversations(self, query: schemas.ExportQuery) -> Raw:
        """Export the reports of a unit and the units below it as CSV."""
        read = self.whole_list(queries.export_rows, schemas.ConversationsQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @route("GET", "/conversations.xlsx", "campaign:read")
    def export_conversation_workbook(self, query: schemas.ExportQuery) -> Raw:
        """Export the reports of a unit and the units below it as an Excel file."""
        read = self.whole_list(queries.export_rows, schemas.ConversationsQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @route(
        "POST",
        "/conversations/<uuid:conversation_id>/void",
        "campaign:report",
        response=schemas.ConversationResponse,
    )
    def void_conversation(self, conversation_id: UUID, body: schemas.VoidRequest) -> Conversation:
        """Void a report so that it no longer counts.

        If the report came from a visit, the visit is voided too.
        """
        with self.database.transaction() as session:
            conversation = self.get_reachable(session, Conversation, conversation_id)
            check_own(self.caller, conversation.logged_by)
            check_day(self.caller, "id", conversation.held_on)
            return void_conversation_at_door(session, conversation_id, body.reason)

    @route("POST", "/conversations/<uuid:conversation_id>/correct", "campaign:write")
    def correct_conversation(
        self, conversation_id: UUID, body: schemas.CorrectionRequest
    ) -> Created[schemas.LoggedResponse]:
        """Void a report as a mistake and log its replacement."""
        with self.database.transaction() as session:
            self.get_reachable(session, Conversation, conversation_id)
            tree = self.authorise_unit(session, body.unit)
            stored, new = use_cases.correct_conversation(session, tree, conversation_id, body)
            return Created(_response(body, stored), new)

    @route("GET", "/me/conversations", "me")
    def list_own_conversations(self, query: Paging) -> Page[own_conversations.OwnConversation]:
        """List the caller's reports that count, newest day first."""
        with self.database.read_only() as session:
            member = signed_in_member(session, self.caller)
            return own_conversations.list_conversations(session, member, query)

    @route("POST", "/me/conversations", "me")
    def log_own_conversation(
        self, body: own_conversations.OwnConversationRequest
    ) -> Created[own_conversations.OwnConversation]:
        """Report the caller's conversations in their own unit, at most 100 for each day."""
        with self.database.transaction() as session:
            member, tree = signed_in_member(session, self.caller), self.unit_tree(session)
            return Created(*own_conversations.log_conversation(session, tree, member, body))

    @route("POST", "/me/conversations/<uuid:conversation_id>/void", "me")
    def void_own_conversation(
        self, conversation_id: UUID, body: own_conversations.OwnVoidRequest
    ) -> own_conversations.OwnConversation:
        """Void one of the caller's reports as a mistake."""
        with self.database.transaction() as session:
            member = signed_in_member(session, self.caller)
            report = own_conversations.get_voidable_report(session, member, conversation_id)
            if report.voided_at is None:
                report = void_conversation_at_door(session, report.id, "mistake")
            return own_conversations.describe_report(report)

    @route("GET", "/me/conversation-topics", "me", response=TopicResponse)
    def list_own_conversation_topics(self, query: Paging) -> Page[Topic]:
        """List the topics that the caller's reports can have."""
        with self.database.read_only() as session:
            signed_in_member(session, self.caller)
            return list_topics(session, query)

    @route("GET", "/conversations/topics", "campaign:read", response=TopicMonthResponse)
    def list_topic_months(self, query: TopicMonthsQuery) -> Page[Any]:
        """List the number of conversations by topic and month.

        Reports that are logged or voided today do not affect the counts until tomorrow.
        """
        return self.list_page(partial(list_topic_months, is_demo=self.settings.plays_demo), query)

    @route("GET", "/campaigns/<uuid:campaign_id>/progress", "campaign:read")
    def get_campaign_progress(
        self, campaign_id: UUID, query: UnitQuery
    ) -> CampaignProgressResponse:
        """Show the campaign progress of a unit and its direct children."""
        with self.read_only_in(query.unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            return campaign_progress(session, tree, campaign, query.unit)

    @route("GET", "/campaigns/<uuid:campaign_id>/silent", "campaign:read")
    def list_silent_branches(self, campaign_id: UUID, query: SilentQuery) -> Page[SilentResponse]:
        """List a unit's branches that have no recent conversations in a campaign."""
        with self.read_only_in(query.unit) as (session, tree):
            campaign = get_row(session, Campaign, campaign_id)
            branches = list_inactive_branches(session, tree, campaign, query.unit, query.days)
        return Page(branches, None)

    @route("GET", "/workplaces/reached", "campaign:read")
    def count_reached_workplaces(self, query: ReachedQuery) -> ReachedResponse:
        """Count the workplaces where a unit and its sub-units had conversations in a year."""
        year = query.year or clock.today().year
        with self.read_only_in(query.unit) as (session, tree):
            return workplaces_reached(session, tree, query.unit, year)

    @route("POST", "/workplaces", "campaign:write", response=WorkplaceRequest)
    def add_workplace(self, body: WorkplaceRequest) -> Created[Workplace]:
        """Add a workplace to the party's list."""
        return self.create(workplaces.add_workplace, body)

    @route("GET", "/workplaces", "campaign:read", response=WorkplaceRequest)
    def list_workplaces(self, query: UnitPageQuery) -> Page[Workplace]:
        """List the workplaces of a unit and the units above and below it, by name."""
        return self.list_page(workplaces.list_workplaces, query)

    @route("GET", "/workplaces/<uuid:workplace_id>", "campaign:read")
    def get_workplace(self, workplace_id: UUID) -> WorkplaceResponse:
        """Show a workplace, with the activities there that the caller's token covers."""
        with self.database.read_only() as session:
            workplace = get_row(session, Workplace, workplace_id)
            tree = self.units.tree(session)
            if not tree.within(self.caller.unit, workplace.unit):
                self.caller.must_reach(tree, workplace.unit)
            return workplaces.describe_workplace(session, tree, workplace, self.caller.unit)

    @route("PATCH", "/workplaces/<uuid:workplace_id>", "campaign:write", response=WorkplaceRequest)
    def rename_workplace(self, workplace_id: UUID, body: WorkplaceChange) -> Workplace:
        """Rename a workplace, also in its reports and activities."""
        with self.database.transaction() as session:
            workplace = self.get_reachable(session, Workplace, workplace_id, lock=True)
            workplaces.rename_workplace(session, self.units.tree(session), workplace, body.name)
        return workplace

    @route("DELETE", "/workplaces/<uuid:workplace_id>", "campaign:write", response=WorkplaceRequest)
    def delete_workplace(self, workplace_id: UUID) -> Workplace:
        """Delete a workplace that has no reports of conversations."""
        with self.database.transaction() as session:
            workplace = self.get_reachable(session, Workplace, workplace_id, lock=True)
            workplaces.delete_workplace(session, workplace)
        return workplace

    @job(600)
    def count_years(self) -> bool:
        with self.database.read_only() as session:
            years = years_to_count(session, clock.today())
        for year in years:
            with self.database.transaction() as session:
                count_year(session, year)
        return False

    def _check_reporter(self, report: schemas.ConversationRequest) -> None:
        """Raise Invalid if a volunteer reports on behalf of another person."""
        check_reference(self.caller, "logged_by", report.logged_by)

    def _log(
        self, session: Session, tree: Tree, reports: list[schemas.ConversationRequest]
    ) -> list[Outcome[Conversation]]:
        if is_volunteer(self.caller):
            reports = [replace(report, logged_by=self.caller.subject) for report in reports]
        limits = DailyLimits(session, self.caller, Conversation, reports)
        return use_cases.log_conversations(session, tree, reports, None, limits.add_conversations)

    def _log_all(self, items: list[Any]) -> schemas.ReportsResponse:
        dropped: dict[UUID, list[str]] = {}

        def store(
            part: LoadedItems[schemas.ConversationRequest],
        ) -> list[Outcome[Conversation]]:
            with self.database.transaction() as session:
                tree = self.units.tree(session)
                part.check(lambda report: self.caller.must_reach(tree, report.unit))
                part.check(self._check_reporter)
                outcomes = self._log(session, tree, part.good)
                dropped.update(schemas.dropped_by_id(part.good, outcomes))
            return outcomes

        response = batch.store_items(schemas.ConversationRequest, items, store)
        return schemas.name_dropped(response, dropped)


def _response(request: schemas.ConversationRequest, stored: Conversation) -> schemas.LoggedResponse:
    return from_attributes(
        schemas.LoggedResponse, stored, dropped_topics=schemas.dropped_topics(request, stored)
    )
