from dataclasses import dataclass, replace
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.idempotent_create import Outcome
from infra.database.paging import Page
from infra.http import Created, Raw, batch, exports, route
from infra.http.batch import Batch, BatchItems, LoadedItems
from infra.organisation.tree import Tree
from infra.service import Service
from infra.validation.schema import from_attributes
from services.campaign.conversations import queries, schemas, use_cases, void
from services.campaign.conversations.models import Conversation
from services.campaign.visits.void import void_conversation_at_door
from services.campaign.volunteers.limits import DailyLimits
from services.campaign.volunteers.permissions import (
    check_day,
    check_own,
    check_reference,
    is_volunteer,
)


@dataclass(frozen=True, kw_only=True)
class ConversationsBatch(Batch):
    """Up to 1,000 reports of conversations. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.ConversationRequest)]


class ConversationRoutes(Service):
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
            stored, new = void.correct_conversation(session, tree, conversation_id, body)
            return Created(_response(body, stored), new)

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
