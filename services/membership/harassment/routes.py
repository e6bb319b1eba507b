from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.validation.query_strings import Paging
from services.membership.assignments.shared_addresses import check_own_address
from services.membership.harassment import schemas, use_cases
from services.membership.harassment.models import HarassmentContacts, HarassmentReport
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE


class HarassmentRoutes(PersonalDataRoutesBase):
    @route(
        "PUT",
        "/units/<code>/harassment-contacts",
        "membership:appoint",
        response=schemas.ContactsResponse,
    )
    def set_harassment_contacts(
        self, code: str, body: schemas.ContactsRequest
    ) -> HarassmentContacts:
        """Name the two members who receive a unit's harassment reports.

        Needs a party-wide token. They count as holders of a post in the party.
        """
        with self.transaction_in(ROOT) as (session, tree):
            contacts = use_cases.name_contacts(session, tree, code, body.members)
            for member_id in contacts.members:
                check_own_address(session, member_id, "members")
        return contacts

    @route("GET", "/harassment-contacts", "membership:read", response=schemas.ContactsResponse)
    def list_harassment_contacts(self, query: Paging) -> Page[HarassmentContacts]:
        """List the units that accept harassment reports, with their two contacts."""
        with self.database.read_only() as session:
            return use_cases.list_contacts(session, query)

    @route(
        "POST",
        "/harassment-reports",
        "membership:read",
        response=schemas.ReceiptResponse,
        anonymous=True,
    )
    def report_harassment(self, body: schemas.HarassmentReportRequest) -> Created[HarassmentReport]:
        """Report harassment. Only the unit's two harassment contacts can read the report."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            return Created(*use_cases.report_harassment(session, vault, body))

    @route("GET", "/harassment-reports", PERSONAL_SCOPE)
    def list_harassment_reports(
        self, query: Paging, headers: RequiredPurpose
    ) -> Page[schemas.HarassmentReportResponse]:
        """Read the harassment reports addressed to the caller.

        The token's subject must be the recipient's member id. A person needs a passkey that opens
        the party's posts, since a chair further down can reset any other.
        """
        if self.caller.person is not None and self.caller.person.reach != ROOT:
            raise Forbidden("Your passkey does not open this. Ask the party's chair for a new one.")
        vault = self.open_vault()
        with self.open_view(headers.purpose) as view:
            page = use_cases.list_reports(view.session, self.caller.subject, query)
            view.log([report.id for report in page.items], "read")
        items = [
            schemas.HarassmentReportResponse(id=report.id, **vault.decrypt(report.content))
            for report in page.items
        ]
        return Page(items, page.next)
