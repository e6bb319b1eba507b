from uuid import UUID

from infra.http import route
from infra.validation.query_strings import UnitPageQuery
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.models import Member
from services.membership.members.queries import get_own_member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import CONTACTS_SCOPE
from services.membership.union_contacts import use_cases
from services.membership.union_contacts.models import UnionConsent
from services.membership.union_contacts.schemas import UnionChoice, UnionContactsResponse


class UnionContactRoutes(MembershipRoutesBase):
    @route("GET", "/union-contacts", "membership:union")
    def list_union_contacts(
        self, query: UnitPageQuery, headers: RequiredPurpose
    ) -> UnionContactsResponse:
        """List the members who agreed to be contacted about union work, latest first."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.authorise_unit(session, query.unit)
            page = use_cases.list_union_contacts(session, vault, tree, query)
            ids, who = [each.member_id for each in page.items], self.caller.subject
            log_access(session, who=who, members=ids, purpose=headers.purpose, what="list")
        return page

    @route("PUT", "/members/<uuid:member_id>/union-contact", "membership:union")
    def set_union_contact(self, member_id: UUID, body: UnionChoice) -> UnionChoice:
        """Record that a member agreed to be contacted about union work, or no longer does.

        An agreement also needs `membership:contacts`, since it shows the member's contact details.
        """
        if body.agreed:
            self.caller.require(CONTACTS_SCOPE)
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id, lock=True)
            member.check_visible()
            use_cases.set_union_consent(session, member, agreed=body.agreed)
        return body

    @route("GET", "/me/union-contact", "me")
    def get_my_union_contact(self) -> UnionChoice:
        """Show whether the member who has signed in agreed to be contacted about union work."""
        with self.database.read_only() as session:
            member = get_own_member(session)
            return UnionChoice(agreed=session.get(UnionConsent, member.id) is not None)

    @route("PUT", "/me/union-contact", "me")
    def set_my_union_contact(self, body: UnionChoice) -> UnionChoice:
        """Agree to be contacted about union work, or withdraw that consent."""
        with self.database.transaction() as session:
            member = get_own_member(session, lock=True)
            use_cases.set_union_consent(session, member, agreed=body.agreed)
        return body
