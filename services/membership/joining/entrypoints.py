"""The routes for the public interest form, on which people ask to be contacted.

A route whose scope is None is public. Its requests are limited per IP address, and its responses
never reveal whether a person is known. `interest_form.py` describes what happens to a form.
"""

from sqlalchemy.orm import Session

from infra.database.change_log import record_each_change
from infra.service import http
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.joining import (
    interest_form,
    interest_schemas,
    mailed_links,
    personal_links,
    proofs,
)
from services.membership.joining.prospects import submissions
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.public_routes import MAX_BODY, client_ip_address
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault


class InterestEntrypoints(EntrypointsBase):
    @http("POST", "/interest", None, max_body=MAX_BODY)
    def register_interest(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        body: interest_schemas.InterestRequest,
    ) -> proofs.FormResponse:
        """Ask to be contacted by an officer of the unit, and optionally sign up for an activity.

        An IP address may send 200 requests in 24 hours, but only three to a unit that has had 200
        (status 429). After five sign-ups in a day with one e-mail address, further requests are
        stored but sign nobody up, which only a mail to that address tells.
        """
        interest_form.register_interest(session, tree, body, vault, client_ip_address())
        is_confirmed = proofs.is_valid_proof(vault, body.proof, body.email)
        return proofs.FormResponse(is_confirmed=is_confirmed)

    @http("POST", "/interest/confirm", None, max_body=MAX_BODY)
    def confirm_subscription(
        self, session: Session, vault: Vault, body: mailed_links.SubscriptionRequest
    ) -> proofs.ConfirmationResponse:
        """Confirm a request for invitations and mailings, using the link that was mailed for it."""
        confirmed = mailed_links.confirm_subscription(session, vault, body)
        return proofs.ConfirmationResponse(confirmed=confirmed)

    @http("POST", "/interest/confirm-signup", None, max_body=MAX_BODY)
    def confirm_guest_signup(
        self, session: Session, vault: Vault, body: mailed_links.SignupConfirmationRequest
    ) -> interest_schemas.InterestResponse:
        """Confirm a guest's sign-up, using the link that was mailed for it.

        If the unit knows the guest as a member or a prospect, the sign-up becomes that person's.
        """
        mailed_links.confirm_signup(session, vault, body)
        return interest_schemas.InterestResponse()

    @http("POST", "/interest/invited", None, max_body=MAX_BODY)
    def sign_up_invited(
        self, session: Session, vault: Vault, body: mailed_links.InvitedSignupRequest
    ) -> interest_schemas.InterestResponse:
        """Sign a prospect up for an open activity, using the link in their invitation.

        A repeated request replaces the sign-up. Each link allows five requests a day (status 429).
        """
        mailed_links.sign_up_invited(session, vault, body)
        return interest_schemas.InterestResponse()

    @http("POST", "/interest/withdraw", None, max_body=MAX_BODY)
    def withdraw_interest(
        self, session: Session, vault: Vault, body: interest_schemas.WithdrawalRequest
    ) -> interest_schemas.InterestResponse:
        """Withdraw a request to be contacted. `token` is the token sent in that request."""
        submissions.withdraw_interest(session, vault, body.token)
        return interest_schemas.InterestResponse()

    @http(
        "POST",
        "/prospects/discard",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def discard_interest(
        self, session: Session, vault: Vault, body: interest_schemas.DiscardRequest
    ) -> interest_schemas.DiscardResponse:
        """Discard as spam everything that these prospects sent through the public form.

        A prospect is also erased and removed from the recruitment statistics, unless an officer has
        registered the same person. If one prospect is refused, none is discarded.
        """
        prospects = [
            self.get_reachable(session, Prospect, prospect_id, lock=True)
            for prospect_id in sorted(body.prospect_ids)
        ]
        for prospect in prospects:
            if submissions.discard_submissions(session, vault, prospect):
                record_each_change(session, {prospect.id: prospect.unit})
        erased = submissions.count_erased(session, body.prospect_ids)
        return interest_schemas.DiscardResponse(erased=erased, kept=len(prospects) - erased)

    @http("GET", "/me/link", "me")
    def get_my_link(self, session: Session, vault: Vault) -> personal_links.PersonalLink:
        """Get the token of the signed-in member's personal link, for recruiting friends."""
        return personal_links.get_link(vault, get_own_member(session).id)
