from collections.abc import Mapping
from functools import partial
from operator import attrgetter
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Conflict, Forbidden, Unavailable, invalid
from infra.events.event import Event
from infra.http import Created, route
from infra.organisation.tree import ROOT, Tree
from infra.privacy.schemas import History, HistoryEntry, PersonExport, PersonRequest
from infra.service import subscribe
from infra.service.job import job
from infra.validation.query_strings import Paging, UnitPageQuery
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import (
    get_prospect,
    prospect_ids_of,
    without_members,
)
from services.membership.member_record.access_log import (
    UncheckedReading,
    accesses_to_member,
    log_access,
)
from services.membership.member_record.audit_log import (
    InvitationData,
    PasskeyData,
    record,
    record_invitation,
    record_passkey,
)
from services.membership.member_record.member import Member, MemberResponse, describe_member
from services.membership.member_record.permissions import OptionalPurpose, RequiredPurpose
from services.membership.member_record.queries import get_own_member
from services.membership.member_record.vault import Vault
from services.membership.member_record.views import MemberView
from services.membership.posts import report_recipients
from services.membership.posts.holders import check_own_address
from services.membership.posts.report_recipients import HarassmentContacts, HarassmentReport
from services.membership.privacy import harassment, history
from services.membership.privacy.audit import AuditResponse, check_readings, list_audit
from services.membership.privacy.erasure import (
    ErasedProspectResponse,
    EraseRequest,
    erase_member,
    erase_prospect,
)
from services.membership.privacy.export import (
    OTHER_SERVICES,
    ExportResponse,
    ProspectExportResponse,
    all_ids_of,
    export_member,
    export_prospect,
    unit_names,
)
from services.membership.privacy.harassment import DailyReports
from services.membership.privacy.history import HistoryResponse
from services.membership.privacy.readers import AccessQuery, AccessResponse, describe_accesses
from services.membership.register.duplicates import merged_ids_of

OWN_EXPORT = "Eget registerutdrag"
"""The purpose that members see in their access log."""


WITH_HISTORY = ("mail", "campaign", "training")

CONTACTS_PURPOSE = "Mottagare av anmälningar"
READING_PURPOSE = "Läsa anmälningar"


