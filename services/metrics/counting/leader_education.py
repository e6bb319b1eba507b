"""Counts members with an elected office, and how many of them were offered leader education.

The three measures are stocks: DUE counts the members in office, and OFFERED and TOOK_PART count
those among them who have had an offer or completed the course. A new officer is left out until
they have had an offer, or their deadline has passed. For example, with a deadline of six months:

    10 January    Anna is elected.              Nothing is counted yet.
    11 July       Her deadline has passed.      DUE +1
    1 September   She is offered the course.    OFFERED +1
    1 December    She leaves office.            DUE -1, OFFERED -1

Events can arrive in any order. Each `apply_...` function therefore subtracts all that the affected
members counted before the change, and adds all that they count afterwards.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date, timedelta
from typing import Self
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.database.queries import among_condition
from infra.domain.organisation.held_roles import RoleData, may_owe_training
from infra.domain.organisation.merges import Merge, MergeData, follow_merges, store_merges
from infra.domain.organisation.time_in_office import offer_deadlines
from infra.events.event import Event
from services.metrics.counting import obligations
from services.metrics.counting.counters import DayCounter, Increment, reversed_increments
from services.metrics.counting.latest_state import LatestState, store_latest
from services.metrics.counting.measures import Measure
from services.metrics.counting.obligations import CANCELLED_EVENT, LEADER_EDUCATION
from services.metrics.counting.officers import CountedRole, apply_officers, lock_roles, store_roles
from services.metrics.counting.schemas import ObligationData


class MergedMember(Merge, Base):
    __tablename__ = "metrics_merged_member"


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to its current id after merges."""
    ends = follow_merges(session, MergedMember, members)
    return {member_id: end.last_id for member_id, end in ends.items()}


DUE = obligations.DUE.of(LEADER_EDUCATION)
OFFERED = obligations.ON_TIME.of(LEADER_EDUCATION)
"""Includes late offers. It is stored as `.on_time`, which is every training goal's numerator."""
TOOK_PART = obligations.TOOK_PART.of(LEADER_EDUCATION)


class CountedOffer(LatestState):
    __tablename__ = "counted_offer"

    member_id: Mapped[UUID] = mapped_column(index=True)
    offered_on: Mapped[date | None]
    completed_on: Mapped[date | None]

    @classmethod
    def from_event(cls, event: Event[ObligationData]) -> Self:
        data = event.data
        return cls(
            id=data.obligation_id,
            version=data.version,
            member_id=data.member_id,
            offered_on=None if event.type == CANCELLED_EVENT else data.offered_on,
            completed_on=None if event.type == CANCELLED_EVENT else data.completed_on,
        )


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
    before = counted_leaders(session, members)
    # `apply_officers` stores a chair's role without its holder. `store_roles` then adds the holder,
    # and also stores the offices that `apply_officers` does not count, such as a councillor's.
    filled_roles = apply_officers(session, events)
    store_roles(session, elected, current_ids)
    after = counted_leaders(session, members)
    return [*filled_roles, *reversed_increments(before), *after]


def apply_offers(session: Session, events: Sequence[Event[ObligationData]]) -> list[Increment]:
    """Store events about obligations to offer leader education, and return the increments."""
    if not events:
        return []
    lock_roles(session)
    members = {event.data.member_id for event in events}
    before = counted_leaders(session, members)
    store_latest(session, CountedOffer, events)
    after = counted_leaders(session, members)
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
    before = counted_leaders(session, members)
    new_holders = _move_offices_to_survivors(session, members)
    after = counted_leaders(session, members | new_holders)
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
    return [*reversed_increments(before), *counted_leaders(session, members)]


def counted_leaders(session: Session, members: Collection[UUID]) -> list[Increment]:
    """Return everything that these members' stored offices and offers add to the counters."""
    first_days = _first_days(session, members)
    return [
        increment
        for member_id, offices in _offices(session, members).items()
        for increment in _increments(offices, first_days[member_id])
    ]


def _first_days(session: Session, members: Collection[UUID]) -> dict[UUID, dict[Measure, date]]:
    """Return the day of each member's first offer (OFFERED) and first completion (TOOK_PART)."""
    first_days: dict[UUID, dict[Measure, date]] = defaultdict(dict)
    query = select(CountedOffer.member_id, CountedOffer.offered_on, CountedOffer.completed_on)
    query = query.where(among_condition(session, CountedOffer.member_id, members))
    for member_id, offered_on, completed_on in session.execute(query):
        earliest = first_days[member_id]
        for measure, day in ((OFFERED, offered_on), (TOOK_PART, completed_on)):
            if day is not None:
                earliest[measure] = min(day, earliest.get(measure, day))
    return first_days


def _counted_on(
    day: date,
    offices: Sequence[CountedRole],
    first_days: dict[Measure, date],
    deadlines: dict[date, date],
) -> set[tuple[str, Measure]]:
    """Return the (unit, measure) pairs in which one member counts on `day`.

    A member with several offices is counted in the unit of the office that started first.
    `deadlines` maps the first day of each unbroken time in office to its deadline for an offer.
    """
    held_offices = [office for office in offices if office.is_held(day)]
    if not held_offices:
        return set()
    achieved = [measure for measure, first_day in first_days.items() if first_day <= day]
    in_office_since = max(start for start in deadlines if start <= day)
    can_still_be_offered = OFFERED not in achieved and day <= deadlines[in_office_since]
    if can_still_be_offered:
        return set()
    return {(held_offices[0].unit, measure) for measure in (DUE, *achieved)}


def _increments(
    offices: Sequence[CountedRole], first_days: dict[Measure, date]
) -> Iterator[Increment]:
    """Yield one member's increments, by visiting each day on which their counts can change."""
    deadlines = offer_deadlines(offices)
    days = {day for office in offices for day in office.change_days}
    days.update(first_days.values())
    days.update(deadline + timedelta(days=1) for deadline in deadlines.values())
    before: set[tuple[str, Measure]] = set()
    for day in sorted(days):
        after = _counted_on(day, offices, first_days, deadlines)
        yield from (Increment(unit, measure, day, -1) for unit, measure in before - after)
        yield from (Increment(unit, measure, day, 1) for unit, measure in after - before)
        before = after


def _offices(session: Session, members: Collection[UUID]) -> dict[UUID, list[CountedRole]]:
    """Return each member's elected offices, in the order in which they started."""
    offices: dict[UUID, list[CountedRole]] = defaultdict(list)
    query = select(CountedRole).where(among_condition(session, CountedRole.member_id, members))
    for office in session.scalars(query.order_by(CountedRole.started_on, CountedRole.id)):
        if office.member_id is not None:
            offices[office.member_id].append(office)
    return offices


def _members_of_stored_roles(session: Session, events: Sequence[Event[RoleData]]) -> set[UUID]:
    """Return the member ids stored on the roles that these events refer to.

    A stored id can differ from the event's member id, because an earlier event may have named a
    different member.
    """
    ids = {event.data.role_id for event in events}
    query = select(CountedRole.member_id).where(CountedRole.id.in_(ids))
    return {member_id for member_id in session.scalars(query) if member_id is not None}
