"""Stores assignments, and counts the units that have a holder of each post."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from uuid import UUID

from sqlalchemy import Index, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock
from infra.database.queries import rows_by_id
from infra.events.event import Event
from infra.domain.organisation.assignments import AssignmentData, AssignmentTerm
from infra.domain.programme.vocabulary import BUILT_IN_ROLES
from services.metrics.counting.counters import POSTS, Increment, reversed_increments
from services.metrics.counting.intervals import Interval, UnitStates, interval_steps, unit_states
from services.metrics.counting.measures import MeasureFamily

FILLED_POSTS = MeasureFamily(POSTS)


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
    advisory_lock(session, AdvisoryLock.OFFICER_COUNTS)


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


def apply_officers(session: Session, events: Sequence[Event[AssignmentData]]) -> list[Increment]:
    """Store officer assignment events and return the counter increments.

    A post that the programme lacks is counted too, so the counters never depend on it.
    The caller must have locked the units.
    """
    offices = [event for event in events if event.data.role not in BUILT_IN_ROLES]
    if not offices:
        return []
    lock_assignments(session)
    units = unit_states(session, {event.data.unit for event in offices})
    posts = {event.data.role for event in offices}
    before = units_with_officers(session, units, posts)
    store_assignments(session, offices)
    return [*reversed_increments(before), *units_with_officers(session, units, posts)]


def units_with_officers(
    session: Session, units: UnitStates, posts: Collection[str] | None = None
) -> list[Increment]:
    """Return increments that count each unit while a post has a holder. Defaults to all posts."""
    intervals: dict[tuple[str, str], list[Interval]] = defaultdict(list)
    role = Assignment.role
    is_counted = role.not_in(BUILT_IN_ROLES) if posts is None else role.in_(posts)
    query = select(
        Assignment.unit, Assignment.role, Assignment.started_on, Assignment.ended_on
    ).where(Assignment.unit.in_(units), is_counted)
    for unit, post, started_on, ended_on in session.execute(query):
        if started_on is not None:
            intervals[unit, post].append((started_on, units[unit].until(ended_on)))
    return [
        Increment(unit, FILLED_POSTS.of(f"{post}.{units[unit].kind}"), day, amount)
        for (unit, post), held in intervals.items()
        for day, amount in interval_steps(held)
    ]
