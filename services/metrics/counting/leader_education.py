"""Counts members with an elected office, and how many of them were offered leadership training."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date
from typing import NamedTuple, Self
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.domain.organisation.held_roles import RoleData, has_expired, may_owe_training
from infra.domain.organisation.merges import Merge, MergeData, follow_merges, store_merges
from infra.events.event import Event
from services.metrics.counting import obligations
from services.metrics.counting.counters import Increment, reversed_increments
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


class ElectedOffice(NamedTuple):
    """An elected office that a member holds. Instances sort by start date, earliest first."""

    started_on: date
    id: UUID
    unit: str
    ended_on: date | None
    term_changes: list[date]

    def is_held(self, day: date) -> bool:
        is_open = self.started_on <= day and (self.ended_on is None or day < self.ended_on)
        return is_open and not has_expired(self.term_changes, day)


def apply_roles(session: Session, events: Sequence[Event[RoleData]]) -> list[Increment]:
    """Store the events about roles, and return the changes to filled roles and elected members."""
    elected = [event for event in events if may_owe_training(event.data)]
    if not elected:
        return apply_officers(session, events)
    lock_roles(session)
    current_ids = resolve_merged_ids(session, {event.data.member_id for event in elected})
    members = {*current_ids.values(), *_holders(session, elected)}
    before = counted_leaders(session, members)
    # Both counts read an elected officer's row, so each must be taken before the row changes.
    filled = apply_officers(session, events)
    store_roles(session, elected, current_ids)
    return [*filled, *reversed_increments(before), *counted_leaders(session, members)]


def apply_offers(session: Session, events: Sequence[Event[ObligationData]]) -> list[Increment]:
    offers = [event for event in events if event.data.kind == LEADER_EDUCATION]
    if not offers:
        return []
    lock_roles(session)
    members = {event.data.member_id for event in offers}
    before = counted_leaders(session, members)
    store_latest(session, CountedOffer, offers)
    return [*reversed_increments(before), *counted_leaders(session, members)]


def apply_merges(session: Session, merges: Sequence[Event[MergeData]]) -> list[Increment]:
    """Apply member merges to elected offices, and return the counter increments.

    A merge moves the duplicate's offices to the surviving member. Voiding the merge moves the
    offices back. Training offers are not moved.
    """
    lock_roles(session)
    merged = {
        member_id for merge in merges for member_id in (merge.data.member_id, merge.data.into_id)
    }
    members = {*merged, *resolve_merged_ids(session, merged).values()}
    store_merges(session, MergedMember, merges)
    members |= set(resolve_merged_ids(session, merged).values())
    before = counted_leaders(session, members)
    offices = session.scalars(select(CountedRole).where(CountedRole.member_id.in_(members))).all()
    for office in offices:
        office.holder_id = office.holder_id or office.member_id
    holders = {office.holder_id for office in offices if office.holder_id is not None}
    current_ids = resolve_merged_ids(session, holders)
    for office in offices:
        office.member_id = office.holder_id and current_ids[office.holder_id]
    session.flush()
    after = counted_leaders(session, members | set(current_ids.values()))
    return [*reversed_increments(before), *after]


def counted_leaders(session: Session, members: Collection[UUID]) -> list[Increment]:
    """Return everything that these members' stored offices and offers add to the counters."""
    first_days: dict[UUID, dict[Measure, date]] = defaultdict(dict)
    query = select(CountedOffer.member_id, CountedOffer.offered_on, CountedOffer.completed_on)
    for member_id, *days in session.execute(query.where(CountedOffer.member_id.in_(members))):
        first = first_days[member_id]
        for measure, day in zip((OFFERED, TOOK_PART), days, strict=True):
            if day is not None:
                first[measure] = min(day, first.get(measure, day))
    return [
        increment
        for member_id, offices in _offices(session, members).items()
        for increment in _increments(sorted(offices), first_days[member_id])
    ]


def _increments(
    offices: Sequence[ElectedOffice], first_days: dict[Measure, date]
) -> Iterator[Increment]:
    """Yield increments that count a member once while they hold any elected office.

    A member with several offices is counted in the unit of the office that started first.
    """

    def measures_on(day: date) -> set[tuple[str, Measure]]:
        unit = next((office.unit for office in offices if office.is_held(day)), None)
        if unit is None:
            return set()
        reached = [measure for measure, first in first_days.items() if first <= day]
        return {(unit, measure) for measure in (DUE, *reached)}

    days = {day for office in offices for day in (office.started_on, office.ended_on)}
    days.update(first_days.values(), *(office.term_changes for office in offices))
    before: set[tuple[str, Measure]] = set()
    for day in sorted(day for day in days if day is not None):
        after = measures_on(day)
        yield from (Increment(unit, measure, day, -1) for unit, measure in before - after)
        yield from (Increment(unit, measure, day, 1) for unit, measure in after - before)
        before = after


def _offices(session: Session, members: Collection[UUID]) -> dict[UUID, list[ElectedOffice]]:
    offices: dict[UUID, list[ElectedOffice]] = defaultdict(list)
    for row in session.scalars(select(CountedRole).where(CountedRole.member_id.in_(members))):
        if row.member_id is not None and row.started_on is not None:
            office = ElectedOffice(row.started_on, row.id, row.unit, row.ended_on, row.term_days)
            offices[row.member_id].append(office)
    return offices


def _holders(session: Session, events: Sequence[Event[RoleData]]) -> set[UUID]:
    """Return the member ids stored on the roles that these events refer to.

    A stored id can differ from the event's member id, because an earlier event may have named a
    different member.
    """
    ids = {event.data.role_id for event in events}
    query = select(CountedRole.member_id).where(CountedRole.id.in_(ids))
    return {member_id for member_id in session.scalars(query) if member_id is not None}
