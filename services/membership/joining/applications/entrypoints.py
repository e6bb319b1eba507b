"""The routes for joining the party through the public form, and for deciding on applications.

1. The applicant sends the form to `/joining`, and is mailed a code.
2. They send the code to `/joining/confirm`, and become a member.
3. If the party requires approval (`/joining/rule`), they instead wait on the list `/applications`,
   until a registrar approves or declines.

With a form on the party's own website, step 1 is instead that website's `POST /applications`.

A route whose scope is None is public. In its docstring, a "client" is an IP address.
"""

from collections.abc import Iterable
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.sign_in import IDENTIFY_JOINER, Joiner, JoinerRequest
from infra.database.queries import get_row
from infra.domain.mailed_codes import wrong_code
from infra.events import outbox
from infra.programme.tree import ROOT, Tree
from infra.service import http, internal_rpc, timer
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import EmptyRequest, from_attributes, not_none
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.events import MailRequested
from services.membership.joining import proofs
from services.membership.joining.applications import codes, decisions, settings
from services.membership.joining.applications.decisions import check_application
from services.membership.joining.applications.forms import delete_expired, submit_website_form
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.queries import list_waiting
from services.membership.joining.applications.schemas import (
    ApplicationReceipt,
    ApplicationRequest,
    ApplicationResponse,
    ApplicationsResponse,
    ApplicationStatus,
    ConfirmationRequest,
    ConfirmedApplication,
    JoiningPreview,
    JoiningRequest,
    JoiningResponse,
)
from services.membership.joining.public_routes import MAX_BODY, client_ip_address
from services.membership.member_details.attempts import delete_expired_attempts
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import PERSONAL_SCOPE, OptionalPurpose
from services.membership.member_details.vault import Vault
from services.membership.register import admissions
from services.membership.register.correspondence.recipients import address_id
from services.membership.register.merging.comparison_log import log_comparison
from services.membership.roles.oversight import nearest_chairs


def _matching_member_ids(applications: Iterable[ApplicationResponse]) -> set[UUID]:
    """Return the members whom the list of applications shows as matches for the applicants."""
    member_ids = set()
    for application in applications:
        applicant = application.applicant
        if applicant is None:
            continue
        if applicant.known:
            member_ids.add(applicant.known.member_id)
        member_ids.update(likely_member.member_id for likely_member in applicant.likely)
    return member_ids


