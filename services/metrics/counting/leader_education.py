"""Applies events about elected offices, offers and merged members to leader education's counters.

`leader_increments` returns all that some members' stored offices and offers add to the counters.
Events can arrive in any order, so each `apply_...` function takes the same three steps:

1. It calls `leader_increments` for the affected members, and reverses the result.
2. It stores the events.
3. It calls `leader_increments` again, and returns both lists. What has not changed cancels out.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Base
from infra.domain.organisation.held_roles import RoleData, may_owe_training
from infra.domain.organisation.merges import Merge, MergeData, follow_merges, store_merges
from infra.events.event import Event
from services.metrics.counting.counters import DayCounter, Increment, reversed_increments
from services.metrics.counting.latest_state import store_latest
from services.metrics.counting.leader_counts import (
    DUE,
    OFFERED,
    TOOK_PART,
    CountedOffer,
    leader_increments,
)
from services.metrics.counting.officers import CountedRole, apply_officers, lock_roles, store_roles
from services.metrics.counting.schemas import ObligationData


class MergedMember(Merge, Base):
    __tablename__ = "metrics_merged_member"


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to its current id after merges."""
    ends = follow_merges(session, MergedMember, members)
    return {member_id: end.last_id for member_id, end in ends.items()}


def apply_roles(session: Session, events: Sequence[Event[RoleData]]) -> list[Increment]:
    """Store the events about roles, and return the increments of two counts that are based on them.

    `apply_officers` counts the units in which a role is filled, and this module counts elected
    members. A chair is in both counts, but a councillor only in the second.
    """
    elected = [event for event in events if may_owe_training(event.data)]
    if not elected:
        return apply_officers(session, events)
    lock_roles(session)
    current_ids = resolve_merged_ids(session, {event.data.member_id for event in elected})
    members = {*current_ids.values(), *_members_of_stored_roles(session, elected)}
    before = leader_increments(session, members)
    # `apply_officers` stores a chair's role without its holder. `store_roles` then adds the holder,
    # and also stores the offices that `apply_officers` does not count, such as a councillor's.
    filled_roles = apply_officers(session, events)
    store_roles(session, elected, current_ids)
    after = leader_increments(session, members)
    return [*filled_roles, *reversed_increments(before), *after]


def apply_offers(session: Session, events: Sequence[Event[ObligationData]]) -> list[Increment]:
    """Store events about obligations to offer leader education, and return the increments."""
    if not events:
        return []
    lock_roles(session)
    members = {event.data.member_id for event in events}
    before = leader_increments(session, members)
    store_latest(session, CountedOffer, events)
    after = leader_increments(session, members)
    return [*reversed_increments(before), *after]


def apply_merges(session: Session, merges: Sequence[Event[MergeData]]) -> list[Increment]:
    """Apply member merges to elected offices, and return the counter increments.

    A merge moves the duplicate's offices to the surviving member. Voiding the merge moves the
    offices back. Training offers are not moved.
    """
    lock_roles(session)
    named_ids = {
        member_id for merge in merges for member_id in (merge.data.member_id, merge.data.into_id)
    }
    survivors_before = resolve_merged_ids(session, named_ids).values()
    store_merges(session, MergedMember, merges)
    survivors_after = resolve_merged_ids(session, named_ids).values()
    members = {*named_ids, *survivors_before, *survivors_after}
    # Storing the merges changed no count, because the offices have not moved yet.
    before = leader_increments(session, members)
    new_holders = _move_offices_to_survivors(session, members)
    after = leader_increments(session, members | new_holders)
    return [*reversed_increments(before), *after]


def _move_offices_to_survivors(session: Session, members: Collection[UUID]) -> set[UUID]:
    """Make these members' offices follow the stored merges, and return who now has the offices.

    An office's `holder_id` is the member who was elected, and no merge changes it. Its `member_id`
    is the member for whom the office counts.
    """
    offices = session.scalars(select(CountedRole).where(CountedRole.member_id.in_(members))).all()
    holders = {office.holder_id for office in offices if office.holder_id is not None}
    current_ids = resolve_merged_ids(session, holders)
    for office in offices:
        if office.holder_id is not None:
            office.member_id = current_ids[office.holder_id]
    session.flush()
    return set(current_ids.values())


def recount_leaders(session: Session) -> list[Increment]:
    """Return the corrections that are needed if the programme's deadline for offers has changed.

    The caller must have locked the units.
    """
    lock_roles(session)
    holders = session.scalars(select(CountedRole.member_id).distinct())
    members = {member_id for member_id in holders if member_id is not None}
    counted = select(DayCounter.unit, DayCounter.measure, DayCounter.day, DayCounter.own).where(
        DayCounter.unit.in_(select(CountedRole.unit)),
        DayCounter.measure.in_((DUE, OFFERED, TOOK_PART)),
    )
    before = [Increment._make(row) for row in session.execute(counted)]
    return [*reversed_increments(before), *leader_increments(session, members)]


def _members_of_stored_roles(session: Session, events: Sequence[Event[RoleData]]) -> set[UUID]:
    """Return the member ids stored on the roles that these events refer to.

    A stored id can differ from the event's member id, because an earlier event may have named a
    different member.
    """
    ids = {event.data.role_id for event in events}
    query = select(CountedRole.member_id).where(CountedRole.id.in_(ids))
    return {member_id for member_id in session.scalars(query) if member_id is not None}
