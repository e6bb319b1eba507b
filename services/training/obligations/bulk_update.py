"""Changes many rows with one statement, and publishes an event for each."""

from collections.abc import Callable
from typing import Any

from sqlalchemy.orm import Session
from sqlalchemy.sql.dml import ReturningUpdate

from infra.events import outbox
from infra.events.event import Fact


def update_with_events(
    session: Session, change: ReturningUpdate[Any], fact: Callable[..., Fact], **same: Any
) -> int:
    """Run an UPDATE … RETURNING statement, and publish one event per updated row.

    `fact` is the event constructor. It receives the row's columns and any extra keyword arguments.
    Returns the number of updated rows.
    """
    session.flush()
    rows = session.connection().execute(change).mappings().all()
    outbox.append(session, *(fact(**row, **same) for row in rows))
    # Objects that the session has loaded still have the old values.
    session.expire_all()
    return len(rows)
