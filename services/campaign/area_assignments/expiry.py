"""Ends expired assignments, and publishes reminders before that.

The area is free from the instant `until` (`queries.is_active`). The job here only records the end
and publishes it, a little later.
"""

from datetime import datetime

from sqlalchemy import Select, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.events import outbox
from infra.validation.schema import from_attributes
from services.campaign.area_assignments.events import AreaExpiring
from services.campaign.area_assignments.models import AreaAssignment
from services.campaign.area_assignments.use_cases import end_assignments


def expire_assignments(session: Session, now: datetime, limit: int) -> int:
    """Returns how many assignments were ended."""
    assignments = session.scalars(_due(AreaAssignment.until, now, limit)).all()
    end_assignments(session, assignments, "expired")
    return len(assignments)


def send_reminders(session: Session, now: datetime, limit: int) -> int:
    """Returns how many reminders were due. An expired assignment gets none."""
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
