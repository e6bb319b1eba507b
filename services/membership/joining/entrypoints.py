"""The routes and jobs for prospects, the public interest and joining forms, and applications.

A route whose scope is None is public. Its requests are limited per IP address, and its responses
never reveal whether a person is known.
"""

from collections.abc import Iterable
from functools import partial
from operator import attrgetter
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.sign_in import IDENTIFY_JOINER, Joiner, JoinerRequest
from infra.database import Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.mailed_codes import wrong_code
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT, Tree
from infra.security import context
from infra.service import http, internal_rpc, timer
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, EmptyRequest, from_attributes, not_none, provided_fields
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.events import MailRequested
from services.membership.joining import interest_form, mailed_links, personal_links, proofs
from services.membership.joining.applications import codes, decisions, settings
from services.membership.joining.applications.decisions import check_application
from services.membership.joining.applications.forms import delete_expired
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.queries import list_waiting
from services.membership.joining.applications.schemas import (
    ApplicationResponse,
    ApplicationsResponse,
    ApplicationStatus,
    ConfirmationRequest,
    ConfirmedApplication,
    JoiningPreview,
    JoiningRequest,
    JoiningResponse,
)
from services.membership.joining.prospects import (
    queries,
    retention,
    schemas,
    submissions,
    use_cases,
)
from services.membership.joining.prospects.asks import RecruitmentContact, record_ask, void_ask
from services.membership.joining.prospects.models import PERSONAL_FIELDS, Prospect
from services.membership.joining.prospects.queries import (
    check_prospect,
    find_members_by_contact,
    list_prospects_to_contact,
    without_members,
)
from services.membership.member_details.access_log import log_access
from services.membership.member_details.attempts import delete_expired_attempts
from services.membership.member_details.permissions import (
    PERSONAL_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.queries import get_own_member, list_in_union
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import contact_of
from services.membership.register import admissions
from services.membership.register.duplicates import log_comparison
from services.membership.roles.oversight import nearest_chairs

REGISTERING = "Registering a prospect"
"""The purpose that the access log shows, since the route asks the caller for none."""

DELETE_BATCH_SIZE = 500
"""Prospects deleted per transaction. Small batches avoid blocking requests."""


MAX_BODY = 2000
"""The size limit on a request to a public route, in bytes."""


def _client_address() -> str:
    """Return the request's IP address, which the daily limits count by."""
    client = context.current().client
    return client.address if client else ""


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


class JoiningEntrypoints(EntrypointsBase):
    @http(
        "POST",
        "/prospects",
        "membership:prospect",
        response=schemas.ProspectResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def register_prospect(
        self, session: Session, tree: LockedTree, vault: Vault, body: schemas.ProspectRequest
    ) -> Created[Prospect]:
        """Register a person who agreed to be contacted.

        If the unit has an open prospect with the same e-mail address or phone number, that prospect
        is reused. Always use the `id` from the response.

        Callers without `membership:read` always get a new prospect, so they cannot find out who is
        already registered.
        """
        may_reuse = "membership:read" in self.caller.scopes
        created = use_cases.register_prospect(session, tree, body, vault, may_reuse=may_reuse)
        prospect = created.value
        # The list of prospects hides anybody who has a member's e-mail address or phone number. By
        # registering Anna's number and then reading the list, a caller learns that she is a member.
        # So the registration goes into her access log.
        revealed_ids = [*find_members_by_contact(session, tree, prospect)]
        if prospect.id != body.id:
            # The response reveals which existing prospect has these contact details.
            revealed_ids.append(prospect.id)
        who = self.caller.subject
        log_access(session, who=who, members=revealed_ids, purpose=REGISTERING, what="duplicate")
        return created

    @http("GET", "/prospects", "membership:read", in_stable_api=True)
    def list_prospects(
        self, session: Session, tree: Tree, query: schemas.ProspectsQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedProspect]:
        """List the prospects to contact in a unit and its sub-units, oldest consent first."""
        required_scope = query.scope  # Filtering by trade union needs `membership:personal`.
        view = self.member_view(session, headers.purpose, required_scope)
        read_page = partial(list_prospects_to_contact, session, tree)
        # This reads one page. If the query names a trade union, it also decrypts and filters it.
        page = list_in_union(view.vault, query, read_page, encrypted=attrgetter("personal"))
        ids = [prospect.id for prospect in page.items]
        view.log(ids, "list")
        wishes = submissions.wishes_of(session, ids)
        # Opt-outs are stored by person id. A client chooses a prospect's id, and could otherwise
        # read the opt-out of a member in another unit, by giving a prospect that member's id.
        opt_outs = view.opt_outs(without_members(session, ids))
        items = []
        for prospect in page.items:
            contact = UNSET
            if view.vault is not None:  # The caller has stated a purpose.
                contact = contact_of(view.vault.decrypt(prospect.personal or b""))
            items.append(
                from_attributes(
                    schemas.ListedProspect,
                    prospect,
                    contact=contact,
                    wishes=wishes[prospect.id],
                    mail_opted_out=opt_outs.get(prospect.id, UNSET),
                )
            )
        return Page(items, page.next)

    @http("GET", "/prospects/<uuid:prospect_id>", "membership:read", in_stable_api=True)
    def get_prospect(
        self, prospect: Annotated[Prospect, check_prospect]
    ) -> schemas.ProspectResponse:
        """Read a prospect, without personal data."""
        return from_attributes(schemas.ProspectResponse, prospect)

    @http(
        "PATCH",
        "/prospects/<uuid:prospect_id>",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_prospect(
        self,
        session: Session,
        vault: Vault,
        prospect: Annotated[Prospect, check_prospect],
        body: schemas.ProspectPatch,
        headers: RequiredPurpose,
    ) -> schemas.ChangedProspect:
        """Correct a prospect's details. The access log records changes to personal data."""
        use_cases.change_prospect(session, vault, prospect, body)
        log = partial(log_access, session, who=self.caller.subject, purpose=headers.purpose)
        if provided_fields(body).keys() & PERSONAL_FIELDS:
            log(members=[prospect.id], what="patch")
        if body.email or body.phone:
            # As in `register_prospect`, the caller can now tell whether a member has these details.
            revealed_ids = find_members_by_contact(session, self.unit_tree(session), prospect)
            log(members=revealed_ids, what="duplicate")
        revision = use_cases.prospect_revision(prospect)
        return from_attributes(
            schemas.ChangedProspect,
            prospect,
            revision=revision,
            consent_at=not_none(prospect.consent_at),
        )

    @http(
        "POST",
        "/prospects/<uuid:prospect_id>/asks",
        "membership:welcome",
        response=schemas.AskResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_prospect_ask(
        self,
        session: Session,
        prospect: Annotated[Prospect, check_prospect],
        body: schemas.AskRequest,
    ) -> Created[RecruitmentContact]:
        """Record that a prospect was asked to join."""
        return record_ask(session, prospect, body)

    @http(
        "POST",
        "/asks/<uuid:ask_id>/void",
        "membership:welcome",
        response=schemas.ProspectResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_prospect_ask(
        self, session: Session, ask: RecruitmentContact, body: EmptyRequest
    ) -> Prospect:
        """Void a mistaken record that a prospect was asked to join, including their answer."""
        prospect = queries.get_prospect(session, ask.prospect_id, lock=True)
        void_ask(session, prospect, ask)
        return prospect

    @http("POST", "/interest", None, max_body=MAX_BODY)
    def register_interest(
        self, session: Session, tree: LockedTree, vault: Vault, body: interest_form.InterestRequest
    ) -> proofs.FormResponse:
        """Ask to be contacted by an officer of the unit, and optionally sign up for an activity.

        An IP address may send 200 requests in 24 hours, but only three to a unit that has had 200
        (status 429). After five sign-ups in a day with one e-mail address, further requests are
        stored but sign nobody up.
        """
        interest_form.register_interest(session, tree, body, vault, _client_address())
        is_confirmed = proofs.is_valid_proof(vault, body.proof, body.email)
        return proofs.FormResponse(is_confirmed=is_confirmed)

    @http("POST", "/interest/confirm", None, max_body=MAX_BODY)
    def confirm_subscription(
        self, session: Session, vault: Vault, body: mailed_links.SubscriptionRequest
    ) -> proofs.ConfirmationResponse:
        """Confirm a request for invitations and mailings, using the link that was mailed for it."""
        confirmed = mailed_links.confirm_subscription(session, vault, body)
        return proofs.ConfirmationResponse(confirmed=confirmed)

    @http("POST", "/interest/invited", None, max_body=MAX_BODY)
    def sign_up_invited(
        self, session: Session, vault: Vault, body: mailed_links.InvitedSignupRequest
    ) -> interest_form.InterestResponse:
        """Sign a prospect up for an open activity, using the link in their invitation.

        A repeated request replaces the sign-up. Each link allows five requests a day (status 429).
        """
        mailed_links.sign_up_invited(session, vault, body)
        return interest_form.InterestResponse()

    @http("POST", "/interest/withdraw", None, max_body=MAX_BODY)
    def withdraw_interest(
        self, session: Session, body: interest_form.WithdrawalRequest
    ) -> interest_form.InterestResponse:
        """Withdraw a request to be contacted. `token` is the token sent in that request."""
        submissions.withdraw_interest(session, body.token)
        return interest_form.InterestResponse()

    @http(
        "POST",
        "/prospects/<uuid:prospect_id>/discard",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def discard_interest(
        self, session: Session, prospect: Prospect, body: EmptyRequest
    ) -> interest_form.InterestResponse:
        """Discard as spam everything that a prospect sent through the public form.

        The prospect is also erased and removed from the recruitment statistics, unless an officer
        has registered the same person.
        """
        submissions.discard_submissions(session, prospect)
        return interest_form.InterestResponse()

    @http("GET", "/me/link", "me")
    def get_my_link(self, session: Session, vault: Vault) -> personal_links.PersonalLink:
        """Get the token of the signed-in member's personal link, for recruiting friends."""
        return personal_links.get_link(vault, get_own_member(session).id)

    @http("POST", "/joining", None, max_body=MAX_BODY)
    def submit_joining_form(
        self, session: Session, vault: Vault, body: JoiningRequest
    ) -> JoiningResponse:
        """Apply to join the party. The applicant is mailed a 12-digit code, valid for 30 minutes.

        An existing member gets the same response, but a mail without a code. One e-mail address
        gets at most six mails a day, of which one client can trigger three. A client may send 200
        forms a day, of which 100 may be unconfirmed, or 3 if the unit already has 500 (status 429).

        A valid `proof` replaces the code. The mail then tells the result, and nobody is signed in.
        """
        # With a proof, this request can create a member, whose unit must not close meanwhile.
        may_join_at_once = body.proof is not None
        tree = self.unit_tree(session, lock=may_join_at_once)
        return admissions.apply_to_join(session, tree, vault, body, _client_address())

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

    @http("PUT", "/joining/rule", "membership:appoint")
    def set_joining_rule(
        self, session: Session, body: settings.JoiningRule
    ) -> settings.JoiningRule:
        """Set the fee, and whether new members need approval. Needs a party-wide token.

        Applications that are already waiting still need a decision. The party's chairs are mailed
        if the payment link changes, or the text about the fee, which may name an account.
        """
        tree = self.authorise_unit(session, ROOT)
        before = settings.get_rule(session)
        if (before.payment_url, before.fee_text) != (body.payment_url, body.fee_text):
            _, chair_ids = nearest_chairs(session, tree, ROOT)
            mail = MailRequested(kind="payment_changed", to_ids=chair_ids, unit=ROOT)
            outbox.append(session, mail)
        settings.set_rule(session, body)
        return body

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
            return Joiner(member_id=codes.redeem_sign_in_token(session, body.token))

    @timer(interval=3600, eager=True)
    def delete_old_prospects(self) -> bool:
        """Delete prospects who did not join within the retention period."""
        before = clock.today() - RETENTION.prospects
        with self.database.transaction() as session:
            deleted = retention.delete_old_prospects(session, before, DELETE_BATCH_SIZE)
        # After a full batch, the job runs again at once.
        return deleted == DELETE_BATCH_SIZE

    @timer(interval=600, eager=True)
    def delete_expired_applications(self) -> bool:
        """Delete the joining forms whose retention period has passed."""
        with self.database.transaction() as session:
            delete_expired(session)
            delete_expired_attempts(session)
        return False
