"""Connections and transactions on SQLite and PostgreSQL.

Each service has one `Database`. Code writes in `with database.transaction() as session`, and reads
in `with database.read_only() as session`. `is_outage` tells whether an error is the database's
fault, so that the work should wait, or the fault of the work itself.
"""

import json
import os
import re
import sqlite3
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import ClassVar, NamedTuple
from uuid import uuid4

from sqlalchemy import Connection, Engine, create_engine, event, make_url, text
from sqlalchemy.engine.interfaces import DBAPIConnection, DBAPICursor, ExceptionContext
from sqlalchemy.exc import InterfaceError, OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeout
from sqlalchemy.orm import Session
from sqlalchemy.pool import QueuePool

from infra.database.fair_semaphore import FairSemaphore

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
DISK_FULL_SQLSTATE = "53100"

WAITING_FOR_ROW = re.compile(r"^while .* tuple", re.MULTILINE)
"""Matches the context of an error in a statement that was waiting for another transaction's row."""

HAS_WRITTEN_QUERY = text("SELECT pg_current_xact_id_if_assigned() IS NOT NULL")

BACKGROUND = "background"
"""Set this key in `session.info` to leave a transaction out of `Database.commits`.

Event delivery sets it, so that a steady flow of events does not keep emptying the goal board's
cache, which watches that number.
"""

UNCHANGED = "unchanged"
"""Set this key in `session.info` if a transaction found no work, or only saved a loop's progress.

Any other transaction keeps the background loops polling often (see `Database.should_poll`).
"""

OPENING = "opening"
"""The `session.info` key for a random id, which is new each time that the database is opened.

A SQLite file may have been replaced by a backup while it was closed, so the event feed begins a new
epoch whenever it sees a new id.
"""

ACTIVE_SECONDS = 15.0
"""For how long after a write the background loops keep polling at their own intervals."""

RESTING_POLL_SECONDS = 15.0
"""How often the background loops poll while nothing is written."""

STARTED_AT = "started_at"
"""The `session.info` key for the start time of a read-only transaction.

The value comes from `time.monotonic()`. The transaction may not see data committed after that time.
"""

MAX_TRANSACTIONS = 20
"""The maximum number of concurrent PostgreSQL transactions (connections) per process."""

POOL_TIMEOUT_SECONDS = 10.0

SQLITE_SLICE_SECONDS = 0.02
"""Time after which a connection to SQLite lets other green threads run."""

SQLITE_MMAP_BYTES = 2**30
"""How many bytes of a database file SQLite maps into memory. Its own cache holds only 2 MB."""

READ_ONLY_SQLSTATE = "25006"
"""PostgreSQL's error for a write on a standby, as during a failover."""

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


def repeatable_read(session: Session) -> None:
    """Make the transaction read from a single snapshot.

    Call this before any other statement. SQLite always reads from a snapshot.
    """
    if session.get_bind().dialect.name == "postgresql":
        session.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))


class Shortage(NamedTuple):
    """PostgreSQL's lack of disk space. `since` is a `time.monotonic()`."""

    error: str
    since: float


class WriteSession(Session):
    """The session of `Database.transaction`. Listeners that track writes attach to this class."""

    def __deepcopy__(self, _memo: object) -> "WriteSession":
        # nameko copies a worker's arguments before it redacts them, and handlers get a session.
        return self


class Database:
    waits_for_disk: ClassVar[bool] = True
    """Whether this process's commits to SQLite wait for the disk, to survive a power failure."""

    def __init__(self, url: str, service: str) -> None:
        self.service = service
        self.engine = _sqlite_engine(url) if url.startswith("sqlite") else _engine(url, service)
        self.is_sqlite = self.engine.dialect.name == "sqlite"
        if self.is_sqlite and not self.waits_for_disk:
            event.listen(self.engine, "connect", _skip_sync)
        self.commits = 0
        """The number of transactions this process has committed, excluding background ones."""
        self.written_at = time.monotonic()
        """When this process last committed a change, according to `time.monotonic()`."""
        self.shortage: Shortage | None = None
        """Set when PostgreSQL runs out of disk space, until this process has committed a change."""
        event.listen(self.engine, "handle_error", self._note_shortage)
        # SQLite writers queue here, because waiting on SQLite's lock blocks all green threads.
        self._semaphore = (
            FairSemaphore(1)
            if self.is_sqlite
            else FairSemaphore(MAX_TRANSACTIONS, POOL_TIMEOUT_SECONDS)
        )
        self._writer = self.engine.execution_options(writing=True)
        self._info = {OPENING: uuid4().hex}
        self._after_commit: dict[str, list[Callable[[], None]]] = defaultdict(list)

    @contextmanager
    def transaction(self) -> Iterator[Session]:
        """A transaction that commits at the end of the block, or rolls back if it raises."""
        with (
            self._semaphore.acquire(),
            WriteSession(self._writer, expire_on_commit=False, info=self._info) as session,
        ):
            with session.begin():
                yield session
                has_disk_space_again = self.shortage is not None and _has_written(session)
            if has_disk_space_again:
                self.shortage = None
            self._note_commit(session)
            callbacks = self._callbacks_for(session)
        for callback in callbacks:
            callback()

    @contextmanager
    def read_only(self) -> Iterator[Session]:
        """Open a transaction for reading. It is always rolled back."""
        waiting = nullcontext() if self.is_sqlite else self._semaphore.acquire()
        with waiting, Session(self.engine, expire_on_commit=False) as session:
            session.info[STARTED_AT] = time.monotonic()
            yield session

    def after_commit(self, key: str, callback: Callable[[], None]) -> None:
        """Call `callback` after every commit of a session that has set `session.info[key]`."""
        self._after_commit[key].append(callback)

    def should_poll(self, polled_at: float) -> bool:
        """Return whether a background loop should look for work at this tick of its timer.

        New work almost always follows a write in the same process. Once the writes have stopped,
        a loop therefore skips its ticks, and polls only often enough to find retries, scheduled
        work and the writes of other processes. `polled_at` is the `time.monotonic()` of its last
        poll.
        """
        now = time.monotonic()
        return now - self.written_at < ACTIVE_SECONDS or now - polled_at >= RESTING_POLL_SECONDS

    @property
    def busy(self) -> int:
        """The number of connections in use."""
        pool = self.engine.pool
        return pool.checkedout() if isinstance(pool, QueuePool) else 0

    @property
    def waiting(self) -> int:
        """The number of transactions waiting for a connection."""
        return self._semaphore.waiting

    def close(self) -> None:
        self.engine.dispose()

    def _note_commit(self, session: Session) -> None:
        if not session.info.get(BACKGROUND):
            self.commits += 1
        if not session.info.get(UNCHANGED):
            self.written_at = time.monotonic()

    def _callbacks_for(self, session: Session) -> list[Callable[[], None]]:
        """Return the `after_commit` callbacks whose keys this session has set."""
        callbacks = []
        for key, registered in self._after_commit.items():
            if session.info.get(key):
                callbacks += registered
        return callbacks

    def _note_shortage(self, context: ExceptionContext) -> None:
        error = context.original_exception
        if getattr(error, "pgcode", None) == DISK_FULL_SQLSTATE and self.shortage is None:
            self.shortage = Shortage(str(error).partition("\n")[0], time.monotonic())


