"""The routes that name the leaders of activities, and the people who attend them.

The campaign service knows these people only by id, so each route asks it and then adds the names.
`_own_id` returns the signed-in member's id, and refuses a system or a former member.
"""

from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.leaders import (
    GET_BYLINE,
    GET_LEADER_SHEET,
    LIST_LEADER_OFFERS,
    LIST_LEADERS,
    Byline,
    BylineRequest,
    LeadersRequest,
    OffersRequest,
    SheetRequest,
)
from infra.core.errors import NotFound
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.service import http, internal_rpc
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details.permissions import NAMES_SCOPE
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.register.leaders import leader_names


class LeaderEntrypoints(EntrypointsBase):
    @internal_rpc(GET_BYLINE, "membership:mail")
    def internal_get_byline(self, body: BylineRequest) -> Byline:
        """Get an activity leader's name and titles. The calling service checks their consent."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return leader_names.get_byline(session, vault, body.member_id)

    @http("POST", "/me/activity-leaders/search", "me", writes=False)
    def find_leaders(
        self, tree: Tree, vault: Vault, body: leader_names.LeadersSearch
    ) -> Page[leader_names.NamedLeader]:
        """List the names of the leaders of activities that the caller organises or may attend."""
        request = LeadersRequest(
            activity_ids=body.activity_ids,
            reader_id=self._own_id(),
            officer_unit=self.caller.unit if "campaign:calendar" in self.caller.scopes else None,
        )
        items = self.rpc.ask(LIST_LEADERS, request).items
        # Only the name of a leader who has not accepted yet is written to the access log.
        is_logged = not all(leader.has_accepted for leader in items)
        begin = self.database.transaction if is_logged else self.database.read_only
        with begin() as session:
            view = self._view(session, vault, leader_names.FINDING)
            can_access = partial(self.caller.can_access, tree)
            return Page(leader_names.name_leaders(view, vault, can_access, items), None)

    @http("GET", "/leader-offers", NAMES_SCOPE)
    def list_leader_offers(
        self, tree: Tree, vault: Vault, query: leader_names.OffersQuery
    ) -> Page[leader_names.NamedOffer]:
        """List the elected representatives of any unit who offer to lead activities."""
        tree.check_known(query.district, "district")
        offers = self.rpc.ask(LIST_LEADER_OFFERS, OffersRequest(topic=query.topic))
        with self.database.transaction() as session:
            view = self._view(session, vault, leader_names.FINDING)
            return leader_names.name_offers(view, tree, offers.items, query)

    @http(
        "GET",
        "/me/led-activities/<uuid:activity_id>/sheet",
        "me",
        handler_authorises=("activity_id",),
    )
    def get_leader_sheet(
        self, tree: Tree, vault: Vault, activity_id: UUID
    ) -> leader_names.NamedSheet:
        """List who signed up for an activity that the caller leads, within a week of its date.

        The access log records each name.
        """
        request = SheetRequest(activity_id=activity_id, leader_id=self._own_id())
        sheet = self.rpc.ask(GET_LEADER_SHEET, request)
        if sheet.unit is None:
            raise NotFound("You lead no such activity within a week. Choose one from your list.")
        with self.database.transaction() as session:
            view = self._view(session, vault, leader_names.LEADING)
            return leader_names.name_sheet(view, vault, set(tree.subtree(sheet.unit)), sheet)

    def _own_id(self) -> UUID:
        with self.database.read_only() as session:
            return get_own_member(session).id

    def _view(self, session: Session, vault: Vault, purpose: str) -> MemberView:
        """Return a view that shows names, and logs each reading with the route's fixed purpose."""
        return MemberView(session, self.caller.subject, purpose, vault, whole=False)
