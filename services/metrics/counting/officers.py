"""Stores assignments, and counts the units that have each kind of officer."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from uuid import UUID

from sqlalchemy import Index, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, advisory_lock
from infra.database.queries import rows_by_id
from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, AssignmentTerm
from services.metrics.counting.counters import Increment, reversed_increments
from services.metrics.counting.intervals import Interval, UnitStates, interval_steps, unit_states

ASSIGNMENTS_LOCK = 20181231


class Assignment(AssignmentTerm, Base):
    """A member's assignment to a role, stored for counting.

    Member ids are stored only for elected posts. `holder_id` is the member id given in the event.
    `member_id` is the same, unless that member was merged. Then it is the surviving member's id.
    """

    __tablename__ = "counted_assignment"
    __table_args__ = (Index("ix_counted_assignment_unit_role", "unit", "role"),)

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID | None] = mapped_column(index=True)
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    holder_id: Mapped[UUID | None]


def lock_assignments(session: Session) -> None:
    """Take the advisory lock that serialises assignment changes until commit."""
    advisory_lock(session, ASSIGNMENTS_LOCK)


def store_assignments(
    session: Session,
    events: Sequence[Event[AssignmentData]],
    member_ids: Mapping[UUID, UUID] | None = None,
) -> None:
    """Store assignment start, end and void events.

    `member_ids` maps the member ids in the events to their current ids after merges.
    """
    stored = rows_by_id(session, Assignment, {event.data.assignment_id for event in events})
    for event in events:
        data = event.data
        assignment = stored.get(data.assignment_id)
        if assignment is None:
            assignment = Assignment(
                id=data.assignment_id, unit=data.unit, role=data.role, revision=0
            )
            stored[assignment.id] = assignment
            session.add(assignment)
        if assignment.apply(event) and member_ids is not None:
            assignment.holder_id = data.member_id
            assignment.member_id = member_ids[data.member_id]
    session.flush()


MEASURE_OF_ROLE = {
    "welcome_officer": "welcome_officers",
    "programme_officer": "programme_officers",
    "union_leader": "union_leaders",
}
UNIT_KINDS = {
    "welcome_officers": ("district", "branch"),
    "programme_officers": ("branch",),
    "union_leaders": ("branch",),
}
"""The kinds of units that each measure counts."""


def apply_officers(session: Session, events: Sequence[Event[AssignmentData]]) -> list[Increment]:
    """Store officer assignment events and return the counter increments.

    The caller must have locked the units.
    """
    offices = [event for event in events if event.data.role in MEASURE_OF_ROLE]
    if not offices:
        return []
    lock_assignments(session)
    units = unit_states(session, {event.data.unit for event in offices})
    before = units_with_officers(session, units)
    store_assignments(session, offices)
    return [*reversed_increments(before), *units_with_officers(session, units)]


def units_with_officers(session: Session, units: UnitStates) -> list[Increment]:
    """Return increments that count each unit while it has at least one officer in a role."""
    intervals: dict[tuple[str, str], list[Interval]] = defaultdict(list)
    query = select(
        Assignment.unit, Assignment.role, Assignment.started_on, Assignment.ended_on
    ).where(Assignment.unit.in_(units), Assignment.role.in_(MEASURE_OF_ROLE))
    for unit, role, started_on, ended_on in session.execute(query):
        measure = MEASURE_OF_ROLE[role]
        if started_on is not None and units[unit].kind in UNIT_KINDS[measure]:
            intervals[unit, measure].append((started_on, units[unit].until(ended_on)))
    return [
        Increment(unit, measure, day, amount)
        for (unit, measure), held in intervals.items()
        for day, amount in interval_steps(held)
    ]
