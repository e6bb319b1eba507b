"""Limits the work in progress, so that overload slows a service down but cannot collapse it.

There are three limits. A request that exceeds one is refused with Unavailable (503).

- The number of requests in progress, MAX_REQUESTS.
- The memory that their bodies take, MAX_BODY_MEMORY.
- The number of heavy requests, which are batches of more than HEAVY_BODY bytes. Each needs one of
  MAX_HEAVY slots before its body is parsed, and queues for a slot for up to ten seconds.

A heavy request may have to wait for another service's events (see `EventWait`). It then pauses: it
gives up its slot, so that the next batch can run meanwhile, and queues again afterwards.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from functools import partial

from nameko.extensions import SharedExtension
from sqlalchemy.exc import TimeoutError as WaitTimeout

from infra.core.errors import Unavailable
from infra.database.fair_semaphore import FairSemaphore
from infra.transport.api.declaration import SMALL_BODY, Route

MAX_REQUESTS = 500
"""The maximum number of requests that a service handles at the same time."""

MAX_BODY_MEMORY = 100_000_000
"""The limit in bytes for all bodies above SMALL_BODY that are in memory at the same time."""

HEAVY_BODY = 4000
"""The body size in bytes above which a batch request counts as heavy, and is queued."""

MAX_HEAVY = 2
"""How many heavy requests run at once. One computes while another awaits the database."""

MAX_PAUSED = 8
"""How many heavy requests may pause at once. Each keeps its parsed body in memory."""

HEAVY_WAIT_SECONDS = 10.0
"""How long a heavy request may be queued. Clients usually time out after 30 seconds."""

AT_CAPACITY = "The service is at capacity. Try again in a few seconds."

Pause = Callable[[], AbstractContextManager[None]]
"""A context manager in which a heavy request gives up its slot, and then queues again."""


class Budget:
    """A limited resource, such as memory, that requests share. Exceeding it raises Unavailable."""

    def __init__(self, total: int) -> None:
        self._left = total

    @contextmanager
    def take(self, amount: int = 1) -> Iterator[None]:
        if amount > self._left:
            raise Unavailable(AT_CAPACITY)
        self._left -= amount
        try:
            yield
        finally:
            self._left += amount


class Admission(SharedExtension):
    """Decides whether an HTTP or RPC request runs now, is queued, or is refused as overload."""

    is_stopping = False
    """If true, queued heavy requests are refused, because the process is about to exit."""

    def __init__(self) -> None:
        self._requests = Budget(MAX_REQUESTS)
        self._simple_reads = Budget(MAX_REQUESTS)
        """A separate budget, so that health checks are answered even if `_requests` is used up."""
        self._memory = Budget(MAX_BODY_MEMORY)
        self._paused_count = 0
        self._heavy_slots = FairSemaphore(MAX_HEAVY, HEAVY_WAIT_SECONDS)

    def reserve_memory(self, size: int) -> AbstractContextManager[None]:
        """Reserve memory for a body of `size` bytes. Small bodies are always accepted."""
        return self._memory.take(size if size > SMALL_BODY else 0)

    @contextmanager
    def admit(self, route: Route, size: int) -> Iterator[Pause | None]:
        """Handle a request of `size` bytes in the `with` block, or raise Unavailable if overloaded.

        Yields a Pause for a heavy request, and None for any other.
        """
        budget = self._simple_reads if _is_simple_read(route) else self._requests
        is_heavy = route.accepts_large_body and size > HEAVY_BODY
        if not is_heavy:
            with budget.take():
                yield None
            return
        # The stack holds the request's slot, if it has one. Closing the stack gives the slot back.
        with ExitStack() as slot_holder:
            self._queue_for_slot(slot_holder)
            with budget.take():
                yield partial(self._pause, slot_holder)

    def _queue_for_slot(self, slot_holder: ExitStack) -> None:
        try:
            slot_holder.enter_context(self._heavy_slots.acquire())
        except WaitTimeout:
            raise Unavailable(AT_CAPACITY) from None
        if self.is_stopping:
            raise Unavailable("The service is stopping. Try again in a few seconds.")

    @contextmanager
    def _pause(self, slot_holder: ExitStack) -> Iterator[None]:
        """Give up the slot during the `with` block, unless too many requests have paused."""
        if self._paused_count >= MAX_PAUSED:
            # Wait with the slot. Otherwise yet another batch would be parsed and held in memory.
            yield
            return
        self._paused_count += 1
        try:
            slot_holder.close()
            yield
            # If no slot is free, the batch finishes without one. It may have committed some items,
            # so a refusal would make the client send those again, duplicating any without an id.
            with suppress(Unavailable):
                self._queue_for_slot(slot_holder)
        finally:
            self._paused_count -= 1


def _is_simple_read(route: Route) -> bool:
    """Whether a route takes no token, JSON body or typed query, like a health check or a page."""
    return route.scope is None and route.body is None and route.query is None
