from uuid import UUID

from infra.http import route
from services.membership.dependencies import MembershipRoutesBase
from services.membership.fee_calls.models import FeeCall
from services.membership.fee_calls.schemas import FeeCallRequest, FeeCallResponse
from services.membership.fee_calls.use_cases import record_call
from services.membership.members.models import Member


class FeeCallRoutes(MembershipRoutesBase):
    @route(
        "PUT",
        "/members/<uuid:member_id>/fee-call",
        "membership:welcome",
        response=FeeCallResponse,
    )
    def record_fee_call(self, member_id: UUID, body: FeeCallRequest) -> FeeCall:
        """Record a member's answer about the fee, replacing any earlier answer."""
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id, lock=True)
            return record_call(session, member, body)
