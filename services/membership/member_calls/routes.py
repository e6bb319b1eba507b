from functools import partial
from uuid import UUID

from infra.http import Created, route
from services.membership.assignments.schemas import VoidRequest
from services.membership.dependencies import MembershipRoutesBase
from services.membership.member_calls.models import MemberCall
from services.membership.member_calls.schemas import MemberCallRequest, MemberCallResponse
from services.membership.member_calls.use_cases import record_call, void_call
from services.membership.members.models import Member


class MemberCallRoutes(MembershipRoutesBase):
    @route(
        "POST", "/members/<uuid:member_id>/calls", "membership:welcome", response=MemberCallResponse
    )
    def record_member_call(self, member_id: UUID, body: MemberCallRequest) -> Created[MemberCall]:
        """Record a phone call to a member. The answer decides when the next call is due.

        The token says who called. Only a protected member's own unit can record a call to them.
        """
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id, lock=True)
            return Created(*record_call(session, member, body))

    @route(
        "POST",
        "/member-calls/<uuid:call_id>/void",
        "membership:welcome",
        response=MemberCallResponse,
    )
    def void_member_call(self, call_id: UUID, body: VoidRequest) -> MemberCall:
        """Void a call that was recorded by mistake. The call before it applies again."""
        with self.database.transaction() as session:
            must_reach = partial(self.caller.must_reach, self.tree.get(session))
            return void_call(session, call_id, must_reach)
