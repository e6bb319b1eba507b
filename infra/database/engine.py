"""A service's `Database`, which opens transactions on SQLite or PostgreSQL.

Code writes in `with database.transaction() as session`, and reads in
`with database.read_only() as session`.

A transaction can set keys in the dict `session.info`, to say what should follow from its commit:

    an ordinary request        no key                 Caches expire, and loops keep polling.
    a batch of events          BACKGROUND             Caches stay, and loops keep polling.
    a loop that found no work  BACKGROUND, UNCHANGED  Caches stay, and loops may rest.

Other modules define keys of their own, and register callbacks for them with `after_commit`.
"""

import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import ClassVar
from uuid import uuid4

from sqlalchemy import text
from sqlalchemy.orm import Session
from sqlalchemy.pool import QueuePool

from infra.database.disk_space import DiskWatch, Shortage, has_written
from infra.database.fair_semaphore import FairSemaphore
from infra.database.postgresql_engine import (
    MAX_TRANSACTIONS,
    MAX_WRITERS,
    POOL_TIMEOUT_SECONDS,
    create_postgresql_engine,
)
from infra.database.sqlite_engine import create_sqlite_engine
from infra.tracing import sql_spans

BACKGROUND = "background"
"""Set this key to leave a transaction out of the count `Database.commits`.

The goal board empties its cache whenever that count changes. Event delivery sets the key, because
a steady flow of events would otherwise keep the cache empty.
"""

UNCHANGED = "unchanged"
"""Set this key if a transaction found no work, or only saved a loop's progress.

Any other commit keeps the background loops polling often (see `Database.should_poll`).
"""

OPENING = "opening"
"""Under this key, a writing session has a random id, which is new each time the database is opened.

A SQLite file may have been replaced by a backup while it was closed, so the event feed begins a new
epoch whenever it sees a new id.
"""

ONLY_WRITER = "only_writer"
"""This key is true in a writing session if nobody else writes its tables, so it needs no locks."""

STARTED_AT = "started_at"
"""Under this key, a reading session has its start time, according to `time.monotonic()`."""

ACTIVE_SECONDS = 15.0
"""For how long after a write the background loops keep polling at their own intervals."""

RESTING_POLL_SECONDS = 15.0
"""How often the background loops poll while nothing is written."""


def repeatable_read(session: Session) -> None:
    """Make the transaction read from a single snapshot.

    Call this before any other statement. SQLite always reads from a snapshot.
    """
    if session.get_bind().dialect.name == "postgresql":
        session.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))


class WriteSession(Session):
    """The session of `Database.transaction`. Listeners that track writes attach to this class."""

    def __deepcopy__(self, _memo: object) -> "WriteSession":
        # nameko copies a worker's arguments before it redacts them, and handlers get a session.
        return self


class Database:
    waits_for_disk: ClassVar[bool] = True
    """Whether commits to SQLite wait for the disk. Only the demo turns this off, for speed."""

    def __init__(self, url: str, service: str, *, is_only_writer: bool = False) -> None:
        self.service = service
        self.is_sqlite = url.startswith("sqlite")
        if self.is_sqlite:
            self.engine = create_sqlite_engine(url, waits_for_disk=self.waits_for_disk)
            # Writers queue here, because waiting on SQLite's own lock blocks all green threads.
            self._writers = FairSemaphore(1)
            self._connections = FairSemaphore(sys.maxsize)
        else:
            self.engine = create_postgresql_engine(url, service)
            self._writers = FairSemaphore(MAX_WRITERS, POOL_TIMEOUT_SECONDS)
            self._connections = FairSemaphore(MAX_TRANSACTIONS, POOL_TIMEOUT_SECONDS)
        self._probes = FairSemaphore(1, POOL_TIMEOUT_SECONDS)
        sql_spans.install(self.engine)
        self.commits = 0
        """The number of transactions this process has committed, excluding background ones."""
        self.written_at = time.monotonic()
        """When this process last committed a change, according to `time.monotonic()`."""
        self._disk = DiskWatch(self.engine)
        # With this option, SQLite takes its write lock when the transaction begins.
        self._writer = self.engine.execution_options(writing=True)
        self._info = {OPENING: uuid4().hex, ONLY_WRITER: is_only_writer}
        self._after_commit: dict[str, list[Callable[[], None]]] = defaultdict(list)

    @contextmanager
    def transaction(self) -> Iterator[Session]:
        """A transaction that commits at the end of the block, or rolls back if it raises."""
        with (
            self._writers.acquire(),
            self._connections.acquire(),
            WriteSession(self._writer, expire_on_commit=False, info=self._info) as session,
        ):
            try:
                with session.begin():
                    yield session
                    writes_despite_shortage = self._writes_despite_shortage(session)
                if writes_despite_shortage:
                    self._disk.shortage = None  # The commit succeeded, so there is space again.
                self._note_commit(session)
                callbacks = self._callbacks_for(session)
            finally:
                # The notes refer to savepoints, which refer to the session. That cycle would keep
                # all of the transaction's events in memory until a full garbage collection.
                session.info.clear()
        for callback in callbacks:
            callback()

    def read_only(self) -> AbstractContextManager[Session]:
        """Open a transaction for reading. It is always rolled back."""
        return self._read(self._connections)

    def probe(self) -> AbstractContextManager[Session]:
        """Like `read_only`, for a brief check of health, which must not wait for other work."""
        return self._read(self._probes if self._connections.is_full else self._connections)

    @contextmanager
    def _read(self, slots: FairSemaphore) -> Iterator[Session]:
        with slots.acquire(), Session(self.engine, expire_on_commit=False) as session:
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
    def shortage(self) -> Shortage | None:
        """Set from when PostgreSQL's disk is full, until this process has committed a change."""
        return self._disk.shortage

    @property
    def busy(self) -> int:
        """The number of connections in use."""
        pool = self.engine.pool
        return pool.checkedout() if isinstance(pool, QueuePool) else 0

    @property
    def waiting(self) -> int:
        """The number of transactions waiting for a connection."""
        return self._writers.waiting + self._connections.waiting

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

    def _writes_despite_shortage(self, session: Session) -> bool:
        """Whether the disk was full, and this transaction has changes, which need space."""
        if self.shortage is None:
            return False
        session.flush()
        return not session.info.get(UNCHANGED) and has_written(session)
