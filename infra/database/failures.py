"""Tells an outage of the database from a fault in the work that used it.

After an outage, such as a lost connection, the same work should wait and be tried again. After any
other error, such as a violated constraint, repeating the same work would not help.
"""

import re

from sqlalchemy.exc import InterfaceError, OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeout

DATABASE_ERRORS = (OperationalError, InterfaceError, PoolTimeout)
"""The errors that can mean that the database is unavailable. `is_outage` checks more closely.

The work can be retried, but if the connection was lost during a commit, it may already be stored.
"""

OUTAGE_SQLSTATES = (
    "08",  # The connection failed.
    "25006",  # The server is read-only.
    "28",  # The server refused the user or password.
    "40",  # A deadlock, or another conflict with a concurrent transaction.
    "530",  # The server is out of resources.
    "531",  # The disk is full.
    "532",  # The server is out of memory.
    "533",  # There are too many connections.
    "55P03",  # A lock was not released in time.
    "57P",  # The server is stopping or starting.
    "58",  # The server's operating system reported an error.
)
"""How PostgreSQL's error codes begin if the work is not to blame.

An exceeded limit and a statement that timed out are left out, because less work might succeed.
"""

CANCELLED_SQLSTATE = "57014"

WAITING_FOR_ROW = re.compile(r"^while .* tuple", re.MULTILINE)
"""Matches the context of an error in a statement that was waiting for another transaction's row."""


def is_outage(error: Exception) -> bool:
    """Return whether the database failed for a reason that has nothing to do with the work."""
    if not isinstance(error, DATABASE_ERRORS):
        return False
    cause = getattr(error, "orig", None)
    code = getattr(cause, "pgcode", None)
    if cause and code == CANCELLED_SQLSTATE:
        # `lock_timeout` applies to each wait separately. If several statements queue for one row,
        # a statement waits first for its turn and then for the row. It can thus be cancelled as too
        # slow before either wait times out, although another transaction is to blame.
        return bool(WAITING_FOR_ROW.search(cause.diag.context or ""))
    if code:
        return str(code).startswith(OUTAGE_SQLSTATES)
    # What remains is a lost connection, a wait for the pool, or an error from SQLite. Of these,
    # only SQLITE_ERROR, which stands for a faulty statement, is the work's fault.
    return getattr(cause, "sqlite_errorname", None) != "SQLITE_ERROR"
