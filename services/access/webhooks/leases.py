"""Leases, which stop two replicas of access from sending the same event to a webhook.

A webhook has one FeedPosition row for each service whose feed it follows. Before a replica sends an
event, `take_lease` sets the row's `leased_until`. Afterwards, `record_and_release` writes the
result and clears `leased_until`. No transaction is open in between, while the event is sent.
"""

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Update, and_, or_, select, update

from infra.database import Database, clock_leaps
from infra.localisation import clock
from services.access.webhooks.models import FeedPosition, StoredAttempt, Webhook
from services.access.webhooks.sender import TOTAL_SECONDS

LEASE = timedelta(seconds=2 * TOTAL_SECONDS)
"""How long a replica reserves an event that it is sending. If it dies, another then resends it."""


class Key(NamedTuple):
    """The primary key of a FeedPosition: a webhook's name, and the service whose feed it reads."""

    webhook: str
    source: str


class Lease(NamedTuple):
    """This replica's reservation of a FeedPosition, with the state that it found."""

    key: Key
    position: int
    until: datetime
    earlier_failures: int
    failing_since: datetime | None
    earlier_attempts: Sequence[StoredAttempt]
    webhook: Webhook


def due_condition() -> ColumnElement[bool]:
    """SQL condition: a FeedPosition is not suspended, waiting for a retry, stopped or leased.

    A stopped delivery has failures but no `retry_at`, so it is never due.
    """
    return and_(
        FeedPosition.webhook.in_(select(Webhook.name).filter_by(suspended_at=None)),
        or_(FeedPosition.failures == 0, clock_leaps.due_condition(FeedPosition.retry_at)),
        or_(
            FeedPosition.leased_until.is_(None),
            clock_leaps.due_condition(FeedPosition.leased_until),
        ),
    )


def take_lease(database: Database, key: Key, position: int) -> Lease | None:
    """Lease a FeedPosition. Returns None if it has moved from `position`, or is not due."""
    until = clock.now() + LEASE
    statement = (
        _update_row(key)
        .filter_by(position=position)
        .where(due_condition())
        .values(leased_until=until)
        .returning(FeedPosition.failures, FeedPosition.failing_since, FeedPosition.attempts)
    )
    with database.transaction() as session:
        leased = session.execute(statement).one_or_none()
        if leased is None:
            return None
        # Read the webhook again, because it can be changed in the middle of a page.
        webhook = session.get_one(Webhook, key.webhook)
    failing_since = leased.failing_since if leased.failures else None
    return Lease(key, position, until, leased.failures, failing_since, leased.attempts, webhook)


def record_and_release(database: Database, lease: Lease, columns: Mapping[str, Any]) -> bool:
    """Write `columns` to the leased row, release it, and return whether they were written.

    They are not written if another replica has taken over an expired lease, or if a chair's
    replay has moved the position meanwhile. Delivery then goes on from the row as it is.
    """
    update_leased = _update_row(lease.key).filter_by(leased_until=lease.until)
    update_unmoved = update_leased.filter_by(position=lease.position).values(**columns)
    with database.transaction() as session:
        is_recorded = session.scalar(update_unmoved.returning(FeedPosition.source)) is not None
        session.execute(update_leased.values(leased_until=None))
    return is_recorded


def _update_row(key: Key) -> Update:
    return update(FeedPosition).filter_by(webhook=key.webhook, source=key.source)
