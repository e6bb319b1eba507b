"""Keeps a restore from giving other systems back any access that they have lost since the backup.

Nothing is copied from the replaced data, because an intruder may have made its changes.
"""

from hashlib import sha256

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from services.access.connections.models import Connection
from services.access.webhooks.models import Webhook

Fingerprints = dict[str, str]
"""A hash of each connection's and webhook's row, by a label such as "webhook atlas"."""


def _read(session: Session, _: Cipher) -> Fingerprints:
    return {label: _fingerprint(row) for label, row in _load_rows(session).items()}


def _repeat(restored: Restored, replaced: Fingerprints) -> None:
    """Delete what has been revoked, and suspend what has changed.

    Unless the replaced data has had the backup, a row that it lacks may be new, and is suspended.
    """
    session = restored.session
    for label, row in _load_rows(session).items():
        if label not in replaced and restored.history.has_had_backup:
            session.delete(row)
            session.flush()
            restored.outcome.repeated += 1
        elif replaced.get(label) != _fingerprint(row):
            row.suspended_at = clock.now()
            row.is_suspension_final = True
            restored.outcome.notes.append(
                f"The {label} differs from the backup, and is suspended: give it a new secret."
            )


def _load_rows(session: Session) -> dict[str, Connection | Webhook]:
    # Webhooks come first, because deleting a connection also deletes its webhook.
    rows: list[Connection | Webhook] = [*session.scalars(select(Webhook))]
    rows += session.scalars(select(Connection))
    return {f"{row.__tablename__} {row.name}": row for row in rows}


def _fingerprint(row: Connection | Webhook) -> str:
    names = [column.name for column in row.__table__.columns if column.name != "last_used_at"]
    return sha256(repr([getattr(row, name) for name in names]).encode()).hexdigest()


CONNECTIONS = Kind("connections", "connections and webhooks revoked", "access", _read, _repeat)
