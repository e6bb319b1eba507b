from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, recheck_after_pending_events, unknown_member
from infra.database import Created
from infra.database.paging import Page
from infra.events.event import Event
from infra.programme.tree import Tree
from infra.service import Service, event_handler, http
from infra.validation.query_strings import Paging
from infra.validation.schema import EmptyRequest
from services.campaign.activities import guest_links, own_activities, own_signups
from services.campaign.activities.guest_links import (
    GuestSignup,
    GuestTokenRequest,
    GuestWithdrawalRequest,
)
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.own_activities import OwnActivity, OwnSignup
from services.campaign.activities.own_signups import OwnCancelRequest, OwnSignupRequest
from services.campaign.activities.permissions import OrganisedActivity, check_open_or_reachable
from services.campaign.activities.signups import public_signups, schemas, use_cases
from services.campaign.activities.signups.receipts import SignupReceipt, describe_receipt
from services.campaign.activities.signups.schemas import SignupResponse
from services.campaign.known_members import signed_in_member, units_of_members
from services.campaign.member_merges import lock_merges
from services.campaign.members.changes import follow_if_joined


class SignupEntrypoints(Service):
    @http(
        "POST",
        "/activities/<uuid:activity_id>/signups",
        "campaign:activities",
        response=SignupResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def sign_up(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[Activity, check_open_or_reachable],
        body: schemas.SignupRequest,
    ) -> Created[Signup]:
        """Sign up a member or a prospect. If the activity is full, they join the waiting list.

        If the activity is open to the public, callers from other units can also sign up their own
        members.
        """
        if body.member_id is None:  # Only the organisers sign up a prospect.
            self.caller.require_access(tree, activity.unit)
        elif not self._can_manage_member(session, tree, activity, body.member_id):
            raise unknown_member("member_id")
        return use_cases.sign_up(session, activity, body)

    @http(
        "GET",
        "/activities/<uuid:activity_id>/signups",
        "campaign:calendar",
        response=SignupResponse,
    )
    def list_signups(
        self, session: Session, activity: OrganisedActivity, query: schemas.SignupsQuery
    ) -> Page[Signup]:
        """List an activity's sign-ups in sign-up order."""
        return use_cases.list_signups(session, activity, query)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/signups/<uuid:signup_id>/cancel",
        "campaign:activities",
        response=SignupResponse,
        handler_authorises=("signup_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def cancel_signup(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[Activity, check_open_or_reachable],
        signup_id: UUID,
        body: EmptyRequest,
    ) -> Signup:
        """Cancel a sign-up. The seat goes to the first person on the waiting list."""
        signup = use_cases.get_signup(session, activity, signup_id)
        if signup.member_id is None:  # Only the organisers cancel for a prospect.
            self.caller.require_access(tree, activity.unit)
        elif not self._can_manage_member(session, tree, activity, signup.member_id):
            text = "The token does not reach the member's unit. Use one that does."
            raise recheck_after_pending_events(Forbidden(text))
        return use_cases.cancel_signup(session, activity, signup_id)

    @http("GET", "/me/activities", "me")
    def list_own_activities(self, session: Session, tree: Tree, query: Paging) -> Page[OwnActivity]:
        """List the activities that the caller can attend, soonest first, with their sign-ups."""
        member = signed_in_member(session, self.caller)
        return own_activities.list_activities(session, tree, member, query)

    @http("POST", "/me/signups", "me")
    def create_own_signup(
        self, session: Session, tree: Tree, body: OwnSignupRequest
    ) -> SignupReceipt:
        """Sign the caller up. If the activity is full, they join the waiting list."""
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        signup = own_signups.sign_up(session, tree, member, body)
        return describe_receipt(session, signup, body)

    @http(
        "POST",
        "/me/signups/<uuid:signup_id>/cancel",
        "me",
        response=OwnSignup,
        handler_authorises=("signup_id",),
    )
    def cancel_own_signup(
        self, session: Session, signup_id: UUID, body: OwnCancelRequest
    ) -> Signup:
        """Cancel the caller's sign-up. The seat goes to the first person on the waiting list."""
        member = signed_in_member(session, self.caller)
        return own_signups.cancel_signup(
            session, member, signup_id, series=body.series, only_ids=body.only_ids
        )

    @http("POST", "/guest-signups/lookup", None, writes=False)
    def get_guest_signup(self, session: Session, body: GuestTokenRequest) -> GuestSignup:
        """Show a guest's sign-up, identified by the token in the link that they were mailed."""
        return guest_links.get_guest_signup(session, self.data_cipher(), body.token)

    @http("POST", "/guest-signups/withdraw", None)
    def withdraw_guest_signup(self, session: Session, body: GuestWithdrawalRequest) -> GuestSignup:
        """Cancel a guest's sign-up. The seat goes to the first person on the waiting list."""
        return guest_links.withdraw_guest_signup(
            session, self.data_cipher(), body.token, series=body.series
        )

    @event_handler("membership", "prospect_signed_up")
    def sign_up_prospects(
        self, session: Session, events: list[Event[public_signups.SignedUpData]]
    ) -> None:
        # Lock activities in a fixed order, so that two batches cannot deadlock.
        for event in sorted(events, key=lambda event: event.data.activity_id):
            data = event.data
            public_signups.sign_up_prospect(
                session, data.activity_id, data.prospect_id, data.signup_id, series=data.series
            )
            follow_if_joined(session, data.prospect_id)

    @event_handler("membership", "prospect_signup_withdrawn")
    def withdraw_public_signups(
        self, session: Session, events: list[Event[public_signups.WithdrawnSignupData]]
    ) -> None:
        for event in sorted(events, key=lambda event: event.data.activity_id):
            public_signups.withdraw_public_signup(
                session, event.data.activity_id, event.data.signup_id
            )

    def _can_manage_member(
        self, session: Session, tree: Tree, activity: Activity, member_id: UUID
    ) -> bool:
        """Return whether the caller has access to the activity's unit or to the member's unit."""
        if self.caller.can_access(tree, activity.unit):
            return True
        unit = units_of_members(session, [member_id]).get(member_id)
        return unit is not None and self.caller.can_access(tree, unit)
