from uuid import UUID

from infra.http import route
from infra.validation.query_strings import UnitQuery
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.models import Member
from services.membership.segments.genders import set_gender
from services.membership.segments.runs import segments_of_unit
from services.membership.segments.schemas import GenderRequest, SegmentsResponse


class SegmentRoutes(MembershipRoutesBase):
    @route("PUT", "/members/<uuid:member_id>/gender", "membership:write")
    def set_gender(self, member_id: UUID, body: GenderRequest) -> GenderRequest:
        """Set a member's self-reported gender.

        Gender is used only for aggregate statistics on elected officials.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id, lock=True)
            member.check_visible()
            set_gender(member, body.gender, vault)
        return body

    @route("GET", "/segments", "membership:read")
    def get_segments(self, query: UnitQuery) -> SegmentsResponse:
        """Show the latest segment counts for a unit and its sub-units."""
        with self.read_only_in(query.unit) as (session, _):
            return segments_of_unit(session, query.unit)
