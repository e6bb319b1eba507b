from uuid import UUID

from infra.http import route
from services.membership.journeys.queries import describe_journey
from services.membership.journeys.schemas import JourneyResponse
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member


class JourneyRoutes(PersonalDataRoutesBase):
    @route("GET", "/members/<uuid:member_id>/journey", "membership:read")
    def get_journey(self, member_id: UUID) -> JourneyResponse:
        """Show a member's onboarding progress, from joining the party to their first task."""
        with self.database.read_only() as session:
            member = self.get_reachable(session, Member, member_id)
            return describe_journey(session, member)
