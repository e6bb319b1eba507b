import sys
from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy.orm import Session

from infra.database.idempotent_create import CreateResult
from infra.database.paging import Page
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, event_handler, http, timer
from infra.transport.http import RawResponse, batch, exports
from infra.transport.http.batch import Batch, BatchItems, LoadedItems
from infra.validation.batch_results import BatchResponse
from infra.validation.fields import check_distinct
from services.training.obligations import (
    offer_withdrawals,
    offers,
    overdue,
    queries,
    schemas,
    summaries,
    use_cases,
)
from services.training.obligations.mailed_offers import MailedOfferData, store_mailed_offers
from services.training.obligations.models import Obligation
from services.training.obligations.records import Offer

OPENING_BATCH_SIZE = 500
"""How many training obligations one transaction creates, kept low to avoid long locks."""


OVERDUE_BATCH_SIZE = 1000
"""How many training obligations one transaction marks as overdue."""

SQLITE_OVERDUE_BATCH_SIZE = 500


@dataclass(frozen=True, kw_only=True)
class OffersBatch(Batch):
    """Up to 1,000 records that a member was offered a course. Each is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.OfferRequest)]


@dataclass(frozen=True, kw_only=True)
class OfferIds:
    offer_ids: Annotated[list[UUID], Length(1, batch.MAX_ITEMS), check_distinct]


class ObligationEntrypoints(Service):
    @http("GET", "/obligations", "training:read", in_stable_api=True)
    def list_obligations(
        self, session: Session, tree: Tree, query: schemas.ObligationsQuery
    ) -> Page[schemas.ObligationResponse]:
        """List the obligations to offer members training, in and below a unit, by deadline."""
        page = queries.list_obligations(session, tree, query)
        return Page(queries.describe_obligations(session, page.items), page.next)

    @http("GET", "/obligations.csv", "training:read", in_stable_api=True)
    def export_obligations(self, query: schemas.ObligationsExportQuery) -> RawResponse:
        """Export the obligations to offer members training, in and below a unit, as CSV.

        Cancelled obligations are left out, unless `status` asks for them.
        """
        read = self.export_reader(queries.export_rows, schemas.ObligationsQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @http("GET", "/obligations/summary", "training:read")
    def get_obligation_summary(
        self, session: Session, tree: Tree, query: schemas.SummaryQuery
    ) -> schemas.SummaryResponse:
        """Count the obligations to offer members training, in and below a unit, by status."""
        return summaries.summarise(session, tree, query)

    @http("GET", "/obligations/summaries", "training:read")
    def list_obligation_summaries(
        self, session: Session, tree: Tree, query: schemas.SummaryQuery
    ) -> Page[schemas.SummaryResponse]:
        """Count training obligations by status, for a unit and each of its direct children."""
        return Page(summaries.summarise_children(session, tree, query), None)

    @http(
        "POST",
        "/obligations/open",
        "training:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def open_introductions(
        self, tree: Tree, body: schemas.OpeningRequest
    ) -> schemas.OpeningResponse:
        """Require that members who joined before a given day are offered the introductory course.

        The deadline for the offer counts from today. Members are processed in batches that are
        committed separately, so repeating an interrupted request resumes the work.
        """
        opened = 0
        limit = body.most or sys.maxsize
        while True:
            size = min(OPENING_BATCH_SIZE, limit - opened)
            with self.database.transaction() as session:
                batch = use_cases.open_introductions(session, tree, body, size)
            opened += batch.changed
            if batch.selected < size or opened == limit:
                return schemas.OpeningResponse(opened=opened)

    @http(
        "POST",
        "/offers",
        "training:offer",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_offer(
        self, session: Session, tree: Tree, body: schemas.ConversationOffers
    ) -> schemas.ConversationOffers:
        """Record the course sessions that a member was offered in a conversation: all, or none.

        A member's first offer of a kind of training fulfils the party's obligation to offer it.
        """
        can_access = partial(self.caller.can_access, tree)
        offer_withdrawals.replace_offers(session, can_access, body)
        return body

    @http(
        "POST",
        "/offers/batch",
        "training:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_offers(self, body: OffersBatch) -> BatchResponse:
        """Record up to 1,000 training offers, and return a result for each."""
        return batch.store_items(
            schemas.OfferRequest, body.items, self._store_offers, self.event_wait
        )

    @http(
        "POST",
        "/offers/withdraw",
        "training:offer",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def withdraw_offers(self, session: Session, tree: Tree, body: OfferIds) -> OfferIds:
        """Withdraw several training offers. If one is refused, none is withdrawn."""
        can_access = partial(self.caller.can_access, tree)
        offer_withdrawals.withdraw_offers(session, can_access, body.offer_ids)
        return body

    @http(
        "POST",
        "/members/<uuid:member_id>/offers/withdraw",
        "training:offer",
        response=schemas.KindWithdrawalResponse,
        handler_authorises=("member_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def withdraw_member_offers(
        self, session: Session, tree: Tree, member_id: UUID, body: schemas.KindWithdrawalRequest
    ) -> Obligation:
        """Withdraw the course offers that met the latest duty to offer a member that training."""
        can_access = partial(self.caller.can_access, tree)
        return offer_withdrawals.withdraw_offers_of_kind(session, can_access, member_id, body.kind)

    @event_handler("mail", "course_offered")
    def record_mailed_offers(self, session: Session, events: list[Event[MailedOfferData]]) -> None:
        store_mailed_offers(session, events)

    @event_handler("mail", "course_offer_bounced")
    def withdraw_bounced_offers(
        self, session: Session, events: list[Event[MailedOfferData]]
    ) -> None:
        store_mailed_offers(session, events, bounced=True)

    @timer(interval=60, eager=True)
    def mark_overdue(self) -> bool:
        size = SQLITE_OVERDUE_BATCH_SIZE if self.database.is_sqlite else OVERDUE_BATCH_SIZE
        with self.database.transaction() as session:
            return overdue.mark_overdue(session, clock.today(), size) == size

    def _store_offers(self, part: LoadedItems[schemas.OfferRequest]) -> list[CreateResult[Offer]]:
        with self.database.transaction() as session:
            can_access = partial(self.caller.can_access, self.units.tree(session))
            return offers.record_offers(session, can_access, part.valid_items)
