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
    """Run an UPDATE and publish one event per returned row. Returns the row count.

    `fact` builds each event from the row's columns and the keyword arguments in `same`.
    """
    session.flush()
    rows = session.connection().execute(change).mappings().all()
    outbox.append(session, *(fact(**row, **same) for row in rows))
    # Objects that the session has loaded still have the old values.
    session.expire_all()
    return len(rows)
