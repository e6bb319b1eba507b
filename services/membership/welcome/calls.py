"""Records phone calls to members, and publishes an event when a new member is called in time.

Two rules apply to the welcome call. The party has kept its promise once it has tried to call before
the deadline, even without a reply, and `MemberWelcomed` reports that. But the member stays on the
call list until somebody has talked to them (TALKED_ANSWERS).

For example, Anna joins on 1 May, and must be called within seven days. A call without a reply on
3 May publishes `MemberWelcomed`, and she is called again from 5 May. If the first call is voided,
and no other was in time, `WelcomeVoided` takes the event back.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import cache
from typing import Annotated, NamedTuple
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    ForeignKey,
    String,
    and_,
    delete,
    exists,
    false,
    func,
    select,
    tuple_,
    update,
)
from sqlalchemy.orm import Mapped, Session, aliased, mapped_column

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Created, UtcDateTime
from infra.database.change_log import ActorMixin
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.domain.date_checks import check_not_before, check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import WELCOME_CALL
from infra.validation.fields import ChoiceField, NewId, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import from_attributes
from services.membership.events import MembershipEvent
from services.membership.member_details.access_log import current_actor_columns
from services.membership.member_details.confirmation import confirm_member, withdraw_ground
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.vault import Vault

DAYS_TO_NEXT_CALL = {
    "reached": 14,
    "will_pay": 14,
    "later": 7,
    "no_reply": 2,
    "wants_to_leave": None,
}
"""Maps a phone call's outcome to the days until the next call, or None for no more calls."""


ANSWERS = tuple(DAYS_TO_NEXT_CALL)

TALKED_ANSWERS = ("reached", "will_pay", "wants_to_leave")
"""The call outcomes that complete a welcome call. After any other, the member is called again."""


_NO_CALL_PROMISED = timedelta(0)


def _welcome_deadline() -> timedelta:
    obligation = PROGRAMME.obligations.get(WELCOME_CALL)
    if obligation is None or obligation.within_days is None:
        return _NO_CALL_PROMISED
    return timedelta(days=obligation.within_days)


WELCOME_WITHIN = _welcome_deadline()
"""How soon after joining a member must be phoned, or zero if the party promises no such call."""


class MemberCall(ActorMixin, Replayable):
    """A phone call to welcome a member, or to remind them of the fee.

    `paid_until` is the fee's expiry date at the time of the call, so that the call lists can ignore
    the call once the member pays again. `within_days` is the welcome deadline that applied at the
    time, so that changing the deadline does not affect earlier calls.
    """

    __tablename__ = "member_call"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), index=True)
    paid_until: Mapped[date | None]
    called_on: Mapped[date]
    answer: Mapped[str] = mapped_column(String(20))
    call_again_on: Mapped[date | None] = mapped_column(index=True)
    # None if the party promised no welcome call at the time.
    within_days: Mapped[int | None]
    recorded_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided: Mapped[bool] = mapped_column(server_default=false())


def next_call(called_on: date, answer: str) -> date | None:
    days = DAYS_TO_NEXT_CALL[answer]
    return None if days is None else called_on + timedelta(days=days)


@dataclass(frozen=True, kw_only=True)
class MemberCallRequest:
    id: NewId = field(default_factory=new_id)
    called_on: date
    answer: Annotated[str, ChoiceField(*ANSWERS)]


@dataclass(frozen=True, kw_only=True)
class MemberCallResponse(MemberCallRequest):
    """A phone call to a member.

    `call_again_on` is null if the member wants to leave the party.
    """

    call_again_on: date | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class MemberWelcomed(MembershipEvent, subject="member/{member_id}"):
    """A new member got their welcome call before the deadline, whether or not they answered.

    `unit` and `joined_on` are where and when the membership began. A membership has at most one
    welcome that counts, and none if its source is `import`.

    This event is published again after `welcome_voided`, if a correction, an undone merge or
    another call makes the membership count as welcomed.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date


@dataclass(frozen=True, kw_only=True)
class WelcomeVoided(MembershipEvent, subject="member/{member_id}"):
    """A welcome call no longer counts, as it was voided or the membership was corrected or merged.

    Subscribers should undo one `member_welcomed` with the same fields.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date


def record_call(
    session: Session, member: Member, request: MemberCallRequest
) -> Created[MemberCall]:
    """Store a phone call. The caller must have locked the member."""
    check_not_future("called_on", request.called_on)

    def check() -> None:
        if member.status != "member":
            raise Conflict("not_current_member", "The person is no longer a member.")
        member.check_no_code_name()
        check_not_before("called_on", request.called_on, member.joined_on, "the member joined")

    is_call_promised = WELCOME_WITHIN != _NO_CALL_PROMISED
    call = MemberCall(
        **vars(request),
        **current_actor_columns(),
        member_id=member.id,
        paid_until=member.paid_until,
        call_again_on=next_call(request.called_on, request.answer),
        within_days=WELCOME_WITHIN.days if is_call_promised else None,
        recorded_at=clock.now(),
        voided=False,
    )

    def is_replay(stored: MemberCall) -> bool:
        return matches_request(stored, request, member_id=member.id)

    with publish_welcomes(session, member):
        created = create_one(session, call, check=check, is_replay=is_replay)
    if created.is_new and request.answer in TALKED_ANSWERS:
        confirm_member(session, member, str(call.id))
    return created


