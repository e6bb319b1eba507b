"""Limits the work in progress, so that a flood of one kind of request shuts out no other kind.

Each route has MAX_RUNNING slots of its own, and a queue that holds as many requests as the route
serves in QUEUE_SECONDS. A request that finds the queue full is refused at once, with AtCapacity,
which the caller gets as status 503.

Two more limits concern large bodies:

- Together they may take up MAX_BODY_MEMORY.
- A heavy request, which has more than HEAVY_BODY bytes for a route that takes batches or files,
  needs one of MAX_HEAVY slots instead of its route's. All routes share those slots.

A request may have to wait for another service's events (see `EventWait`). It then pauses: it gives
up its slot, so that the next request can run meanwhile, and queues again afterwards.
"""

import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from functools import partial

from nameko.extensions import SharedExtension

from infra.core.errors import Unavailable
from infra.database.fair_semaphore import AtCapacity, FairSemaphore
from infra.transport.api.declaration import MAX_BODY, SMALL_BODY, Route

MAX_RUNNING = 8
"""How many requests of one route run at once.

A process uses one core, so more would gain nothing. They would only take the other routes' share of
the processor, and of the connections to the database.
"""

QUEUE_SECONDS = 2.0
"""The longest expected wait with which a request is still queued."""

MIN_QUEUE = 8
MAX_QUEUE = 100
"""The bounds of a queue's length, however slow or fast its route has been."""

MAX_QUEUED = 1000
"""The limit for all queues together, which bounds their memory if many routes are flooded."""

WAIT_SECONDS = 10.0
"""How long a request waits if its queue stalls. Clients usually time out after 30 seconds."""

MAX_BODY_MEMORY = 2 * MAX_BODY
"""The limit in bytes for all bodies above SMALL_BODY that are in memory at the same time.

An attachment takes about 15 times its size while it is parsed, decoded and sent to the database.
"""

HEAVY_BODY = 4000
"""The body size in bytes above which a batch request counts as heavy."""

MAX_HEAVY = 2
"""How many heavy requests run at once. One computes while another awaits the database."""

MAX_PAUSED = 8
"""How many heavy requests may pause at once. Each keeps its parsed body in memory."""

Pause = Callable[[], AbstractContextManager[None]]
"""A context manager in which a request gives up its slot, and then queues again."""


class Slots(FairSemaphore):
    """A semaphore that learns how fast its queue moves."""

    def __init__(self, limit: int) -> None:
        super().__init__(limit, WAIT_SECONDS)
        self._running = 0
        self._seconds_each = 0.0
        """A moving average. Eight requests that share 80 ms take 10 ms each."""

    @property
    def has_room(self) -> bool:
        is_quick = self.waiting < MAX_QUEUE and self.waiting * self._seconds_each < QUEUE_SECONDS
        return is_quick or self.waiting < MIN_QUEUE

    @contextmanager
    def acquire(self) -> Iterator[None]:
        with super().acquire():
            self._running += 1
            running_at_start = self._running
            started = time.monotonic()
            try:
                yield
            finally:
                seconds = (time.monotonic() - started) / max(running_at_start, self._running)
                self._seconds_each += (seconds - self._seconds_each) / 4
                self._running -= 1


class Admission(SharedExtension):
    """Decides whether an HTTP or RPC request runs now, is queued, or is refused as overload."""

    is_stopping = False
    """If true, queued heavy requests are refused, because the process is about to exit."""

    def __init__(self) -> None:
        self._route_slots = defaultdict[tuple[str, str], Slots](partial(Slots, MAX_RUNNING))
        self._heavy_slots = Slots(MAX_HEAVY)
        self._free_memory = MAX_BODY_MEMORY
        self._paused_count = 0

    @contextmanager
    def reserve_memory(self, size: int) -> Iterator[None]:
        """Reserve memory for a body of `size` bytes. Small bodies are always accepted."""
        reserved = size if size > SMALL_BODY else 0
        if reserved > self._free_memory:
            raise AtCapacity("too many large bodies at once")
        self._free_memory -= reserved
        try:
            yield
        finally:
            self._free_memory += reserved

    @contextmanager
    def admit(self, route: Route, size: int, *, is_call: bool = False) -> Iterator[Pause]:
        """Handle a request of `size` bytes in the `with` block, or raise AtCapacity.

        A call over RPC is queued even if the queue is full. The broker hands out only so many at a
        time, and refusals would empty a backlog that could have waited there.
        """
        if route.is_always_admitted:
            yield nullcontext
            return
        is_heavy = route.accepts_large_body and size > HEAVY_BODY
        slots = self._heavy_slots if is_heavy else self._route_slots[route.method, route.url]
        if slots.is_full and not is_call and (not slots.has_room or self._queued >= MAX_QUEUED):
            raise AtCapacity("the queue is full")
        # The stack holds the request's slot, if it has one. Closing the stack gives the slot back.
        with ExitStack() as slot_holder:
            slot_holder.enter_context(slots.acquire())
            if is_heavy and self.is_stopping:
                raise Unavailable("The service is stopping. Try again in a few seconds.")
            yield partial(self._pause_heavy if is_heavy else _pause, slots, slot_holder)

    @property
    def _queued(self) -> int:
        return sum(slots.waiting for slots in self._route_slots.values())

    @contextmanager
    def _pause_heavy(self, slots: Slots, slot_holder: ExitStack) -> Iterator[None]:
        if self._paused_count >= MAX_PAUSED:
            # Wait with the slot. Otherwise yet another batch would be parsed and held in memory.
            yield
            return
        self._paused_count += 1
        try:
            with _pause(slots, slot_holder):
                yield
        finally:
            self._paused_count -= 1


@contextmanager
def _pause(slots: Slots, slot_holder: ExitStack) -> Iterator[None]:
    slot_holder.close()
    yield
    # If no slot comes free, the request finishes without one. A batch may have committed some
    # items, so a refusal would make the client send those again, duplicating any without an id.
    with suppress(AtCapacity):
        slot_holder.enter_context(slots.acquire())
