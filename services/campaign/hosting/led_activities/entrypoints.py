"""The routes for a member who leads an activity, or offers to lead activities."""

from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.leaders import (
    GET_LEADER_SHEET,
    LIST_LEADER_OFFERS,
    LIST_LEADERS,
    Leaders,
    LeadersRequest,
    Offers,
    OffersRequest,
    Sheet,
    SheetRequest,
)
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, internal_rpc
from infra.validation.query_strings import Paging
from services.campaign.activities import leader_offers, leader_visibility
from services.campaign.hosting.led_activities import sheets, use_cases
from services.campaign.hosting.led_activities.sheets import SheetReport
from services.campaign.hosting.led_activities.use_cases import LeaderAnswerRequest, LedActivity
from services.campaign.known_members import signed_in_member
from services.campaign.member_merges import lock_merges


class LeaderEntrypoints(Service):
    @http("GET", "/me/leader-offer", "me")
    def get_own_offer(self, session: Session) -> leader_offers.OwnOffer:
        """Show whether the caller has volunteered to lead activities, and whether they may."""
        return leader_offers.get_offer(session, signed_in_member(session, self.caller).id)

    @http("PUT", "/me/leader-offer", "me")
    def set_own_offer(
        self, session: Session, body: leader_offers.OwnOfferRequest
    ) -> leader_offers.OwnOffer:
        """Volunteer to lead activities, or withdraw. Only public office holders can volunteer."""
        member_id = self._member_id_under_merge_lock(session)
        leader_offers.set_offer(session, member_id, body)
        return leader_offers.get_offer(session, member_id)

    @http("GET", "/me/led-activities", "me")
    def list_led_activities(self, session: Session, tree: Tree, query: Paging) -> Page[LedActivity]:
        """List the activities that the caller was asked to lead, except those over a week old."""
        member = signed_in_member(session, self.caller)
        return use_cases.list_led(session, tree, member.id, query)

    @http(
        "POST",
        "/me/led-activities/<uuid:activity_id>/answer",
        "me",
        handler_authorises=("activity_id",),
    )
    def answer_leader_request(
        self, session: Session, tree: Tree, activity_id: UUID, body: LeaderAnswerRequest
    ) -> LedActivity:
        """Accept or decline to lead an activity, or change that answer.

        If a host declines, their upcoming activity is cancelled.
        """
        member_id = self._member_id_under_merge_lock(session)
        activity = use_cases.answer_request(session, member_id, activity_id, body)
        return use_cases.describe_led(session, tree, activity)

    @http(
        "POST",
        "/me/led-activities/<uuid:activity_id>/sheet",
        "me",
        handler_authorises=("activity_id",),
    )
    def report_sheet(
        self, session: Session, tree: Tree, activity_id: UUID, body: SheetReport
    ) -> LedActivity:
        """Record who came to an activity that the caller leads, which marks it as held."""
        member_id = self._member_id_under_merge_lock(session)
        activity = sheets.report_sheet(session, member_id, activity_id, body)
        return use_cases.describe_led(session, tree, activity)

    @http(
        "POST",
        "/me/led-activities/<uuid:activity_id>/cancel",
        "me",
        handler_authorises=("activity_id",),
    )
    def cancel_hosted(self, session: Session, tree: Tree, activity_id: UUID) -> LedActivity:
        """Cancel an activity that the caller hosts. Those who have signed up are mailed."""
        member_id = self._member_id_under_merge_lock(session)
        activity = use_cases.cancel_hosted(session, member_id, activity_id)
        return use_cases.describe_led(session, tree, activity)

    @internal_rpc(LIST_LEADERS, "person:export")
    def internal_list_leaders(self, body: LeadersRequest) -> Leaders:
        """List the activities' leaders, omitting those whom the person asking may not see."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            return Leaders(items=leader_visibility.list_leaders(session, tree, body))

    @internal_rpc(LIST_LEADER_OFFERS, "person:export")
    def internal_list_leader_offers(self, body: OffersRequest) -> Offers:
        """List the members who have volunteered to lead activities about a topic."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return Offers(items=leader_offers.list_offers(session, body.topic))

    @internal_rpc(GET_LEADER_SHEET, "person:export")
    def internal_get_leader_sheet(self, body: SheetRequest) -> Sheet:
        """Get the attendance sheet on which an activity's leader ticks off who came."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return sheets.get_sheet(session, body)

    def _member_id_under_merge_lock(self, session: Session) -> UUID:
        lock_merges(session)
        return signed_in_member(session, self.caller).id
