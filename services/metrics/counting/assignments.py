"""Stores assignments. Start and end events may arrive in any order."""

from collections.abc import Mapping, Sequence
from uuid import UUID

from sqlalchemy import Index, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, advisory_lock
from infra.database.queries import rows_by_id
from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, AssignmentTerm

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
