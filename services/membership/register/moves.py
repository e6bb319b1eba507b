"""Transfers a member to another unit, and ends the roles and mentorships that they leave behind.

A transfer is normally published as one event. If it contradicts transfers that are already
published, it is made in `republishing_history`, which voids the member's events and publishes them
again, and also tells the fee system and the member.

`note_membership` remembers the old values for the fee system, and `with_notice` mails the member.
`republish_if_outdated` does nothing, except after a failover that may have lost a correction.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.revisions import Revised
from infra.events import outbox
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from infra.validation.schema import from_attributes
from services.membership.member_details.events import MemberTransferred
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.transfers import (
    after_past_departure_condition,
    find_unit_on,
    transfers_since_joining,
    update_moved_on,
)
from services.membership.register.fee_system.changes import note_membership
from services.membership.register.late_ends import backdate_roles_left_behind
from services.membership.register.notices import with_notice
from services.membership.register.published_history import (
    republish_if_outdated,
    republishing_history,
)
from services.membership.roles.endings import end_roles
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.holders import check_may_change
from services.membership.roles.member_changes import Refusals, resume_roles_left_behind
from services.membership.welcome.mentorship_upkeep import (
    end_mentorships_left_behind,
    lock_open_mentorships,
    resume_mentorships,
)


@dataclass(frozen=True, kw_only=True)
class TransferRequest(Revised):
    unit: UnitCode
    """The code of the member's new unit."""
    on: date
    """The day of the transfer."""


@dataclass(frozen=True)
class Moved:
    """The member, and the roles and mentorships that a move back could not reopen."""

    value: Member
    has_changed: bool
    refusals: Refusals = field(default_factory=dict)


def transfer_member(
    session: Session, tree: Tree, member: Member, request: TransferRequest
) -> Moved:
    """Move a member to another unit.

    `has_changed` is False for a replayed request. A transfer does not count as joining or leaving
    the party. The member keeps only the roles in the new unit and its ancestors. A move back on
    the same day undoes the transfer, and reopens the roles and mentorships that it ended.

    The member must be locked.
    """
    unit = request.unit
    on = request.on
    if _is_transfer_replay(session, member, request) or _is_undo_replay(session, member, request):
        return Moved(member, has_changed=False)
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
    for held_role in left_behind:
        held_role.transferred_on = on
    end_mentorships_left_behind(session, tree, lock_open_mentorships(session, member.id), on)
    if not replaced:
        return Moved(member, has_changed=True)
    refusals = resume_roles_left_behind(session, tree, member.id, unit, [on])
    refusals |= resume_mentorships(session, tree, member.id, on)
    return Moved(member, has_changed=True, refusals=refusals)


def _is_transfer_replay(session: Session, member: Member, request: TransferRequest) -> bool:
    """Return whether the transfer is stored, and the member is still in its unit.

    Raises Conflict if the member has moved on, unless `revision` shows that the caller knows that.
    Otherwise a delayed retry would move the member back.
    """
    stored_condition = exists().where(
        Transfer.member_id == member.id,
        Transfer.to_unit == request.unit,
        Transfer.on == request.on,
        ~after_past_departure_condition(),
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


def _is_undo_replay(session: Session, member: Member, request: TransferRequest) -> bool:
    """Return whether the member has been moved back as requested, since the caller read them.

    A move back on the same day deletes the transfer, so only the outdated `revision` shows it.
    """
    if request.revision in (None, revision_of(member)) or member.status != "member":
        return False
    return member.unit == request.unit == find_unit_on(session, member, request.on)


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
    with note_membership(session, member), with_notice(session, member):
        member.unit = request.unit
        member.moved_on = request.on
    session.add(transfer)
    outbox.append(
        session, from_attributes(MemberTransferred, transfer, revision=member.event_revision)
    )
