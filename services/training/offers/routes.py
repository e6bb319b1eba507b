from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from infra.database.idempotent_create import Outcome
from infra.http import Created, batch, route
from infra.http.batch import Batch, BatchItems, LoadedItems
from infra.service import Service
from infra.validation.batch_results import BatchResponse
from services.training.obligations.models import Obligation
from services.training.offers import schemas, use_cases
from services.training.records.models import Offer


@dataclass(frozen=True, kw_only=True)
class OffersBatch(Batch):
    """Up to 1,000 offers. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.OfferRequest)]


class OfferRoutes(Service):
    @route("POST", "/offers", "training:offer", response=schemas.OfferResponse)
    def record_offer(self, body: schemas.OfferRequest) -> Created[Offer]:
        """Record a conversation in which a member was offered a course session.

        The first offer of each kind of training fulfils the matching obligation.
        """
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return Created(*use_cases.record_offer(session, reaches, body))

    @route("POST", "/offers/batch", "training:write")
    def record_offers(self, body: OffersBatch) -> BatchResponse:
        """Record up to 1,000 training offers, and return a result for each."""
        return batch.store_items(schemas.OfferRequest, body.items, self._store_offers)

    def _store_offers(self, part: LoadedItems[schemas.OfferRequest]) -> list[Outcome[Offer]]:
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return use_cases.record_offers(session, reaches, part.good)

    @route(
        "POST", "/offers/<uuid:offer_id>/withdraw", "training:offer", response=schemas.OfferResponse
    )
    def withdraw_offer(self, offer_id: UUID, body: schemas.WithdrawalRequest) -> Offer:
        """Withdraw a training offer.

        The training obligation reopens, unless another offer or a completed course fulfils it.
        """
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            offer, _ = use_cases.withdraw_offer(session, reaches, offer_id)
        return offer

    @route(
        "POST",
        "/members/<uuid:member_id>/offers/withdraw",
        "training:offer",
        response=schemas.KindWithdrawalResponse,
    )
    def withdraw_member_offers(
        self, member_id: UUID, body: schemas.KindWithdrawalRequest
    ) -> Obligation:
        """Withdraw every offer that fulfils a member's latest obligation of one kind."""
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return use_cases.withdraw_offers(session, reaches, member_id, body.kind)
