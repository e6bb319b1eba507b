from collections.abc import Collection, Sequence
from functools import cache
from uuid import UUID

from sqlalchemy import ColumnElement, and_, exists, select, tuple_
from sqlalchemy.orm import Session, aliased

from services.membership.member_calls.models import TALKED_ANSWERS, MemberCall
from services.membership.members.models import Member


def latest_calls(session: Session, member_ids: Collection[UUID]) -> dict[UUID, MemberCall]:
    """Return each member's latest call since they joined or last paid."""
    query = select(MemberCall).join(Member, Member.id == MemberCall.member_id)
    calls = session.scalars(query.where(MemberCall.member_id.in_(member_ids), is_latest_call()))
    return {call.member_id: call for call in calls}


def calls_since_joining(session: Session, member: Member) -> Sequence[MemberCall]:
    """Return the calls of the member's latest membership, oldest first."""
    query = select(MemberCall).where(
        MemberCall.member_id == member.id,
        MemberCall.called_on >= member.joined_on,
        ~MemberCall.voided,
    )
    return session.scalars(query.order_by(MemberCall.called_on, MemberCall.recorded_at)).all()


def has_talked() -> ColumnElement[bool]:
    """SQL condition: a call has reached the member since they joined."""
    call = aliased(MemberCall)
    return exists().where(
        call.member_id == Member.id,
        call.called_on >= Member.joined_on,
        call.answer.in_(TALKED_ANSWERS),
        ~call.voided,
    )


@cache  # Building an alias takes milliseconds, and every officer's page counts the calls.
def is_latest_call() -> ColumnElement[bool]:
    """SQL condition: the call is the member's latest since they joined or last paid."""
    other = aliased(MemberCall)
    is_superseded = exists().where(
        other.member_id == MemberCall.member_id,
        ~other.voided,
        tuple_(other.called_on, other.recorded_at, other.id)
        > tuple_(MemberCall.called_on, MemberCall.recorded_at, MemberCall.id),
    )
    return and_(
        ~MemberCall.voided,
        ~is_superseded.correlate(MemberCall),
        MemberCall.called_on >= Member.joined_on,
        MemberCall.paid_until.is_not_distinct_from(Member.paid_until),
    )