class ApplicationEntrypoints(EntrypointsBase):
    @http("POST", "/joining", None, max_body=MAX_BODY)
    def submit_joining_form(
        self, session: Session, vault: Vault, body: JoiningRequest
    ) -> JoiningResponse:
        """Apply to join the party. The applicant is mailed a 12-digit code, valid for 30 minutes.

        An existing member gets the same response, but a mail without a code. One e-mail address
        gets at most six mails a day, of which one client can trigger three, and then one notice of
        the limit. A client may send 200 forms a day, of which 100 may be unconfirmed, or 3 if the
        unit already has 500 (status 429).

        A valid `proof` replaces the code. The mail then tells the result, and nobody is signed in.
        """
        # The "500" above counts the unit's unconfirmed forms (MAX_UNCONFIRMED_PER_UNIT).

        # With a proof, this request can create a member, whose unit must not close meanwhile.
        may_join_at_once = body.proof is not None
        tree = self.unit_tree(session, lock=may_join_at_once)
        return admissions.apply_to_join(session, tree, vault, body, client_ip_address())

    @http("POST", "/joining/preview", None, max_body=MAX_BODY)
    def preview_joining_form(self, vault: Vault, body: proofs.MailedLinkRequest) -> JoiningPreview:
        """Show what the link in a mail with a code for joining would confirm, without doing so."""
        # Raise the error after the commit, so that a wrong guess at the code is counted.
        with self.database.transaction() as session:
            preview = codes.preview_form(session, self.unit_tree(session), vault, body)
        if preview is None:
            raise wrong_code()
        return preview

    @http("POST", "/joining/confirm", None, max_body=MAX_BODY)
    def confirm_joining_form(self, vault: Vault, body: ConfirmationRequest) -> ConfirmedApplication:
        """Confirm a joining form. The applicant becomes a member, or awaits a registrar's approval.

        Without `form_id`, any code sent to the e-mail address in the last 30 minutes is accepted.
        """
        # Check the code in a separate transaction, so that guesses cannot lock the register.
        with self.database.transaction() as session:
            accepted = codes.try_joining_code(session, vault, body)
            application = get_row(session, Application, accepted.form_id) if accepted else None
        # Raise the error after the commit, so that a wrong guess at the code is counted.
        if accepted is None or application is None:
            raise wrong_code()
        if not accepted.is_repeat:
            with self.database.transaction() as session:
                tree = self.unit_tree(session, lock=True)
                application = admissions.confirm_form(
                    session, tree, vault, application.id, body.token
                )
        # The response's `confirmed` holds the person and their proof, or None for a repeat.
        return from_attributes(ConfirmedApplication, application, confirmed=accepted.person)

    @http("GET", "/joining/fee", None)
    def get_joining_fee(self, session: Session) -> settings.JoiningFee:
        """Tell what membership costs, and where a new member pays."""
        return from_attributes(settings.JoiningFee, settings.get_rule(session))

    @http("GET", "/joining/rule", "membership:appoint")
    def get_joining_rule(self, session: Session) -> settings.JoiningRule:
        """Show the fee, and whether new members need approval. Needs a party-wide token."""
        self.authorise_unit(session, ROOT)
        return settings.get_rule(session)

    @http("PATCH", "/joining/rule", "membership:appoint")
    def set_joining_rule(
        self, session: Session, body: settings.JoiningRulePatch
    ) -> settings.JoiningRule:
        """Set the fee, and whether new members need approval. Needs a party-wide token.

        Applications that are already waiting still need a decision. The party's chairs are mailed
        if the payment link changes, or the text about the fee, which may name an account.
        """
        tree = self.authorise_unit(session, ROOT)
        before = settings.get_rule(session)
        after = settings.change_rule(session, body)
        if (before.payment_url, before.fee_text) != (after.payment_url, after.fee_text):
            _, chair_ids = nearest_chairs(session, tree, ROOT)
            mail = MailRequested(kind="payment_changed", to_ids=chair_ids, unit=ROOT)
            outbox.append(session, mail)
        return after

    @http(
        "POST",
        "/applications",
        "membership:join",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def submit_application(
        self, session: Session, tree: LockedTree, vault: Vault, body: ApplicationRequest
    ) -> ApplicationReceipt:
        """Pass on a person's application to join, from the form on the party's own website.

        Samtal mails the person a link, which is valid for 30 minutes. When they have confirmed it,
        they become a member, or wait for a registrar, as with Samtal's own form. Somebody who is a
        member already gets a mail that says so. The response never tells these cases apart.

        A person below the minimum age is refused with `too_young`. One e-mail address gets at most
        three links a day from a connection.
        """
        submit_website_form(session, tree, vault, body, self.caller.subject)
        return ApplicationReceipt()

    @http("GET", "/applications", PERSONAL_SCOPE)
    def list_applications(
        self, session: Session, tree: Tree, query: UnitPageQuery, headers: OptionalPurpose
    ) -> ApplicationsResponse:
        """List the applications that await a decision in a unit and its sub-units, oldest first."""
        view = self.member_view(session, headers.purpose)
        response = list_waiting(session, tree, view.vault, query)
        view.log([application.id for application in response.items], "list")
        if purpose := headers.purpose:
            # Unlike `log_access`, this hides an entry from a member if it could reveal somebody.
            log_comparison(
                session,
                who=view.who,
                members=_matching_member_ids(response.items),
                unit=self.caller.unit,
                purpose=purpose,
                what="duplicate",
            )
        return response

    @http(
        "POST",
        "/applications/<uuid:application_id>/approve",
        "membership:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def approve_application(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        application: Annotated[Application, check_application],
        body: EmptyRequest,
    ) -> ApplicationStatus:
        """Make the applicant a member from today. A former member rejoins with their old record."""
        admissions.approve(session, tree, vault, application)
        return from_attributes(ApplicationStatus, application)

    @http(
        "POST",
        "/applications/<uuid:application_id>/decline",
        "membership:write",
        needs_recent_passkey=False,
    )
    def decline_application(
        self,
        session: Session,
        application: Annotated[Application, check_application],
        body: EmptyRequest,
    ) -> ApplicationStatus:
        """Decline an application, and tell the applicant by mail. The form is deleted in a week."""
        decisions.decline(session, application)
        return from_attributes(ApplicationStatus, application)

    @internal_rpc(IDENTIFY_JOINER, "membership:identify")
    def internal_identify_joiner(self, body: JoinerRequest) -> Joiner:
        """Return the member who has just joined with this joining form's token, for sign-in."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            member = session.get_one(Member, codes.redeem_sign_in_token(session, body.token))
            email_index = not_none(member.email_index)
            return Joiner(member_id=member.id, address_id=address_id(member.id, email_index))

    @timer(interval=600, eager=True)
    def delete_expired_applications(self) -> bool:
        """Delete the joining forms whose retention period has passed."""
        with self.database.transaction() as session:
            delete_expired(session)
            delete_expired_attempts(session)
        return False
