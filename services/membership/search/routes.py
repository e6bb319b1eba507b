from infra.http import route
from infra.validation.schema import from_attributes
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.personal_data.contacts import contact_of
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import CONTACTS_SCOPE, PERSONAL_SCOPE
from services.membership.search.queries import search_members
from services.membership.search.schemas import (
    MAX_FOUND,
    FoundMember,
    SearchRequest,
    SearchResponse,
)


class SearchRoutes(PersonalDataRoutesBase):
    @route("POST", "/members/search", CONTACTS_SCOPE)
    def search_members(self, body: SearchRequest, headers: RequiredPurpose) -> SearchResponse:
        """Search for members in the caller's units. Each result is recorded in the access log."""
        if body.personal_number is not None:
            self.caller.require(PERSONAL_SCOPE)
        vault = self.open_vault()
        unit = body.unit or self.caller.unit
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, unit)
            hits = search_members(view.session, tree, vault, unit, body)
            members = hits[:MAX_FOUND]
            contacts = [contact_of(vault.decrypt(member.personal)) for member in members]
            results = [
                from_attributes(FoundMember, member, contact=contact)
                for member, contact in zip(
                    view.show_members(members, "search"), contacts, strict=True
                )
            ]
            return SearchResponse(members=results, truncated=len(hits) > MAX_FOUND)
