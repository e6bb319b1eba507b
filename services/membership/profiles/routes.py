from uuid import UUID

from infra.errors import Unavailable, invalid
from infra.http import route
from infra.privacy.schemas import Seats, SeatsRequest
from services.membership.dependencies import CallingBase
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import NAMES_SCOPE
from services.membership.profiles import queries, schemas
from services.membership.profiles.names import read_names
from services.membership.prospects.queries import get_prospect


class ProfileRoutes(PersonalDataRoutesBase, CallingBase):
    @route("GET", "/members/<uuid:member_id>/profile", NAMES_SCOPE)
    def get_member_profile(
        self, member_id: UUID, headers: RequiredPurpose
    ) -> schemas.MemberProfile:
        """Read what the caller's scopes allow of a member. The access log records it.

        Only the member's own unit can read a protected identity.
        """
        vault = self.open_vault()
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            member = self.get_reachable(view.session, Member, member_id)
            tree = self.unit_tree(view.session)
            return queries.describe_member_profile(view, vault, tree, self.caller, member)

    @route("POST", "/names/search", NAMES_SCOPE)
    def search_names(
        self, body: schemas.NamesRequest, headers: RequiredPurpose
    ) -> schemas.NamesResponse:
        """Read the names of members and prospects by their ids. The access log records each one."""
        vault, unit = self.open_vault(), body.unit or self.caller.unit
        seated = self._find_seated(body.session_id, body.members) if body.session_id else set()
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            self.authorise_unit(view.session, unit)
            tree = self.unit_tree(view.session)
            tree.check_known(unit)
            return read_names(view, vault, lambda code: tree.within(code, unit), body, seated)

    def _find_seated(self, session_id: UUID, members: list[UUID]) -> set[UUID]:
        """Ask training which of the members have a seat in a session that the caller reaches."""
        self.caller.require("training:read")
        request = SeatsRequest(session_id=session_id, members=members)
        seats = self.ask_services(["training"], "find_seats", request, Seats).get("training")
        if seats is None:
            raise Unavailable("Training does not answer. Try again in a moment.")
        if seats.unit is None:
            raise invalid("session_id", "There is no such course session. Check the id.")
        with self.database.read_only() as session:
            self.authorise_unit(session, seats.unit)
        return set(seats.members)

    @route("GET", "/prospects/<uuid:prospect_id>/profile", NAMES_SCOPE)
    def get_prospect_profile(
        self, prospect_id: UUID, headers: RequiredPurpose
    ) -> schemas.ProspectProfile:
        """Read what the caller's scopes allow of a prospect. The access log records it."""
        vault = self.open_vault()
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            prospect = get_prospect(view.session, prospect_id)
            tree = self.unit_tree(view.session)
            self.caller.must_reach(tree, prospect.unit)
            return queries.describe_prospect_profile(view, vault, tree, self.caller, prospect)
