"""Moves the end of roles and mentorships, when a departure turns out to precede a transfer.

For example, Eva's role as treasurer ends on 3 January, because her branch is merged. Her death on
10 December is reported later, and the role then ends on that day. `original_ended_on` keeps
3 January, in case the departure is voided.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import Unit
from infra.programme.tree import Tree
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.transfers import LATEST_MEMBERSHIP_CONDITION
from services.membership.roles.corrections import correcting_role
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import (
    Mentorship,
    correct_mentorship_end,
    involved_condition,
)


def backdate_ends(session: Session, member_id: UUID, left_on: date) -> None:
    """End on `left_on` what ended later through the member's transfer or a unit's closing."""
    for period in _lock_ended_since(session, member_id, left_on):
        ended_on = max(left_on, period.started_on)
        if ended_on != period.ended_on and _has_ended_by_move(session, member_id, period):
            period.original_ended_on = period.ended_on
            _correct_end(session, period, ended_on)


def restore_ends(session: Session, member_id: UUID, left_on: date) -> None:
    """Undo `backdate_ends` for the departure on `left_on`."""
    for period in _lock_ended_since(session, member_id, left_on):
        if period.original_ended_on and period.ended_on == max(left_on, period.started_on):
            _correct_end(session, period, period.original_ended_on)
            period.original_ended_on = None


def backdate_roles_left_behind(
    session: Session, tree: Tree, member_id: UUID, unit: str, on: date
) -> None:
    """End the roles that a transfer to `unit` leaves behind, if a later merge has ended them."""
    for period in _lock_ended_since(session, member_id, on):
        ended_on = max(on, period.started_on)
        if isinstance(period, Mentorship) or tree.within(unit, period.unit):
            continue
        if ended_on != period.ended_on and _has_ended_by_move(session, member_id, period):
            _correct_end(session, period, ended_on)


def _lock_ended_since(session: Session, member_id: UUID, day: date) -> list[HeldRole | Mentorship]:
    roles = select(HeldRole).where(
        HeldRole.member_id == member_id, HeldRole.ended_on >= day, ~HeldRole.voided
    )
    mentorships = select(Mentorship).where(
        involved_condition(member_id), Mentorship.ended_on >= day
    )
    return [
        *session.scalars(roles.order_by(HeldRole.id).with_for_update()),
        *session.scalars(mentorships.order_by(Mentorship.id).with_for_update()),
    ]


def _has_ended_by_move(session: Session, member_id: UUID, period: HeldRole | Mentorship) -> bool:
    day = period.ended_on
    transfer_condition = exists().where(
        Transfer.member_id == member_id, LATEST_MEMBERSHIP_CONDITION, Transfer.on == day
    )
    closing_condition = exists().where(Unit.code == period.unit, ~Unit.open, Unit.valid_from == day)
    return bool(session.scalar(select(transfer_condition | closing_condition)))


def _correct_end(session: Session, period: HeldRole | Mentorship, ended_on: date) -> None:
    if isinstance(period, Mentorship):
        correct_mentorship_end(session, period, ended_on)
    else:
        with correcting_role(session, period):
            period.ended_on = ended_on
