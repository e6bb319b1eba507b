"""Leaving, transfers and rejoining, with their effects on roles, mentors and consents.

A change is normally published as one event. But news can come late, and contradict events that are
already published, as when a death in December is reported after a transfer in January. The change
is then made in `republishing_history`, which voids the member's events and publishes them again.

In both cases, the old values are remembered for the fee system, and the member gets a mail.

`republish_if_outdated` normally does nothing. After a failover, it publishes the member's history
again, because the database may have lost a correction that subscribers have seen.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Updated
from infra.events import outbox
from infra.programme.tree import Tree
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate, first_day
from infra.validation.schema import from_attributes
from services.membership.member_details.events import (
    DEPARTURE_REASONS,
    MemberJoined,
    MemberLeft,
    MemberTransferred,
)
from services.membership.member_details.member import Member, PastMembership, Transfer
from services.membership.member_details.schemas import Revised
from services.membership.member_details.transfers import (
    archive_later_transfers,
    find_unit_on,
    transfers_after,
    transfers_since_joining,
    update_moved_on,
)
from services.membership.register.fee_system.changes import note_membership
from services.membership.register.late_ends import backdate_ends, backdate_roles_left_behind
from services.membership.register.notices import with_notice
from services.membership.register.published_history import (
    republish_if_outdated,
    republishing_history,
)
from services.membership.register.union_contacts import erase_union_consent
from services.membership.roles.endings import end_roles
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.holders import check_may_change
from services.membership.roles.models import Period
from services.membership.roles.willingness import erase_consents
from services.membership.welcome.calls import publish_welcomes
from services.membership.welcome.contacts import erase_visibility
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from services.membership.welcome.mentorships import end_mentorships


@dataclass(frozen=True, kw_only=True)
class DepartureRequest(Revised):
    left_on: date
    """The day on which the member left, which is today or earlier."""
    reason: Annotated[str, ChoiceField(*DEPARTURE_REASONS)]
    """Why the member left."""


@dataclass(frozen=True, kw_only=True)
class TransferRequest(Revised):
    unit: UnitCode
    """The code of the member's new unit."""
    on: date
    """The day of the transfer."""


@dataclass(frozen=True, kw_only=True)
class RejoinRequest(Revised):
    unit: UnitCode
    joined_on: PartialDate
    """The first day of the membership, or only its month or year."""
    source: Annotated[str, ChoiceField(*SOURCES)]
    """How the person came to the party."""


def end_membership(
    session: Session, member: Member, request: DepartureRequest, *, who_unit: str | None = None
) -> Updated[Member]:
    """End a membership, along with the member's roles and mentorships.

    The departure counts for the unit that the member belonged to on its day. `has_changed` is False
    for a replayed request. The member must be locked.

    The audit log says in which unit the caller acted, which is normally the unit of their token.
    For a member who leaves on their own pages, pass the member's unit as `who_unit`.
    """
    left_on = request.left_on
    reason = request.reason
    if _has_ended_earlier_membership(session, member, request):
        return Updated(member, has_changed=False)
    if member.status != "member":
        # Here `leave` changes nothing. It raises Conflict unless the request is a replay.
        member.leave(left_on, reason)
        return Updated(member, has_changed=False)
    check_may_change(session, member)
    if transfers_after(session, member, left_on):
        # Subscribers have counted those transfers, and must take them back. The republished history
        # ends with the MemberLeft event.
        with republishing_history(session, member):
            member.leave(left_on, reason)
    else:
        republish_if_outdated(session, member)
        with _telling_fee_system_and_member(session, member):
            member.leave(left_on, reason)
        outbox.append(
            session,
            MemberLeft(
                member_id=member.id,
                unit=member.unit,
                left_on=left_on,
                reason=reason,
                revision=member.revision,
            ),
        )
    end_roles_and_mentorships(session, member.id, left_on, who_unit=who_unit)
    return Updated(member, has_changed=True)


def _has_ended_earlier_membership(
    session: Session, member: Member, request: DepartureRequest
) -> bool:
    """Return whether the request is a delayed retry from before the member rejoined."""
    if member.previous_left_on is None or request.left_on > member.previous_left_on:
        return False
    replay_condition = exists().where(
        PastMembership.member_id == member.id,
        PastMembership.left_on == request.left_on,
        PastMembership.reason == request.reason,
    )
    return bool(session.scalar(select(replay_condition)))


