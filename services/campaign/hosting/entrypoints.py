from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import NotFound, invalid
from infra.database import Created
from infra.domain.organisation.roles import boards_of_caller
from infra.programme.tree import Tree
from infra.service import Service, http, timer
from infra.validation.fields import Text
from infra.validation.query_strings import UnitQuery
from services.campaign.hosting import offers, queries
from services.campaign.hosting.offers import HostOffer, HostOfferResponse, describe_offer
from services.campaign.known_members import signed_in_member
from services.campaign.member_merges import lock_merges


@dataclass(frozen=True, kw_only=True)
class HostAnswerRequest:
    answer: offers.Answer
    digest: Annotated[str | None, Text(1, 64)] = None
    """The offer's `digest` as it was read, since a member can withdraw it and reuse its id."""


class HostingEntrypoints(Service):
    @http("GET", "/me/hosting", "me")
    def get_own_hosting(self, session: Session, tree: Tree) -> queries.OwnHosting:
        """Show the templates that the caller may host, and the caller's waiting offers."""
        return queries.get_own_hosting(session, tree, signed_in_member(session, self.caller))

    @http("POST", "/me/host-offers", "me")
    def offer_to_host(
        self, session: Session, tree: Tree, body: offers.HostOfferRequest
    ) -> Created[HostOfferResponse]:
        """Offer to host an activity. Nothing is public until an officer accepts."""
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        created = offers.make_offer(session, tree, member, body)
        return Created(describe_offer(session, created.value), is_new=created.is_new)

    @http("DELETE", "/me/host-offers/<uuid:offer_id>", "me", handler_authorises=("offer_id",))
    def withdraw_host_offer(self, session: Session, offer_id: UUID) -> HostOfferResponse:
        """Withdraw one of the caller's waiting offers."""
        member = signed_in_member(session, self.caller)
        own = offers.select_waiting().filter_by(id=offer_id, member_id=member.id)
        if not (offer := session.scalar(own.with_for_update())):
            raise NotFound("You have no such waiting offer. Choose one from your list.")
        session.delete(offer)
        return describe_offer(session, offer)

    @http("GET", "/hosting", "campaign:activities")
    def get_hosting(self, session: Session, tree: Tree, query: UnitQuery) -> queries.Hosting:
        """Show the offers to host that wait for a unit, and count its unreported activities."""
        return queries.get_hosting(session, tree, query.unit, boards_of_caller(self.caller))

    @http(
        "POST",
        "/host-offers/<uuid:offer_id>/answer",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def answer_host_offer(
        self, session: Session, tree: Tree, offer: HostOffer, body: HostAnswerRequest
    ) -> HostOfferResponse:
        """Accept an offer, which publishes the activity, or decline it. The member is mailed."""
        if body.digest not in (None, describe_offer(session, offer).digest):
            raise invalid("digest", "The offer has changed. Read it again.")
        offers.answer_offer(session, tree, offer, body.answer)
        return describe_offer(session, offer)

    @timer(interval=3600, eager=True)
    def expire_host_offers(self) -> bool:
        with self.database.transaction() as session:
            offers.expire_offers(session)
        return False
