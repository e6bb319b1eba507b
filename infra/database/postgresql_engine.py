"""Creates the SQLAlchemy engine for PostgreSQL, with its pool and its connections' settings."""

import json
import re

from sqlalchemy import Engine, create_engine, event, make_url
from sqlalchemy.engine.interfaces import DBAPIConnection, ExceptionContext
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session
from sqlalchemy.pool import ConnectionPoolEntry

MAX_TRANSACTIONS = 20
"""The maximum number of concurrent PostgreSQL transactions (connections) per process."""

MAX_WRITERS = 15
"""How many of them may write. Writers can wait long for a lock, and must not shut out readers."""

POOL_TIMEOUT_SECONDS = 10.0

READ_ONLY_SQLSTATE = "25006"
"""PostgreSQL's error for a write on a standby, as during a failover."""

_SPENT = "spent"

SESSION_SETTINGS = {
    "idle_in_transaction_session_timeout": "15s",
    "lock_timeout": "12s",
    "tcp_keepalives_idle": 10,
    "tcp_keepalives_interval": 5,
    "tcp_keepalives_count": 3,
    "jit": "off",
}
"""The PostgreSQL settings of every connection.

The timeouts make PostgreSQL release the locks of a killed or frozen client. JIT is off, because
compiling a count over the whole register takes seconds, far longer than running it.

`lock_timeout` is shorter than the time for which a service waits for an answer, so that a lock is
reported as a lock, and not as a silent server.
"""


def create_postgresql_engine(url: str, service: str) -> Engine:
    engine = create_engine(
        url,
        pool_size=MAX_TRANSACTIONS + 1,  # One more, for `Database.probe`.
        max_overflow=0,
        pool_timeout=POOL_TIMEOUT_SECONDS,
        pool_use_lifo=True,
        hide_parameters=True,
        connect_args={
            "connect_timeout": 3,
            "application_name": f"samtal-{service}",
            # Override the URL's `options`, which PgBouncer refuses. `configure` sets them instead.
            "options": "",
        },
    )
    settings = url_options(url) | SESSION_SETTINGS

    @event.listens_for(engine, "connect", insert=True)
    def configure(connection: DBAPIConnection, _record: object) -> None:
        connection.cursor().execute(
            "SELECT set_config(key, value, false) FROM json_each_text(%s)", [json.dumps(settings)]
        )
        connection.commit()

    event.listen(engine, "handle_error", _disconnect_if_read_only, retval=True)
    event.listen(engine, "checkin", _close_if_spent)
    return engine


def close_connection_afterwards(session: Session) -> None:
    """Keep the session's connection out of the pool, because it carries a value of megabytes.

    libpq never shrinks a connection's buffers, so each would keep up to four times that size.
    """
    session.connection().info[_SPENT] = True


def _close_if_spent(_connection: object, entry: ConnectionPoolEntry) -> None:
    if entry.info.pop(_SPENT, False):
        entry.invalidate()


def _disconnect_if_read_only(context: ExceptionContext) -> OperationalError | None:
    """Treat a read-only server as a lost connection, so we reconnect after a failover."""
    error = context.original_exception
    if getattr(error, "pgcode", None) != READ_ONLY_SQLSTATE:
        return None
    context.is_disconnect = True
    return OperationalError("The database takes no writes.", None, error)


def url_options(url: str) -> dict[str, str]:
    """Return the settings in a database URL's `options`, which are written as `-c name=value`."""
    options = " ".join(make_url(url).normalized_query.get("options", ()))
    return dict(re.findall(r"(?:-c\s*|--)([\w.]+)=(\S*)", options))
