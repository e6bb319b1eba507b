from collections.abc import Mapping
from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import route
from infra.validation.schema import from_attributes
from services.membership.audit.use_cases import record
from services.membership.duplicates.queries import merged_ids_of
from services.membership.members.member_view import PersonalDataRoutesBase, describe_member
from services.membership.members.models import Member
from services.membership.members.schemas import MemberResponse
from services.membership.personal_data.access_log import accesses_to_member
from services.membership.personal_data.contacts import contact_of
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.privacy.readers import AccessResponse, describe_accesses
from services.membership.privacy.schemas import (
    AccessQuery,
    EraseRequest,
    ExportResponse,
    MeResponse,
)


class PersonalRoutes(PersonalDataRoutesBase):
    @route("GET", "/me", "me")
    def get_me(self) -> MeResponse:
        """Read the details of the member who has signed in. This is not logged."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            member = self._get_me(session)
            unit = self.unit_tree(session).check_known(member.unit)
        contact = contact_of(vault.decrypt(member.personal))
        return from_attributes(MeResponse, member, unit_name=unit.name, **vars(contact))

    @route("GET", "/me/access-log", "me")
    def list_my_access_log(self, query: AccessQuery) -> Page[AccessResponse]:
        """List who read the details of the member who has signed in, newest first."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            ids = merged_ids_of(session, self._get_me(session).id)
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
        """Export everything stored about a member. A person must have just used their passkey."""
        self.caller.require_confirmation()
        vault = self.open_vault()
        with self.open_view(headers.purpose) as view:
            member = self.get_reachable(view.session, Member, member_id)
            if member.protected and member.unit != self.caller.unit:
                raise Forbidden("Only the member's own unit can export a protected identity.")
            view.log([member_id], "export")
            record(view.session, "member_exported", member.unit, [member_id])
            return export_member(view.session, vault, member_id)

    @route("POST", "/members/<uuid:member_id>/erase", "membership:erase")
    def erase_member(self, member_id: UUID, body: EraseRequest) -> MemberResponse:
        """Erase a former member's personal data. Statistics are not affected.

        A person must have just used their passkey.
        """
        self.caller.require_confirmation()
        with self.database.transaction() as session:
            self.get_reachable(session, Member, member_id, lock=True)
            reaches = partial(self.caller.reaches, self.tree.get(session))
            member, _ = erase_member(session, member_id, reaches)
        return describe_member(MemberResponse, member)

    def _get_me(self, session: Session) -> Member:
        member = session.get(Member, self.caller.require_person().member_id)
        if member is None or member.status != "member":
            raise Forbidden("You are no longer a member. Contact your branch to join again.")
        return member
