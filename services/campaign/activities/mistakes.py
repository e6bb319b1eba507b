"""Keeps an activity that was planned by mistake from holding on to what it refers to."""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.events.versions import next_version
from services.campaign.activities.models import Activity


def unlink_mistakes(
    session: Session, column: InstrumentedAttribute[UUID | None], record_id: UUID
) -> None:
    """Clear `column` in the mistaken activities that name a record which is about to be deleted."""
    query = select(Activity).where(column == record_id, Activity.cancel_reason == "mistake")
    for activity in session.scalars(query.order_by(Activity.id).with_for_update()).all():
        setattr(activity, column.key, None)
        activity.version = next_version(session, activity.version)
