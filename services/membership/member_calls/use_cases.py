from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.validation.date_checks import check_not_before, check_not_future
from infra.validation.schema import from_attributes
from services.membership.checks import CheckReach
from services.membership.member_calls.models import MemberCall, next_call
from services.membership.member_calls.schemas import MemberCallRequest, MemberCallResponse
from services.membership.member_calls.welcomes import publish_welcomes
from services.membership.members.models import Member
from services.membership.personal_data.actors import acting_now
from services.membership.personal_data.vault import Vault


def record_call(
    session: Session, member: Member, request: MemberCallRequest
) -> tuple[MemberCall, bool]:
    """Store a phone call. Returns (call, created). The caller must have locked the member."""
    member.check_visible()
    check_not_future("called_on", request.called_on)

    def check() -> None:
        if member.status != "member":
            raise Conflict("The person is no longer a member.")
        check_not_before("called_on", request.called_on, member.joined_on, "the member joined")

    call = MemberCall(
        **vars(request),
        **acting_now(),
        member_id=member.id,
        paid_until=member.paid_until,
        call_again_on=next_call(request.called_on, request.answer),
        recorded_at=clock.now(),
        voided=False,
    )

    def is_replay(stored: MemberCall) -> bool:
        return stored.member_id == member.id and matches_request(stored, request)

    with publish_welcomes(session, member):
        return create_one(session, call, check=check, is_replay=is_replay)


def void_call(session: Session, call_id: UUID, must_reach: CheckReach) -> MemberCall:
    # A merge locks the member before the calls. The same order here avoids a deadlock.
    member = get_row(session, Member, get_row(session, MemberCall, call_id).member_id, lock=True)
    must_reach(member.unit)
    member.check_visible()
    call = get_row(session, MemberCall, call_id, lock=True)
    if call.member_id != member.id:
        raise Conflict("A merge has just moved the call to another member. Try again.")
    with publish_welcomes(session, member):
        call.voided = True
    return call


def export_calls(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(MemberCall).where(MemberCall.member_id == member_id)
    calls = session.scalars(query.order_by(MemberCall.recorded_at))
    return [vars(from_attributes(MemberCallResponse, call)) for call in calls]


def erase_calls(session: Session, member_id: UUID) -> None:
    session.execute(delete(MemberCall).where(MemberCall.member_id == member_id))


def reassign_calls(session: Session, from_id: UUID, into_id: UUID) -> None:
    of_member = update(MemberCall).where(MemberCall.member_id == from_id)
    session.execute(of_member.values(member_id=into_id))
