"""Limits the work in progress, so that overload slows a service down but cannot collapse it."""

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
"""The limit in bytes for all large request bodies in memory at the same time."""

HEAVY_BODY = 4000
"""The body size in bytes above which a batch request counts as heavy, and is queued."""

MAX_HEAVY = 2
"""How many large batch requests run at once. One computes while another awaits the database."""

MAX_PAUSED = 8
"""How many large requests may be without their slot, each holding its parsed body in memory."""

HEAVY_WAIT_SECONDS = 10.0
"""How long a heavy request may be queued. Clients usually time out after 30 seconds."""

AT_CAPACITY = "The service is at capacity. Try again in a few seconds."

Pause = Callable[[], AbstractContextManager[None]]
"""A context manager in which a large batch request gives up its slot, and then queues again."""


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
    """If true, queued batch requests are refused, because the process is about to exit."""

    def __init__(self) -> None:
        self._requests = Budget(MAX_REQUESTS)
        self._probes = Budget(MAX_REQUESTS)
        self._memory = Budget(MAX_BODY_MEMORY)
        self._paused = 0
        self._heavy = FairSemaphore(MAX_HEAVY, HEAVY_WAIT_SECONDS)

    def reserve_memory(self, size: int) -> AbstractContextManager[None]:
        """Reserve memory for a body of `size` bytes. Small bodies are always accepted."""
        return self._memory.take(size if size > SMALL_BODY else 0)

    @contextmanager
    def admit(self, route: Route, size: int) -> Iterator[Pause | None]:
        """Handle a request of `size` bytes in the `with` block, or raise Unavailable if overloaded.

        For a large batch, yields a Pause with which the request can give up its slot while it
        waits. Otherwise yields None.
        """
        is_heavy = route.max_body > SMALL_BODY and size > HEAVY_BODY
        with ExitStack() as slot:
            if is_heavy:
                self._take_heavy_slot(slot)
            # Health checks, metrics and pages are served even when the service is at capacity.
            is_probe = route.scope is None and route.body is None and route.query is None
            with (self._probes if is_probe else self._requests).take():
                yield partial(self._pause, slot) if is_heavy else None

    def _take_heavy_slot(self, slot: ExitStack) -> None:
        try:
            slot.enter_context(self._heavy.acquire())
        except WaitTimeout:
            raise Unavailable(AT_CAPACITY) from None
        if self.is_stopping:
            raise Unavailable("The service is stopping. Try again in a few seconds.")

    @contextmanager
    def _pause(self, slot: ExitStack) -> Iterator[None]:
        if self._paused >= MAX_PAUSED:
            # Keeping the slot stops further bodies from being parsed.
            yield
            return
        self._paused += 1
        try:
            slot.close()
            yield
            # Earlier items may be committed, and a retry would repeat those without an id. The
            # batch therefore finishes even if it cannot get a slot again.
            with suppress(Unavailable):
                self._take_heavy_slot(slot)
        finally:
            self._paused -= 1
