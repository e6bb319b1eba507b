"""A first-in, first-out semaphore.

It is needed because SQLAlchemy's connection pool is not fair. A new caller can take a connection
ahead of callers that are already waiting. Under load, the waiting callers then time out.
"""

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from threading import Event, Lock

from sqlalchemy.exc import TimeoutError as PoolTimeout

from infra import tracing


class AtCapacity(PoolTimeout):
    """There is too much other work, although nothing has failed. The work can be tried again."""


class FairSemaphore:
    """Admits up to `limit` threads at a time. Others wait at most `timeout` seconds."""

    def __init__(self, limit: int, timeout: float | None = None) -> None:
        self._free = limit
        self._timeout = timeout
        self._lock = Lock()
        self._waiting: deque[Event] = deque()

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    @property
    def is_full(self) -> bool:
        return not self._free

    @contextmanager
    def acquire(self) -> Iterator[None]:
        """Hold the semaphore during the block. Raises AtCapacity on timeout."""
        self._enter()
        try:
            yield
        finally:
            self._leave()

    def _enter(self) -> None:
        with self._lock:
            if self._free:
                self._free -= 1
                return
            admitted = Event()
            self._waiting.append(admitted)
        try:
            with tracing.finishing(tracing.start_step("wait for turn", "INTERNAL")):
                if not admitted.wait(self._timeout):
                    raise AtCapacity("too much work at once")
        except BaseException:
            self._give_up(admitted)
            raise

    def _give_up(self, admitted: Event) -> None:
        with self._lock:
            if admitted in self._waiting:
                self._waiting.remove(admitted)
                return
        # The waiter got a slot in the meantime, so release it.
        self._leave()

    def _leave(self) -> None:
        with self._lock:
            if self._waiting:
                self._waiting.popleft().set()
            else:
                self._free += 1