class PrivacyEntrypoints(EntrypointsBase):
    daily_reports = DailyReports()

    @route("GET", "/me/access-log", "me")
    def list_my_access_log(self, query: AccessQuery) -> Page[AccessResponse]:
        """List who read the details of the member who has signed in, newest first."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            ids = merged_ids_of(session, get_own_member(session).id)
            page = accesses_to_member(session, ids, query)
            tree = self.unit_tree(session)
            return Page(describe_accesses(session, vault, tree, page.items), page.next)

    @route(
        "GET", "/members/<uuid:member_id>/export", "membership:personal", response=ExportResponse
    )
    def export_member(self, member_id: UUID, headers: RequiredPurpose) -> Mapping[str, object]:
        """Export everything that all services store about a member, except secret answers.

        A person must have just used their passkey. Responds with 503 if a service does not answer.
        """
        self.caller.require_confirmation()
        vault = self.open_vault()
        with self.database.read_only() as session:
            self._get_exportable(session, member_id)
            ids = all_ids_of(session, member_id)
        others = self._export_from_others(PersonRequest(ids=ids))
        with self.open_view(headers.purpose) as view:
            member = self._get_exportable(view.session, member_id)
            view.log([member_id], "export")
            record(view.session, "member_exported", member.unit, [member_id])
            return self._join(view.session, export_member(view.session, vault, member_id), others)

    @route("GET", "/me/export", "me", response=ExportResponse)
    def export_me(self) -> Mapping[str, object]:
        """Export everything that all services store about the member who has signed in.

        Only this export has their answers to consultations. It is logged.
        """
        vault = self.open_vault()
        with self.database.read_only() as session:
            member_id = get_own_member(session).id
            ids = all_ids_of(session, member_id)
        others = self._export_from_others(PersonRequest(ids=ids, is_own=True))
        with self.open_view(OWN_EXPORT, "me") as view:
            view.log([member_id], "export")
            own = export_member(view.session, vault, member_id, is_own=True)
            return self._join(view.session, own, others)

    @route(
        "GET",
        "/prospects/<uuid:prospect_id>/export",
        "membership:personal",
        response=ProspectExportResponse,
    )
    def export_prospect(self, prospect_id: UUID, headers: RequiredPurpose) -> Mapping[str, object]:
        """Export everything that all services store about a prospect who has not joined.

        A person must have just used their passkey. Responds with 503 if a service does not answer.
        """
        self.caller.require_confirmation()
        vault = self.open_vault()
        with self.database.read_only() as session:
            self._get_exportable_prospect(session, prospect_id)
            ids = without_members(session, [prospect_id])
        others = self._export_from_others(PersonRequest(ids=ids))
        with self.open_view(headers.purpose) as view:
            prospect = self._get_exportable_prospect(view.session, prospect_id)
            view.log([prospect_id], "export")
            record(view.session, "prospect_exported", prospect.unit, [None])
            return self._join(view.session, export_prospect(view.session, vault, prospect), others)

    @route("POST", "/prospects/<uuid:prospect_id>/erase", "membership:erase")
    def erase_prospect(self, prospect_id: UUID, body: EraseRequest) -> ErasedProspectResponse:
        """Erase a prospect who has not joined, in all services. Statistics are not affected.

        A person must have just used their passkey.
        """
        self.caller.require_confirmation()
        with self.database.transaction() as session:
            erase_prospect(session, self.get_reachable(session, Prospect, prospect_id, lock=True))
        return ErasedProspectResponse(id=prospect_id)

    @route("POST", "/members/<uuid:member_id>/erase", "membership:erase")
    def erase_member(self, member_id: UUID, body: EraseRequest) -> MemberResponse:
        """Erase a former member's personal data. Statistics are not affected.

        A person must have just used their passkey.
        """
        self.caller.require_confirmation()
        with self.database.transaction() as session:
            self.get_reachable(session, Member, member_id, lock=True).check_visible()
            reaches = partial(self.caller.reaches, self.tree.get(session))
            member, _ = erase_member(session, member_id, reaches)
        return describe_member(MemberResponse, member)

    @route("GET", "/members/<uuid:member_id>/history", "history:read")
    def get_member_history(self, member_id: UUID, headers: RequiredPurpose) -> HistoryResponse:
        """Read what has happened to a member, in all services. The reading is logged.

        Calls are shown only with `membership:contacts`. An erased or merged member has no history.
        """
        vault = self.open_vault()
        with self.open_view(headers.purpose, "history:read") as view:
            session = view.session
            member = self.get_reachable(session, Member, member_id)
            member.check_visible()
            if member.status in ("erased", "merged"):
                return HistoryResponse(entries=[], missing=[])
            view.log([member_id], "history")
            tree = self.unit_tree(session)
            ids = merged_ids_of(session, member_id)
            prospect_ids = prospect_ids_of(session, ids)
            entries = [
                *history.prospect_history(session, prospect_ids),
                *history.membership_history(session, tree, member),
                *history.task_history(session, ids),
            ]
            if "membership:contacts" in self.caller.scopes:
                entries += history.call_history(session, vault, ids)
            ids += without_members(session, prospect_ids)
        return self._complete_history(tree, entries, ids)

    @route("GET", "/prospects/<uuid:prospect_id>/history", "history:read")
    def get_prospect_history(self, prospect_id: UUID, headers: RequiredPurpose) -> HistoryResponse:
        """Read what has happened to a prospect, in all services. The reading is logged."""
        with self.open_view(headers.purpose, "history:read") as view:
            prospect = get_prospect(view.session, prospect_id)
            tree = self.authorise_unit(view.session, prospect.unit)
            view.log([prospect_id], "history")
            entries = [*history.prospect_history(view.session, [prospect_id])]
            # The rest is now a member's history, and that member may be protected.
            has_joined = prospect.status == "joined"
            ids = [] if has_joined else without_members(view.session, [prospect_id])
        return self._complete_history(tree, entries, ids)

    @route("GET", "/audit", "membership:appoint")
    def list_audit(self, query: UnitPageQuery) -> Page[AuditResponse]:
        """List what was done with posts and personal data in a unit and below, newest first.

        Names need the scope `membership:contacts`. They are not recorded in the access log.
        """
        vault = self.open_vault()
        with self.read_only_in(query.unit) as (session, tree):
            return list_audit(session, vault, tree, query, self.caller)

    @route(
        "PUT",
        "/units/<code>/harassment-contacts",
        "membership:appoint",
        response=harassment.ContactsResponse,
    )
    def set_harassment_contacts(
        self, code: str, body: harassment.ContactsRequest
    ) -> HarassmentContacts:
        """Name the two members who receive a unit's harassment reports.

        Needs a party-wide token. They count as holders of a post in the party.
        """
        with self.transaction_in(ROOT) as (session, tree):
            contacts = harassment.name_contacts(session, tree, code, body.members)
            for member_id in contacts.members:
                check_own_address(session, member_id, "members")
        return contacts

    @route("GET", "/harassment-contacts", "membership:read", response=harassment.ContactsResponse)
    def list_harassment_contacts(self, query: Paging) -> Page[HarassmentContacts]:
        """List the units that accept harassment reports, with their two contacts."""
        with self.database.read_only() as session:
            return harassment.list_contacts(session, query)

    @route("GET", "/me/harassment-contacts", "me", anonymous=True)
    def get_own_harassment_contacts(
        self, headers: OptionalPurpose
    ) -> harassment.OwnContactsResponse:
        """Show to whom the caller can report harassment. The names need a purpose.

        The access log names the service as the reader, so that the contacts cannot see who asked.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            member, tree = self._get_reporter(session), self.unit_tree(session)
            shown = vault if headers.purpose else None
            view = MemberView(session, f"service:{self.name}", CONTACTS_PURPOSE, shown, whole=False)
            units = [
                harassment.OwnContacts(
                    unit=each.unit,
                    unit_name=tree.check_known(each.unit).name,
                    names=[name for name in view.names(each.members, bool).values() if name],
                )
                for each in harassment.contacts_above(session, tree, member.unit)
            ]
            is_recipient = report_recipients.is_recipient(session, member.id)
        return harassment.OwnContactsResponse(is_recipient=is_recipient, units=units)

    @route(
        "POST", "/me/harassment-reports", "me", response=harassment.ReceiptResponse, anonymous=True
    )
    def report_harassment(
        self, body: harassment.HarassmentReportRequest
    ) -> Created[HarassmentReport]:
        """Report harassment to a unit's two contacts. Nothing stores who sent the report.

        A member can send ten reports a day; more get status 429.
        """
        person, vault = self.caller.require_person(), self.open_vault()
        with self.database.transaction() as session:
            if not self.unit_tree(session).within(self._get_reporter(session).unit, body.unit):
                raise invalid("unit", "Use a unit from GET /me/harassment-contacts.")
            report, is_new = harassment.report_harassment(session, vault, body)
            if is_new:
                self.daily_reports.count(person.member_id)
            return Created(report, is_new)

    @route("GET", "/me/harassment-reports", "me")
    def list_harassment_reports(self, query: Paging) -> Page[harassment.HarassmentReportResponse]:
        """Read the harassment reports addressed to the caller. The reading is logged.

        A recipient needs a confirmation, with a passkey that opens the party's posts, since a chair
        further down can reset any other.
        """
        person, vault = self.caller.require_person(), self.open_vault()
        with self.database.transaction() as session:
            if report_recipients.is_recipient(session, person.member_id):
                person.require_confirmation()
                if person.reach != ROOT:
                    raise Forbidden("Use the passkey from your invitation as a recipient.")
            page = harassment.list_reports(session, person.member_id, query)
            ids, who = [report.id for report in page.items], self.caller.subject
            log_access(session, who=who, members=ids, purpose=READING_PURPOSE, what="read")
            tree = self.unit_tree(session)
        return Page([_describe_report(vault, tree, report) for report in page.items], page.next)

    @subscribe("access.invitation_issued.v1")
    def follow_invitations(self, session: Session, events: list[Event[InvitationData]]) -> None:
        for event in events:
            record_invitation(session, event)

    @subscribe("access.passkey_registered.v1")
    def follow_passkeys(self, session: Session, events: list[Event[PasskeyData]]) -> None:
        for event in events:
            record_passkey(session, event)

    @job(2)
    def check_readings(self) -> bool:
        """Tell the chairs about each reader who has passed the day's limit."""
        with self.database.read_only() as session:
            if session.scalar(select(UncheckedReading.id).limit(1)) is None:
                return False
        with self.database.transaction() as session:
            return check_readings(session, self.unit_tree(session))

    def _get_exportable(self, session: Session, member_id: UUID) -> Member:
        member = self.get_reachable(session, Member, member_id)
        if member.protected and member.unit != self.caller.unit:
            raise Forbidden("Only the member's own unit can export a protected identity.")
        if member.merged_into is not None:
            raise Conflict("The member has been merged. Export the member who remains.")
        return member

    def _get_exportable_prospect(self, session: Session, prospect_id: UUID) -> Prospect:
        prospect = get_prospect(session, prospect_id)
        self.authorise_unit(session, prospect.unit)
        prospect.check_not_joined()
        return prospect

    def _export_from_others(self, request: PersonRequest) -> Mapping[str, object]:
        replies = self.ask_services(OTHER_SERVICES, "export_person", request, PersonExport)
        if missing := [name for name in OTHER_SERVICES if name not in replies]:
            raise Unavailable(
                f"The export would be incomplete, because {', '.join(missing)} did not answer. "
                "Try again in a few minutes."
            )
        return {name: reply.sections for name, reply in replies.items()}

    def _join(
        self, session: Session, own: Mapping[str, object], others: Mapping[str, object]
    ) -> Mapping[str, object]:
        export = {**own, **others}
        return {**export, "unit_names": unit_names(self.unit_tree(session), export)}

    def _complete_history(
        self, tree: Tree, entries: list[HistoryEntry], ids: list[UUID]
    ) -> HistoryResponse:
        replies = self.ask_services(WITH_HISTORY, "get_history", PersonRequest(ids=ids), History)
        entries = [*entries, *(each for reply in replies.values() for each in reply.entries)]
        shown = [each for each in entries if not each.unit or self.caller.reaches(tree, each.unit)]
        return HistoryResponse(
            entries=sorted(shown, key=attrgetter("on"))[::-1],
            missing=[name for name in WITH_HISTORY if name not in replies],
        )

    def _get_reporter(self, session: Session) -> Member:
        member = session.get(Member, self.caller.require_person().member_id)
        if member is None or member.status != "member":
            raise Forbidden("You are no longer a member. Contact the party's office.")
        return member


def _describe_report(
    vault: Vault, tree: Tree, report: HarassmentReport
) -> harassment.HarassmentReportResponse:
    content = vault.decrypt(report.content)
    unit_name = tree.check_known(content["unit"]).name
    return harassment.HarassmentReportResponse(id=report.id, unit_name=unit_name, **content)