@contextmanager
def _telling_fee_system_and_member(session: Session, member: Member) -> Iterator[None]:
    """Remember the block's change of unit or dates for the fee system, and mail the member."""
    with note_membership(session, member), with_notice(session, member):
        yield


def end_roles_and_mentorships(
    session: Session, member_id: UUID, left_on: date, *, who_unit: str | None = None
) -> None:
    """End the open roles and mentorships of a member who leaves the party.

    The date is also stored in `ended_by_departure`, so that they can be reopened if the departure
    is undone.
    """
    held_roles = lock_open_roles(session, member_id)
    mentorships = lock_open_mentorships(session, member_id)
    # Roles that a transfer or a unit's closing ended after `left_on` now end on `left_on`.
    backdate_ends(session, member_id, left_on)
    end_roles(session, held_roles, left_on, who_unit=who_unit)
    end_mentorships(session, mentorships, left_on)
    periods: list[Period] = [*held_roles, *mentorships]
    for period in periods:
        period.ended_by_departure = left_on


def transfer_member(
    session: Session, tree: Tree, member: Member, request: TransferRequest
) -> Updated[Member]:
    """Move a member to another unit.

    `has_changed` is False for a replayed request. A transfer does not count as joining or leaving
    the party. The member keeps only the roles in the new unit and its ancestors.

    The member must be locked.
    """
    unit = request.unit
    on = request.on
    if _is_transfer_replay(session, member, request):
        return Updated(member, has_changed=False)
    check_may_change(session, member)
    member.check_transfer(tree, unit, on)
    if find_unit_on(session, member, on) == unit:
        raise Conflict("already_in_unit", "The member already belongs to this unit.")
    # If a merge of units has ended the member's roles after `on`, they now end on `on`.
    backdate_roles_left_behind(session, tree, member.id, unit, on)
    replaced = _find_replaced_transfers(session, member, request)
    if replaced:
        _replace_transfers(session, member, request, replaced)
    else:
        _add_transfer(session, member, request)
    held_roles = lock_open_roles(session, member.id)
    left_behind = [held_role for held_role in held_roles if held_role.unit not in tree.path(unit)]
    end_roles(session, left_behind, on)
    return Updated(member, has_changed=True)


def _is_transfer_replay(session: Session, member: Member, request: TransferRequest) -> bool:
    """Return whether the transfer is stored, and the member is still in its unit.

    Raises Conflict if the member has moved on, unless `revision` shows that the caller knows that.
    Otherwise a delayed retry would move the member back.
    """
    stored_condition = exists().where(
        Transfer.member_id == member.id, Transfer.to_unit == request.unit, Transfer.on == request.on
    )
    if not session.scalar(select(stored_condition)):
        return False
    if member.unit != request.unit and request.revision is None:
        raise Conflict(
            "stale_revision",
            "This transfer is already recorded, and the member has moved on since. "
            "To move the member back, send their current `revision`.",
        )
    return member.unit == request.unit


def _find_replaced_transfers(
    session: Session, member: Member, request: TransferRequest
) -> Sequence[Transfer]:
    """Return the stored transfers that the requested one shows to be wrong, oldest first.

    There are two cases:

    - The member moved from A to B on 5 May, and the request moves them back to A on 5 May.
    - The member was moved to B on 1 June, because A merged into B. The request says that they had
      already left A for C on 5 May. Only a merge of units can be dated after the request, because
      `check_transfer` refuses a day before any other transfer.
    """
    transfers = transfers_since_joining(session, member)
    for position, transfer in enumerate(transfers):
        is_undone = transfer.on == request.on and transfer.from_unit == request.unit
        if is_undone or transfer.on > request.on:
            return transfers[position:]
    return []


def _replace_transfers(
    session: Session, member: Member, request: TransferRequest, replaced: Sequence[Transfer]
) -> None:
    from_unit = replaced[0].from_unit
    with republishing_history(session, member):
        for transfer in replaced:
            session.delete(transfer)
        if from_unit != request.unit:
            session.add(
                Transfer(
                    member_id=member.id, from_unit=from_unit, to_unit=request.unit, on=request.on
                )
            )
        member.unit = request.unit
        update_moved_on(session, member)


