from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import ColumnElement, delete, exists, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import upsert_all
from infra.errors import Conflict
from infra.validation.date_checks import check_not_future
from infra.validation.schema import from_attributes
from services.membership.fee_calls.models import FeeCall, next_call
from services.membership.fee_calls.schemas import FeeCallRequest, FeeCallResponse
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault


def record_call(session: Session, member: Member, request: FeeCallRequest) -> FeeCall:
    """Store a phone call about the member's fee, replacing the previous call.

    The caller must have locked the member.
    """
    if member.status != "member" or member.paid_until is None:
        raise Conflict("The person is not a member with a recorded payment, so no fee runs out.")
    check_not_future("called_on", request.called_on)
    row = {
        "member_id": member.id,
        "paid_until": member.paid_until,
        "called_on": request.called_on,
        "answer": request.answer,
        "call_again_on": next_call(request.called_on, request.answer),
    }
    upsert_all(session, FeeCall, [row], "paid_until", "called_on", "answer", "call_again_on")
    return FeeCall(**row)


def fee_calls(session: Session, member_ids: Collection[UUID]) -> dict[UUID, FeeCall]:
    """Return each member's latest call about their current fee period."""
    query = select(FeeCall).join(Member, Member.id == FeeCall.member_id)
    about_fee = FeeCall.member_id.in_(member_ids) & (FeeCall.paid_until == Member.paid_until)
    return {call.member_id: call for call in session.scalars(query.where(about_fee))}


def needs_no_call() -> ColumnElement[bool]:
    """Build a filter for members whose next phone call about the fee is not due yet.

    The filter excludes members who were called today, so that they stay on today's call list.
    """
    return exists().where(
        FeeCall.member_id == Member.id,
        FeeCall.paid_until == Member.paid_until,
        FeeCall.called_on < clock.today(),
        FeeCall.call_again_on > clock.today(),
    )


def export_fee_call(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    call = session.get(FeeCall, member_id)
    return [] if call is None else [vars(from_attributes(FeeCallResponse, call))]


def erase_fee_call(session: Session, member_id: UUID) -> None:
    session.execute(delete(FeeCall).where(FeeCall.member_id == member_id))