def void_call(session: Session, member: Member, call: MemberCall) -> None:
    """Void a call, so that the previous one is the latest again. Lock the member and the call."""
    with publish_welcomes(session, member):
        call.voided = True
    withdraw_ground(session, member, str(call.id))


def export_calls(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Export the member's calls. Every export function gets the vault, but calls need none."""
    query = select(MemberCall).where(MemberCall.member_id == member_id)
    calls = session.scalars(query.order_by(MemberCall.recorded_at))
    return [vars(from_attributes(MemberCallResponse, call)) for call in calls]


def erase_calls(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(MemberCall).where(MemberCall.member_id.in_(member_ids)))


def reassign_calls(session: Session, from_id: UUID, into_id: UUID) -> None:
    of_member = update(MemberCall).where(MemberCall.member_id == from_id)
    session.execute(of_member.values(member_id=into_id))


@contextmanager
def publish_welcomes(session: Session, *members: Member) -> Iterator[None]:
    """Publish MemberWelcomed and WelcomeVoided for the changes made in the `with` block.

    Use it around every change to a member's phone calls or memberships, except erasure, which must
    not change the statistics. The caller must hold the row locks on the members.
    """
    before = Counter(welcome for member in members for welcome in _welcomes(session, member))
    yield
    session.flush()
    after = Counter(welcome for member in members for welcome in _welcomes(session, member))
    lost = (before - after).elements()
    gained = (after - before).elements()
    voided = [WelcomeVoided(**vars(welcome)) for welcome in lost]
    outbox.append(session, *voided, *gained)


class _Membership(NamedTuple):
    """A member's latest membership or an earlier one, with the unit in which it began."""

    unit: str
    joined: PartialDate | None
    source: str
    left_on: date | None


def _welcomes(session: Session, member: Member) -> list[MemberWelcomed]:
    """Return an event for each of the member's memberships that had a call before its deadline."""
    query = select(MemberCall.called_on, MemberCall.within_days).filter_by(member_id=member.id)
    rows = session.execute(query.where(~MemberCall.voided))
    calls = [(called_on, within_days) for called_on, within_days in rows if within_days]
    if not calls:
        return []
    welcomes = []
    for membership in _memberships(session, member):
        joined_on = membership.joined
        if not isinstance(joined_on, date):
            # At most the month or year of joining is known, so there is no deadline.
            continue
        if _began_outside_samtal(member, membership):
            continue
        if any(0 <= (day - joined_on).days <= within_days for day, within_days in calls):
            welcome = MemberWelcomed(member_id=member.id, unit=membership.unit, joined_on=joined_on)
            welcomes.append(welcome)
    return welcomes


def _memberships(session: Session, member: Member) -> list[_Membership]:
    latest = _Membership(member.joined_unit, member.joined, member.source, member.left_on)
    past_rows = session.scalars(select(PastMembership).filter_by(member_id=member.id))
    earlier = [_Membership(past.unit, past.joined, past.source, past.left_on) for past in past_rows]
    return [latest, *earlier]


def _began_outside_samtal(member: Member, membership: _Membership) -> bool:
    """Return whether the membership came from another register, so that no welcome is counted."""
    began_before_import = member.imported_since(membership.joined) is not None
    # A membership that had already ended when it was imported has no events at all.
    is_imported_history = not member.is_published(membership.left_on)
    return membership.source == "import" or began_before_import or is_imported_history


def latest_calls(session: Session, member_ids: Collection[UUID]) -> dict[UUID, MemberCall]:
    """Return the latest call to each member, ignoring calls before they joined or last paid."""
    query = select(MemberCall).join(Member, Member.id == MemberCall.member_id)
    calls = session.scalars(
        query.where(MemberCall.member_id.in_(member_ids), latest_call_condition())
    )
    return {call.member_id: call for call in calls}


def calls_since_joining(session: Session, member: Member) -> Sequence[MemberCall]:
    """Return the phone calls to the member since they last joined the party, oldest first."""
    query = select(MemberCall).where(
        MemberCall.member_id == member.id,
        MemberCall.called_on >= member.joined_on,
        ~MemberCall.voided,
    )
    return session.scalars(query.order_by(MemberCall.called_on, MemberCall.recorded_at)).all()


@cache  # Building an alias takes milliseconds, and every officer's page counts the calls.
def talked_condition() -> ColumnElement[bool]:
    """SQL condition: the member has answered a call since they joined."""
    call = aliased(MemberCall)
    return exists().where(
        call.member_id == Member.id,
        call.called_on >= Member.joined_on,
        call.answer.in_(TALKED_ANSWERS),
        ~call.voided,
    )


@cache
def latest_call_condition() -> ColumnElement[bool]:
    """SQL condition: the phone call is the latest to the member since they joined or last paid.

    The query must select from both MemberCall and the call's Member.
    """
    other = aliased(MemberCall)
    # Count the later calls, because for NOT EXISTS, PostgreSQL would read every recorded call.
    later_calls = select(func.count()).where(
        other.member_id == MemberCall.member_id,
        ~other.voided,
        tuple_(other.called_on, other.recorded_at, other.id)
        > tuple_(MemberCall.called_on, MemberCall.recorded_at, MemberCall.id),
    )
    return and_(
        ~MemberCall.voided,
        later_calls.correlate(MemberCall).scalar_subquery() == 0,
        MemberCall.called_on >= Member.joined_on,
        # The call stores the member's `paid_until`, so a later payment makes the two differ.
        MemberCall.paid_until.is_not_distinct_from(Member.paid_until),
    )
