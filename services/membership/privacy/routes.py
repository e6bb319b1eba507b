from collections.abc import Mapping
from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Conflict, Forbidden, Unavailable
from infra.http import route
from infra.privacy.schemas import PersonExport, PersonRequest
from services.membership.audit.use_cases import record
from services.membership.dependencies import CallingBase
from services.membership.duplicates.queries import merged_ids_of
from services.membership.members.member_view import PersonalDataRoutesBase, describe_member
from services.membership.members.models import Member
from services.membership.members.queries import get_own_member
from services.membership.members.schemas import MemberResponse
from services.membership.personal_data.access_log import accesses_to_member
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.export import (
    all_ids_of,
    export_member,
    export_prospect,
    unit_names,
)
from services.membership.privacy.readers import AccessResponse, describe_accesses
from services.membership.privacy.schemas import (
    OTHER_SERVICES,
    AccessQuery,
    ErasedProspectResponse,
    EraseRequest,
    ExportResponse,
    ProspectExportResponse,
)
from services.membership.prospects.models import Prospect
from services.membership.prospects.person_ids import without_members
from services.membership.prospects.queries import get_prospect

OWN_EXPORT = "Eget registerutdrag"
"""The purpose that members see in their access log."""


class PersonalRoutes(PersonalDataRoutesBase, CallingBase):
    @route("GET", "/me/access-log", "me")
    def list_my_access_log(self, query: AccessQuery) -> Page[AccessResponse]:
        """List who read the details of the member who has signed in, newest first."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            ids = merged_ids_of(session, get_own_member(session).id)
            page = accesses_to_member(session, ids, query, oldest_first=False)
            tree = self.unit_tree(session)
            return Page(describe_accesses(session, vault, tree, page.items), page.next)

    @route("GET", "/members/<uuid:member_id>/access-log", "membership:personal")
    def list_access_log(
        self, member_id: UUID, query: AccessQuery, headers: RequiredPurpose
    ) -> Page[AccessResponse]:
        """List the accesses to a member's personal data, oldest first.

        This request is also logged.
        """
        vault = self.open_vault()
        with self.open_view(headers.purpose) as view:
            self.get_reachable(view.session, Member, member_id)
            view.log([member_id], "access_log")
            ids = merged_ids_of(view.session, member_id)
            page = accesses_to_member(view.session, ids, query)
            tree = self.unit_tree(view.session)
            return Page(describe_accesses(view.session, vault, tree, page.items), page.next)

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
