"""Counts the events that a producer has committed and not yet published."""

from sqlalchemy import func, select, true
from sqlalchemy.orm import Session

from infra.events.feed_table import FeedHead, FeedRow
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.transport.rabbitmq.publisher import Published

MAX_COUNTED = 100_000
"""The maximum number of outbox rows to count."""


def unpublished(session: Session, *, publishing: bool) -> tuple[int, float]:
    """Return the number of unpublished events, and the oldest event's age in seconds.

    Embedded mode has no broker and passes `publishing=False`. An event then counts as published as
    soon as it is in the feed.
    """
    rows = select(OutboxRow.id).limit(MAX_COUNTED).subquery()
    count = session.scalar(select(func.count()).select_from(rows)) or 0
    oldest = session.scalar(select(OutboxRow.time).order_by(OutboxRow.id).limit(1))
    if publishing:
        positions = select(FeedHead.head, Published.position).join(Published, true())
        head, confirmed = session.execute(positions).one()
        count += head - confirmed
        next_time = select(FeedRow.time).where(FeedRow.position == confirmed + 1)
        oldest = session.scalar(next_time) or oldest
    return count, max(0.0, (clock.now() - oldest).total_seconds()) if oldest else 0.0
