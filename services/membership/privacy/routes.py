from collections.abc import Mapping
from functools import partial
from uuid import UUID

from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import route
from services.membership.duplicates.queries import merged_ids_of
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.members.schemas import MemberResponse
from services.membership.personal_data.access_log import Access, accesses_to_member
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.privacy.schemas import (
    AccessQuery,
    AccessResponse,
    EraseRequest,
    ExportResponse,
)


class PersonalRoutes(PersonalDataRoutesBase):
    @route(
        "GET",
        "/members/<uuid:member_id>/access-log",
        "membership:personal",
        response=AccessResponse,
    )
    def list_access_log(
        self, member_id: UUID, query: AccessQuery, headers: RequiredPurpose
    ) -> Page[Access]:
        """List the accesses to a member's personal data, oldest first.

        This request is also logged.
        """
        with self.open_view(headers.purpose) as view:
            self.get_reachable(view.session, Member, member_id)
            view.log([member_id], "access_log")
            ids = merged_ids_of(view.session, member_id)
            return accesses_to_member(view.session, ids, query)

    @route(
        "GET", "/members/<uuid:member_id>/export", "membership:personal", response=ExportResponse
    )
    def export_member(self, member_id: UUID, headers: RequiredPurpose) -> Mapping[str, object]:
        """Export everything stored about a member."""
        vault = self.open_vault()
        with self.open_view(headers.purpose) as view:
            member = self.get_reachable(view.session, Member, member_id)
            if member.protected and member.unit != self.caller.unit:
                raise Forbidden("Only the member's own unit can export a protected identity.")
            view.log([member_id], "export")
            return export_member(view.session, vault, member_id)

    @route("POST", "/members/<uuid:member_id>/erase", "membership:erase", response=MemberResponse)
    def erase_member(self, member_id: UUID, body: EraseRequest) -> Member:
        """Erase a former member's personal data. Statistics are not affected."""
        with self.database.transaction() as session:
            self.get_reachable(session, Member, member_id, lock=True)
            reaches = partial(self.caller.reaches, self.tree.get(session))
            member, _ = erase_member(session, member_id, reaches)
        return member
