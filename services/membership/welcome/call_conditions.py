"""The SQL conditions for whether a person needs a call, and whether they may be called today.

After a call, a person is not called again during a pause, which depends on their answer
(DAYS_TO_NEXT_CALL). For example, Anna does not reply on 3 May, so she is called again on 5 May.
A member's call stores that day in `call_again_on`, whereas a prospect's pause is computed.
"""

from datetime import timedelta
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Select,
    and_,
    case,
    exists,
    false,
    func,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import aliased

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.schema import not_none
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.contact_flags import calls_refused_condition
from services.membership.member_details.member import Member
from services.membership.welcome.calls import (
    DAYS_TO_NEXT_CALL,
    WELCOME_WITHIN,
    MemberCall,
    latest_call_condition,
    talked_condition,
)
from services.membership.welcome.onboarding import STEPS, OwedTraining

WELCOME_DAYS = max(30, 2 * WELCOME_WITHIN.days)
"""How long after joining a member is listed for the welcome call."""

Statement = Select[*tuple[Any, ...]]

# Every call has a day for the next call, unless its answer was `wants_to_leave`.
WANTS_TO_LEAVE_CONDITION = MemberCall.call_again_on.is_(None)


def awaiting_welcome_condition() -> ColumnElement[bool]:
    """SQL condition: the member is new, accepts calls, and has not yet answered a welcome call."""
    is_call_promised = bool(WELCOME_WITHIN)
    if not is_call_promised:
        return false()
    since = clock.today() - timedelta(days=WELCOME_DAYS)
    return and_(
        Member.joined_on >= since,
        Member.joined_precision == "day",
        ~Member.has_code_name,
        Member.status == "member",
        ~talked_condition(),
        ~calls_refused_condition(Member.id),
    )


def awaiting_offer_condition() -> ColumnElement[bool]:
    """SQL condition: the party owes the member a course, and has not yet offered it.

    It also holds on the day of joining, until the training service has reported what is owed.
    """
    # STEPS has the courses that new members can be owed, of which a programme may require none.
    kinds = STEPS.keys() & PROGRAMME.obligations.keys()
    if not kinds:
        return false()
    owed = aliased(OwedTraining)
    not_offered_condition = exists().where(
        owed.member_id == Member.id, owed.kind.in_(kinds), owed.offered_on.is_(None)
    )
    # Count the rows, because for NOT EXISTS, PostgreSQL would read those of every member.
    owed_count = select(func.count()).where(owed.member_id == Member.id).scalar_subquery()
    just_joined_condition = and_(Member.joined_on == clock.today(), owed_count == 0)
    return or_(just_joined_condition, not_offered_condition)


def call_allowed_condition() -> ColumnElement[bool]:
    """SQL condition: the member accepts calls, is not leaving, and is in no pause after a call."""
    leaving = select_latest_calls(WANTS_TO_LEAVE_CONDITION)
    paused = select_latest_calls(MemberCall.call_again_on > clock.today())
    not_to_call = union_all(leaving, paused).subquery()
    return and_(Member.id.not_in(select(not_to_call.c.id)), ~calls_refused_condition(Member.id))


def select_latest_calls(
    next_call_condition: ColumnElement[bool], *member_conditions: ColumnElement[bool]
) -> Statement:
    """Select (day, member id) of members' latest calls, filtered by the given SQL conditions."""
    # Use EXISTS, because a join would make SQLite read all members instead of these few calls.
    listed_member_condition = exists().where(
        Member.id == MemberCall.member_id, latest_call_condition(), *member_conditions
    )
    calls = select(MemberCall.called_on.label("day"), MemberCall.member_id.label("id"))
    return calls.where(next_call_condition, listed_member_condition.correlate(MemberCall))


def prospect_paused_condition() -> ColumnElement[bool]:
    """SQL condition: it is too soon to call the prospect again, unless they got in touch since."""
    today = clock.today()
    cutoff_after_later = today - timedelta(days=not_none(DAYS_TO_NEXT_CALL["later"]))
    cutoff_after_no_reply = today - timedelta(days=not_none(DAYS_TO_NEXT_CALL["no_reply"]))
    cutoff = case((Prospect.answer == "later", cutoff_after_later), else_=cutoff_after_no_reply)
    # `heard_on` is the day of the latest call or consent, so it is after the latest call only if
    # the prospect has since sent a new form, or been registered again.
    silent_since_call_condition = Prospect.last_asked_on >= Prospect.heard_on
    return and_(
        Prospect.last_asked_on.is_not(None),
        silent_since_call_condition,
        Prospect.last_asked_on > cutoff,
    )
