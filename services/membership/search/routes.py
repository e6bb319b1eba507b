from infra.http import route
from infra.schema import from_attributes
from services.membership.personal_data.contacts import contact_of
from services.membership.personal_data.member_view import PersonalDataRoutesBase
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import CONTACTS_SCOPE, PERSONAL_SCOPE
from services.membership.search.queries import search_members
from services.membership.search.schemas import FoundMember, SearchRequest, SearchResponse


class SearchRoutes(PersonalDataRoutesBase):
    @route("POST", "/members/search", CONTACTS_SCOPE)
    def search_members(self, body: SearchRequest, headers: RequiredPurpose) -> SearchResponse:
        """Find members of the caller's units. Those who are shown have it in their access log."""
        if body.personal_number is not None:
            self.caller.require(PERSONAL_SCOPE)
        vault = self.open_vault()
        unit = body.unit or self.caller.unit
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, unit)
            members = search_members(view.session, tree, vault, unit, body)
            contacts = [contact_of(vault.decrypt(member.personal)) for member in members]
            results = [
                from_attributes(FoundMember, member, contact=contact)
                for member, contact in zip(
                    view.show_members(members, "search"), contacts, strict=True
                )
            ]
            return SearchResponse(total=len(members), members=results)