def _add_transfer(session: Session, member: Member, request: TransferRequest) -> None:
    republish_if_outdated(session, member)
    transfer = Transfer(
        member_id=member.id, from_unit=member.unit, to_unit=request.unit, on=request.on
    )
    with _telling_fee_system_and_member(session, member):
        member.unit = request.unit
        member.moved_on = request.on
    session.add(transfer)
    outbox.append(session, from_attributes(MemberTransferred, transfer, revision=member.revision))


def rejoin_member(
    session: Session,
    tree: Tree,
    member: Member,
    request: RejoinRequest,
    *,
    imported: bool = False,
) -> Updated[Member]:
    """Readmit a former member.

    `has_changed` is False for a replayed request. The member must be locked. Set `imported` if the
    new membership comes from a file, so that no welcome mail is sent.
    """
    if _is_rejoin_replay(session, member, request):
        return Updated(member, has_changed=False)
    check_may_change(session, member)
    member.check_no_code_name()
    republish_if_outdated(session, member)
    past = _past_membership(session, member)
    # A welcome call counts for one membership, so `publish_welcomes` corrects the calls' events.
    with publish_welcomes(session, member), _telling_fee_system_and_member(session, member):
        member.rejoin(tree, request.unit, request.joined_on, request.source)
        session.add(past)
    # Transfers that are dated after the departure must not become part of the new membership.
    archive_later_transfers(session, member, past)
    # Consents ended when the member left. They were kept only in case the departure was voided.
    erase_consents(session, member.id)
    erase_union_consent(session, member.id)
    erase_visibility(session, member.id)
    event = from_attributes(
        MemberJoined,
        member,
        member_id=member.id,
        joined_on=member.joined,
        imported_on=member.imported_since(member.joined),
        rejoined=True,
        # None leaves an optional field out of the event.
        has_code_name=None,
        was_prospect=None,
        prospect_id=None,
        imported=imported or None,
    )
    outbox.append(session, event)
    return Updated(member, has_changed=True)


def copy_transfers(session: Session, duplicate: Member, member: Member) -> None:
    """Copy a duplicate's transfers to the locked member who has just rejoined in its place.

    For example, a former member was registered again by mistake, in branch A in March, and that
    duplicate moved to B in May. The member has just rejoined in B, as of March. With the copied
    transfer, the new membership begins in A instead, and moves to B in May.
    """
    transfers = transfers_after(session, duplicate, member.joined_on)
    if not transfers:
        return
    with republishing_history(session, member):
        member.joined_unit = transfers[0].from_unit
        for move in transfers:
            session.add(
                Transfer(
                    member_id=member.id, from_unit=move.from_unit, to_unit=move.to_unit, on=move.on
                )
            )
        update_moved_on(session, member)


def _past_membership(session: Session, member: Member) -> PastMembership:
    """Build the row that keeps a former member's ended membership when they rejoin."""
    query = select(func.max(PastMembership.number)).where(PastMembership.member_id == member.id)
    last_number = session.scalar(query) or 0
    return PastMembership(
        member_id=member.id,
        number=last_number + 1,
        unit=member.joined_unit,
        source=member.source,
        joined=member.joined,
        left_unit=find_unit_on(session, member, member.left_on or date.max),
        left_on=member.left_on,
        reason=member.departure_reason,
        unlisted_on=member.unlisted_on,
        is_fee_exempt=member.is_fee_exempt,
    )


def _is_rejoin_replay(session: Session, member: Member, request: RejoinRequest) -> bool:
    if member.previous_left_on is None:
        return False
    requested = (request.unit, request.joined_on, request.source)
    if requested == (member.joined_unit, member.joined, member.source):
        return True
    # Skip the first membership, because a rejoin request cannot have created it.
    earlier_condition = exists().where(
        PastMembership.member_id == member.id,
        PastMembership.number > 1,
        PastMembership.unit == request.unit,
        PastMembership.joined_on == first_day(request.joined_on),
        PastMembership.source == request.source,
    )
    return bool(session.scalar(select(earlier_condition)))
