"""Leases, which stop two replicas of access from sending the same event to a webhook.

A webhook has one FeedPosition row for each service whose feed it follows. Before a replica sends a
page of events, `take_lease` sets the row's `leased_until`. After each event, `record_and_renew`
writes the result and moves `leased_until` ahead, and after the last one, `record_and_release`
clears it. No transaction is open while an event is sent.
"""

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, and_, bindparam, or_, select, update
from sqlalchemy.orm import Session

from infra.database import Database, clock_leaps
from infra.localisation import clock
from services.access.webhooks.models import FeedPosition, StoredAttempt, Webhook
from services.access.webhooks.sender import TOTAL_SECONDS

LEASE = timedelta(seconds=2 * TOTAL_SECONDS)
"""How long a replica reserves an event that it is sending. If it dies, another then resends it."""

# These run for each event, and building a statement takes longer than running it.
_WEBHOOK_QUERY = select(Webhook).filter_by(name=bindparam("name"), suspended_at=None)
_UPDATE_LEASED = update(FeedPosition).filter_by(
    webhook=bindparam("name"), source=bindparam("feed"), leased_until=bindparam("until")
)
_UPDATE_UNMOVED = _UPDATE_LEASED.filter_by(position=bindparam("leased_position"))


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
        update(FeedPosition)
        .filter_by(webhook=key.webhook, source=key.source, position=position)
        .where(due_condition())
        .values(leased_until=until)
        .returning(FeedPosition.failures, FeedPosition.failing_since, FeedPosition.attempts)
    )
    with database.transaction() as session:
        leased = session.execute(statement).one_or_none()
        if leased is None:
            return None
        webhook = session.get_one(Webhook, key.webhook)
    failing_since = leased.failing_since if leased.failures else None
    return Lease(key, position, until, leased.failures, failing_since, leased.attempts, webhook)


def record_and_release(database: Database, lease: Lease, columns: Mapping[str, Any]) -> bool:
    """Write `columns` to the leased row, release it, and return whether they were written.

    They are not written if another replica has taken over an expired lease, or if a chair's
    replay has moved the position meanwhile. Delivery then goes on from the row as it is.
    """
    with database.transaction() as session:
        return _record_and_release(session, lease, columns)


def record_and_renew(database: Database, lease: Lease, columns: Mapping[str, Any]) -> Lease | None:
    """Record a success as `record_and_release` does, and return a lease for the next event.

    Returns None, and releases the row, if `columns` were not written or the webhook is suspended.
    """
    until = clock.now() + LEASE
    with database.transaction() as session:
        # Read the webhook again, because it can be changed in the middle of a page.
        webhook = session.scalar(_WEBHOOK_QUERY, {"name": lease.key.webhook})
        if webhook is None or not _record(session, lease, {**columns, "leased_until": until}):
            _record_and_release(session, lease, columns)
            return None
    return Lease(
        lease.key,
        columns["position"],
        until,
        earlier_failures=0,
        failing_since=None,
        earlier_attempts=columns.get("attempts", lease.earlier_attempts),
        webhook=webhook,
    )


def _record_and_release(session: Session, lease: Lease, columns: Mapping[str, Any]) -> bool:
    is_recorded = _record(session, lease, columns)
    session.connection().execute(_UPDATE_LEASED, {**_identify(lease), "leased_until": None})
    return is_recorded


def _record(session: Session, lease: Lease, columns: Mapping[str, Any]) -> bool:
    parameters = {**_identify(lease), "leased_position": lease.position, **columns}
    return session.connection().execute(_UPDATE_UNMOVED, parameters).rowcount > 0


def _identify(lease: Lease) -> dict[str, object]:
    return {"name": lease.key.webhook, "feed": lease.key.source, "until": lease.until}
