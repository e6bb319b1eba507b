"""Keeps a restore from giving other systems back any access that they have lost since the backup.

Nothing is copied from the replaced data, because an intruder may have made its changes.
"""

from hashlib import sha256

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.access.connections.models import Connection
from services.access.webhooks.models import Webhook

Fingerprints = dict[str, str]
"""A hash of each connection's and webhook's row, by a label such as "webhook atlas"."""


def read(session: Session) -> Fingerprints:
    return {label: _fingerprint(row) for label, row in _load_rows(session).items()}


def reapply(session: Session, replaced: Fingerprints, *, knows_backup: bool) -> list[str]:
    """Delete what has been revoked, suspend what has changed, and return the suspended labels.

    `knows_backup` is false if the replaced data is older than the backup. A row that it lacks may
    then be either new or revoked, and is suspended.
    """
    suspended = []
    for label, row in _load_rows(session).items():
        if label not in replaced and knows_backup:
            session.delete(row)
            session.flush()
        elif replaced.get(label) != _fingerprint(row):
            row.suspended_at = clock.now()
            row.is_suspension_final = True
            suspended.append(label)
    return suspended


def _load_rows(session: Session) -> dict[str, Connection | Webhook]:
    # Webhooks come first, because deleting a connection also deletes its webhook.
    rows: list[Connection | Webhook] = [*session.scalars(select(Webhook))]
    rows += session.scalars(select(Connection))
    return {f"{row.__tablename__} {row.name}": row for row in rows}


def _fingerprint(row: Connection | Webhook) -> str:
    names = [column.name for column in row.__table__.columns if column.name != "last_used_at"]
    return sha256(repr([getattr(row, name) for name in names]).encode()).hexdigest()
