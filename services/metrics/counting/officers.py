"""Stores the roles that members hold, and counts the units in which each role is filled.

For example, a branch has one chair from 1 March to 1 June, and another from 1 May to 1 September.
The measure `roles.chair.branch` then gets +1 on 1 March and -1 on 1 September.

Events can arrive in any order, so one event does not tell how the count changes. `apply_officers`
therefore subtracts all that the stored roles counted before the events, and adds all that they
count afterwards.

Only the programme's own roles are counted here. BUILT_IN_ROLES, such as tasks and elected offices,
are not, but `leader_education` stores elected offices in the same table.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from uuid import UUID

from sqlalchemy import Index, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock
from infra.database.queries import rows_by_id
from infra.domain.organisation.held_roles import ElectedPeriod, RoleData
from infra.events.event import Event
from infra.programme.vocabulary import BUILT_IN_ROLES
from services.metrics.counting.counters import ROLES, Increment, reversed_increments
from services.metrics.counting.intervals import Interval, UnitStates, interval_steps, unit_states
from services.metrics.counting.measures import MeasureFamily

FILLED_ROLES = MeasureFamily(ROLES)


class CountedRole(ElectedPeriod, Base):
    """A role that a member holds, stored for counting.

    Member ids are stored only for elected roles. `holder_id` is the member id given in the event.
    `member_id` is the same, unless that member was merged. Then it is the surviving member's id.
    """

    __tablename__ = "counted_role"
    __table_args__ = (Index("ix_counted_role_unit_role", "unit", "role"),)

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID | None] = mapped_column(index=True)
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    holder_id: Mapped[UUID | None]


def lock_roles(session: Session) -> None:
    """Take the advisory lock that serialises changes to held roles until commit."""
    advisory_lock(session, AdvisoryLock.OFFICER_COUNTS)


def store_roles(
    session: Session,
    events: Sequence[Event[RoleData]],
    member_ids: Mapping[UUID, UUID] | None = None,
) -> None:
    """Store the events that start, end and void roles.

    Storing an event twice changes nothing. Who holds a role is stored only if `member_ids` is
    given. It maps the member ids in the events to their current ids after merges.
    """
    stored = rows_by_id(session, CountedRole, {event.data.role_id for event in events})
    for event in events:
        data = event.data
        held_role = stored.get(data.role_id)
        if held_role is None:
            held_role = CountedRole(id=data.role_id, unit=data.unit, role=data.role, revision=0)
            stored[held_role.id] = held_role
            session.add(held_role)
        is_valid_start = held_role.apply(event)
        if is_valid_start and member_ids is not None:
            held_role.holder_id = data.member_id
            held_role.member_id = member_ids[data.member_id]
    session.flush()


def apply_officers(session: Session, events: Sequence[Event[RoleData]]) -> list[Increment]:
    """Store the events about officers' roles, and return the changes to the filled-role counters.

    Roles that the party has not configured are counted too, so that configuring one later needs no
    recount. The caller must have locked the units.
    """
    officer_events = [event for event in events if event.data.role not in BUILT_IN_ROLES]
    if not officer_events:
        return []
    lock_roles(session)
    units = unit_states(session, {event.data.unit for event in officer_events})
    roles = {event.data.role for event in officer_events}
    before = units_with_officers(session, units, roles)
    store_roles(session, officer_events)
    after = units_with_officers(session, units, roles)
    return [*reversed_increments(before), *after]


def units_with_officers(
    session: Session, units: UnitStates, roles: Collection[str] | None = None
) -> list[Increment]:
    """Return counter changes: +1 on the day a unit fills a role, and -1 when it falls vacant.

    A unit's roles fall vacant when it closes. Without `roles`, all officers' roles are counted.
    """
    intervals: dict[tuple[str, str], list[Interval]] = defaultdict(list)
    column = CountedRole.role
    counted_condition = column.not_in(BUILT_IN_ROLES) if roles is None else column.in_(roles)
    query = select(
        CountedRole.unit, CountedRole.role, CountedRole.started_on, CountedRole.ended_on
    ).where(CountedRole.unit.in_(units), counted_condition)
    for unit, role, started_on, ended_on in session.execute(query):
        # A role has no start if it was voided, or if the event of its end arrived first.
        if started_on is not None:
            intervals[unit, role].append((started_on, units[unit].until(ended_on)))
    return [
        Increment(unit, FILLED_ROLES.of(f"{role}.{units[unit].kind}"), day, amount)
        for (unit, role), held in intervals.items()
        for day, amount in interval_steps(held)
    ]
