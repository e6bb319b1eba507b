"""Ends expired area assignments, and publishes reminders before they expire.

An area is free as soon as its assignment expires (see `queries.is_active`). The expiry job runs
slightly later, and only records the expiry and publishes the event.
"""

from datetime import datetime

from sqlalchemy import Select, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.events import outbox
from infra.validation.schema import from_attributes
from services.campaign.areas.assignments import end_assignments
from services.campaign.areas.events import AreaExpiring
from services.campaign.areas.models import AreaAssignment


def expire_assignments(session: Session, now: datetime, limit: int) -> int:
    """End up to `limit` expired assignments and return how many were ended."""
    assignments = session.scalars(_due(AreaAssignment.until, now, limit)).all()
    end_assignments(session, assignments, "expired")
    return len(assignments)


def send_reminders(session: Session, now: datetime, limit: int) -> int:
    """Publish due reminders and return how many were due.

    Assignments that have already expired get no reminder.
    """
    assignments = session.scalars(_due(AreaAssignment.remind_at, now, limit)).all()
    events = []
    for assignment in assignments:
        assignment.remind_at = None
        if assignment.is_active(now):
            events.append(from_attributes(AreaExpiring, assignment, assignment_id=assignment.id))
    outbox.append(session, *events)
    return len(assignments)


def _due(
    column: InstrumentedAttribute[datetime] | InstrumentedAttribute[datetime | None],
    now: datetime,
    limit: int,
) -> Select[AreaAssignment]:
    query = select(AreaAssignment).where(AreaAssignment.ended_at.is_(None), column <= now)
    return query.order_by(column).limit(limit).with_for_update(skip_locked=True)
