"""Suspends a connection or webhook when its owner is no longer one of the party's chairs.

A suspension stops the connection or webhook at once, but becomes final only after GRACE_PERIOD.
A re-election can end a role and start it again, and the two events can arrive separately and in
either order. If the owner is a chair again in time, the suspension is lifted and nobody is mailed.
"""

from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from prometheus_client import Gauge
from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.database.job_records import skip_failed_records
from infra.localisation import clock
from services.access.connections.models import Connection
from services.access.connections.use_cases import (
    list_chair_ids,
    publish_change,
    revoke_connection_tokens,
)
from services.access.webhooks.models import Webhook

GRACE_PERIOD = timedelta(minutes=1)

OWNED_MODELS: tuple[type[Connection | Webhook], ...] = (Connection, Webhook)

SUSPENDED = Gauge("samtal_suspended_connections", "Connections and webhooks that are suspended")


def sync_suspensions(session: Session) -> bool:
    """Suspend what has lost its owner, and finalise the suspensions whose grace period is over.

    The chairs are mailed once about each final suspension. Returns whether anything changed.
    """
    advisory_lock(session, AdvisoryLock.CONNECTIONS)
    chair_ids = list_chair_ids(session)
    now = clock.now()
    final_names = set()
    has_changed = False
    for row in skip_failed_records(_list_owned(session), "name", lambda row: row.name):
        if row.is_suspension_final:
            continue
        if row.owner_id in chair_ids:
            row.suspended_at = None
        elif row.suspended_at is None:
            row.suspended_at = now
            if isinstance(row, Connection):
                revoke_connection_tokens(session, row.name)
        elif row.suspended_at + GRACE_PERIOD <= now:
            row.is_suspension_final = True
            final_names.add(row.name)
        has_changed |= session.is_modified(row)
        session.flush()
    for name in skip_failed_records(sorted(final_names), "name"):
        publish_change(session, name, "suspended", None, chair_ids)
    return has_changed


def erase_owners(session: Session, member_ids: Collection[UUID]) -> None:
    """Suspend what erased members own, and forget whose it was. Delete their roles first."""
    sync_suspensions(session)
    for model in OWNED_MODELS:
        session.execute(update(model).where(model.owner_id.in_(member_ids)).values(owner_id=None))


def count_suspended(session: Session) -> int:
    """Return how many connections and webhooks are suspended."""
    counts = (select(func.count(model.suspended_at)) for model in OWNED_MODELS)
    return sum(session.scalars(count).one() for count in counts)


def _list_owned(session: Session) -> list[Connection | Webhook]:
    """Return the connections and webhooks that are not the operator's."""
    rows: list[Connection | Webhook] = []
    for model in OWNED_MODELS:
        owned_condition = model.owner_id.is_not(None) | model.suspended_at.is_not(None)
        rows += session.scalars(select(model).where(owned_condition))
    return rows
