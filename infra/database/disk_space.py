"""Remembers that PostgreSQL's disk is full, so that the operator is told.

Reads still succeed on a full disk, so only a committed write shows that there is space again.
`Database.transaction` then clears the shortage.
"""

import time
from typing import NamedTuple

from sqlalchemy import Engine, event, text
from sqlalchemy.engine.interfaces import ExceptionContext
from sqlalchemy.orm import Session

DISK_FULL_SQLSTATE = "53100"

HAS_WRITTEN_QUERY = text("SELECT pg_current_xact_id_if_assigned() IS NOT NULL")
"""PostgreSQL gives a transaction its id at the first write."""


class Shortage(NamedTuple):
    """PostgreSQL's lack of disk space. `since` is a `time.monotonic()`."""

    error: str
    since: float


class DiskWatch:
    """Sets `shortage` when any statement on the engine fails because the disk is full."""

    def __init__(self, engine: Engine) -> None:
        self.shortage: Shortage | None = None
        event.listen(engine, "handle_error", self._note_error)

    def _note_error(self, context: ExceptionContext) -> None:
        error = context.original_exception
        if getattr(error, "pgcode", None) == DISK_FULL_SQLSTATE and self.shortage is None:
            self.shortage = Shortage(str(error).partition("\n")[0], time.monotonic())


def has_written(session: Session) -> bool:
    """Return whether a PostgreSQL transaction has written anything so far."""
    return bool(session.scalar(HAS_WRITTEN_QUERY))
