from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Forbidden, invalid
from infra.http import Created, route
from infra.organisation.tree import ROOT, Tree
from infra.validation.query_strings import Paging
from services.membership.assignments.shared_addresses import check_own_address
from services.membership.harassment import schemas, use_cases
from services.membership.harassment.limits import DailyReports
from services.membership.harassment.models import HarassmentContacts, HarassmentReport
from services.membership.members.member_view import MemberView, PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.vault import Vault

CONTACTS_PURPOSE = "Mottagare av anmälningar"
READING_PURPOSE = "Läsa anmälningar"


class HarassmentRoutes(PersonalDataRoutesBase):
    daily_reports = DailyReports()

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

    @route("GET", "/me/harassment-contacts", "me", anonymous=True)
    def get_own_harassment_contacts(self, headers: OptionalPurpose) -> schemas.OwnContactsResponse:
        """Show to whom the caller can report harassment. The names need a purpose.

        The access log names the service as the reader, so that the contacts cannot see who asked.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            member, tree = self._get_reporter(session), self.unit_tree(session)
            shown = vault if headers.purpose else None
            view = MemberView(session, f"service:{self.name}", CONTACTS_PURPOSE, shown, whole=False)
            units = [
                schemas.OwnContacts(
                    unit=each.unit,
                    unit_name=tree.check_known(each.unit).name,
                    names=[name for name in view.names(each.members, bool).values() if name],
                )
                for each in use_cases.contacts_above(session, tree, member.unit)
            ]
            is_recipient = use_cases.is_recipient(session, member.id)
        return schemas.OwnContactsResponse(is_recipient=is_recipient, units=units)

    @route("POST", "/me/harassment-reports", "me", response=schemas.ReceiptResponse, anonymous=True)
    def report_harassment(self, body: schemas.HarassmentReportRequest) -> Created[HarassmentReport]:
        """Report harassment to a unit's two contacts. Nothing stores who sent the report.

        A member can send ten reports a day; more get status 429.
        """
        person, vault = self.caller.require_person(), self.open_vault()
        with self.database.transaction() as session:
            if not self.unit_tree(session).within(self._get_reporter(session).unit, body.unit):
                raise invalid("unit", "Use a unit from GET /me/harassment-contacts.")
            report, is_new = use_cases.report_harassment(session, vault, body)
            if is_new:
                self.daily_reports.count(person.member_id)
            return Created(report, is_new)

    @route("GET", "/me/harassment-reports", "me")
    def list_harassment_reports(self, query: Paging) -> Page[schemas.HarassmentReportResponse]:
        """Read the harassment reports addressed to the caller. The reading is logged.

        A recipient needs a confirmation, with a passkey that opens the party's posts, since a chair
        further down can reset any other.
        """
        person, vault = self.caller.require_person(), self.open_vault()
        with self.database.transaction() as session:
            if use_cases.is_recipient(session, person.member_id):
                person.require_confirmation()
                if person.reach != ROOT:
                    raise Forbidden("Use the passkey from your invitation as a recipient.")
            page = use_cases.list_reports(session, person.member_id, query)
            ids, who = [report.id for report in page.items], self.caller.subject
            log_access(session, who=who, members=ids, purpose=READING_PURPOSE, what="read")
            tree = self.unit_tree(session)
        return Page([_describe(vault, tree, report) for report in page.items], page.next)

    def _get_reporter(self, session: Session) -> Member:
        member = session.get(Member, self.caller.require_person().member_id)
        if member is None or member.status != "member":
            raise Forbidden("You are no longer a member. Contact the party's office.")
        return member


def _describe(
    vault: Vault, tree: Tree, report: HarassmentReport
) -> schemas.HarassmentReportResponse:
    content = vault.decrypt(report.content)
    unit_name = tree.check_known(content["unit"]).name
    return schemas.HarassmentReportResponse(id=report.id, unit_name=unit_name, **content)
