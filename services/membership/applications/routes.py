from uuid import UUID

from sqlalchemy.orm import Session

from infra import context
from infra.correspondence.recipients import ApplicantLetter, ApplicantRequest
from infra.errors import Forbidden, NotFound, invalid
from infra.http import route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.applications import queries, schemas, use_cases
from services.membership.applications.models import Application
from services.membership.lifecycle.joins import JOINING
from services.membership.members.identity_indexes import lock_identities
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE

MAX_BODY = 2000


class ApplicationRoutes(PersonalDataRoutesBase):
    @route("POST", "/joining", None, max_body=MAX_BODY)
    def submit_joining_form(self, body: schemas.JoiningRequest) -> schemas.JoiningResponse:
        """Ask to join, and get a code of six digits by mail. It works for 30 minutes.

        The response is the same for a member, whose mail has no code. A mailbox gets three mails a
        day. A client may leave 100 forms unconfirmed in a day, or 3 if the unit has 500; more get
        status 429.
        """
        vault, client = self.open_vault(), context.current().client
        with self.database.transaction() as session:
            tree = self.unit_tree(session)
            use_cases.submit_form(session, tree, vault, body, client.address if client else "")
        return schemas.JoiningResponse()

    @route("POST", "/joining/confirm", None, max_body=MAX_BODY)
    def confirm_joining_form(self, body: schemas.ConfirmationRequest) -> schemas.ApplicationStatus:
        """Confirm a form with its code. The person joins, or waits for a registrar.

        The problem of a wrong code has `attempts_left`. At 0, send the form again.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            application, attempts_left = use_cases.confirm_form(session, tree, vault, body)
        if application is None:
            remedy = "Check it, and try again." if attempts_left else "Send the form again."
            problem = invalid("code", f"The code is wrong or too old. {remedy}")
            problem.more["attempts_left"] = attempts_left
            raise problem
        return from_attributes(schemas.ApplicationStatus, application)

    @route("GET", "/joining/rule", "membership:appoint")
    def get_joining_rule(self) -> schemas.JoiningRule:
        """Tell whether a registrar must approve new members. Needs a party-wide token."""
        with self.read_only_in(ROOT) as (session, _):
            return schemas.JoiningRule(needs_approval=queries.needs_approval(session))

    @route("PUT", "/joining/rule", "membership:appoint")
    def set_joining_rule(self, body: schemas.JoiningRule) -> schemas.JoiningRule:
        """Say whether a registrar must approve new members. Needs a party-wide token.

        Applications that already wait go on waiting.
        """
        with self.transaction_in(ROOT) as (session, _):
            use_cases.set_approval(session, body.needs_approval)
        return body

    @route("GET", "/applications", PERSONAL_SCOPE)
    def list_applications(
        self, query: UnitPageQuery, headers: OptionalPurpose
    ) -> schemas.ApplicationsResponse:
        """List the applications that wait in a unit and its descendants, oldest first.

        Only its own unit sees the application of a protected identity.
        """
        with self.open_view(headers.purpose) as view:
            tree = self.authorise_unit(view.session, query.unit)
            response = queries.list_waiting(view.session, tree, view.vault, query)
            view.log([each.id for each in response.items], "list")
            known = (each.applicant.known for each in response.items if each.applicant)
            view.log({each.member_id for each in known if each}, "duplicate")
        return response

    @route("POST", "/applications/<uuid:application_id>/approve", "membership:write")
    def approve_application(
        self, application_id: UUID, body: schemas.DecisionRequest
    ) -> schemas.ApplicationStatus:
        """Make the applicant a member from today. A former member rejoins with their old record."""
        vault = self.open_vault()
        with self.log_refusal(JOINING), self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            lock_identities(session)
            application = self._lock_application(session, application_id)
            use_cases.approve(session, tree, vault, application)
        return from_attributes(schemas.ApplicationStatus, application)

    @route("POST", "/applications/<uuid:application_id>/decline", "membership:write")
    def decline_application(
        self, application_id: UUID, body: schemas.DecisionRequest
    ) -> schemas.ApplicationStatus:
        """Decline an application. The applicant is told by mail, and it is deleted in a week."""
        with self.database.transaction() as session:
            application = self._lock_application(session, application_id)
            use_cases.decline(session, application)
        return from_attributes(schemas.ApplicationStatus, application)

    @internal("membership:mail")
    def internal_get_applicant_letter(self, body: ApplicantRequest) -> ApplicantLetter:
        """Read an applicant's address and code."""
        vault = self.open_vault()
        with self.read_only_in(ROOT) as (session, tree):
            return queries.letter_to(session, tree, vault, body.application_id)

    def _lock_application(self, session: Session, application_id: UUID) -> Application:
        application = self.get_reachable(session, Application, application_id, lock=True)
        if application.status == "unconfirmed":
            raise NotFound("There is no such application.")
        if application.protected and self.caller.unit != application.unit:
            raise Forbidden("Only the applicant's own unit can decide on a protected identity.")
        return application