def _has_written(session: Session) -> bool:
    """Return whether a PostgreSQL transaction has changed anything. An empty one needs no space."""
    session.flush()
    return not session.info.get(UNCHANGED) and bool(session.scalar(HAS_WRITTEN_QUERY))


def _engine(url: str, service: str) -> Engine:
    engine = create_engine(
        url,
        pool_size=MAX_TRANSACTIONS,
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
    return engine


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


def _sqlite_engine(url: str) -> Engine:
    engine = create_engine(url, hide_parameters=True)
    event.listen(engine, "before_cursor_execute", _yield_on_sqlite)
    event.listen(engine, "connect", _restrict_sqlite_file)
    event.listen(engine, "connect", _prepare_sqlite)
    event.listen(engine, "begin", _begin_sqlite)
    return engine


def _restrict_sqlite_file(connection: sqlite3.Connection, _record: object) -> None:
    """Make the database file readable only by its owner.

    SQLite creates the write-ahead log with the same mode.
    """
    [(_, _, file)] = connection.execute("PRAGMA database_list")
    # Only the owner can change the mode, and a database in memory has no file.
    if file and os.access(file, os.W_OK) and Path(file).stat().st_uid == os.getuid():
        Path(file).chmod(0o600)


def _prepare_sqlite(connection: DBAPIConnection, _record: object) -> None:
    connection.isolation_level = None  # `_begin_sqlite` begins the transactions.
    cursor = connection.cursor()
    # With FULL, a commit survives a power failure. Bulk inserts would spill to temporary files.
    for pragma in ("busy_timeout=5000", "synchronous=FULL", "foreign_keys=ON", "temp_store=MEMORY"):
        cursor.execute(f"PRAGMA {pragma}")
    cursor.execute("PRAGMA secure_delete=ON")  # Otherwise deleted rows stay in free pages.
    _enable_wal(cursor)
    cursor.execute(f"PRAGMA mmap_size={SQLITE_MMAP_BYTES}")
    cursor.close()


def _skip_sync(connection: sqlite3.Connection, _record: object) -> None:
    """Skip the fsync at each commit. A power failure can then undo the latest commits."""
    connection.execute("PRAGMA synchronous=NORMAL")


def _enable_wal(cursor: DBAPICursor) -> None:
    """Enable the write-ahead log, retrying while another process is enabling it.

    The retry is needed because this pragma ignores SQLite's busy timeout.
    """
    while True:
        try:
            cursor.execute("PRAGMA journal_mode=WAL")
        except sqlite3.OperationalError as error:
            if error.sqlite_errorcode != sqlite3.SQLITE_BUSY:
                raise
            cursor.execute("BEGIN EXCLUSIVE")  # Raises after the busy timeout.
            cursor.execute("ROLLBACK")
        else:
            return


def _begin_sqlite(connection: Connection) -> None:
    writing = connection.get_execution_options().get("writing", False)
    connection.exec_driver_sql("BEGIN IMMEDIATE" if writing else "BEGIN")


def _yield_on_sqlite(connection: Connection, *_statement: object) -> None:
    """Let other green threads run between SQLite statements, as they do on PostgreSQL."""
    if time.monotonic() > connection.info.get("yield_at", 0):
        time.sleep(0)
        connection.info["yield_at"] = time.monotonic() + SQLITE_SLICE_SECONDS
