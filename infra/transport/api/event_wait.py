"""Lets a request wait for late events before it is refused.

Services copy each other's data from events, so a request can name a member whose event has not
arrived yet. The service therefore handles its pending events and tries again before it refuses the
request. See docs/contributing/decisions/0030-refusals-wait-for-events.md.

Only a refusal that `recheck_after_pending_events` has marked leads to a wait. Its `owner` is the
service whose data was copied, and is None for any other refusal.
"""

import time
from collections.abc import Callable
from contextlib import nullcontext
from functools import wraps
from inspect import signature
from typing import Any

from infra.core.errors import Problem, Unavailable
from infra.events.feed_progress import FeedProgress
from infra.transport.api.admission import Pause

WAIT_SECONDS = 2.0

BEHIND = "The service has not received the latest changes from {}. Try again in a few seconds."


class EventWait:
    """Lets a request wait for another service's events. Each request waits at most once.

    `progress_in(service)` returns that service's FeedProgress, or None if the request must not
    wait. `pause` frees the slot that the request holds, and `invalidate_caches` runs after the
    wait.
    """

    def __init__(
        self,
        progress_in: Callable[[str], FeedProgress | None],
        pause: Pause | None,
        invalidate_caches: Callable[[], None],
    ) -> None:
        self._progress_in = progress_in
        self._pause = pause or nullcontext
        self._invalidate_caches = invalidate_caches
        self._arrived_at = time.monotonic()
        self._has_waited = False
        self._behind: str | None = None
        """The service whose events had still not arrived when the wait ended, if any."""

    def catch_up(self, problem: Problem) -> bool:
        """Wait for late events that may have caused `problem`, and return whether to retry.

        Never call this inside a transaction.
        """
        progress = None if problem.owner is None else self._progress_in(problem.owner)
        if self._has_waited or progress is None:
            return False
        self._has_waited = True
        if not self._wait(progress):
            self._behind = problem.owner
        self._invalidate_caches()
        return True

    def wait_for(self, source: str) -> None:
        """Wait briefly for the service `source`'s earlier events, and go on even if they are late.

        A read calls this so that it shows what the user has just saved in `source`. Never call
        this inside a transaction.
        """
        progress = self._progress_in(source)
        if progress is not None:
            self._wait(progress)
            self._invalidate_caches()

    def require_current(self, source: str, *, even_if_down: bool = False) -> None:
        """Wait for the service `source`'s earlier events, and raise Unavailable if they are late.

        By default, the request goes on if `source` is down, so that its outage does not stop this
        service. Never call this inside a transaction.
        """
        progress = self._progress_in(source)
        if progress is None or self._wait(progress):
            return
        if even_if_down or progress.has_read_feed(since=self._arrived_at - WAIT_SECONDS):
            raise Unavailable(BEHIND.format(source))

    def check_not_behind(self, problem: Problem) -> None:
        """Raise Unavailable if `problem` may be due to events that did not arrive in time."""
        if self._behind is not None and problem.owner == self._behind:
            raise Unavailable(BEHIND.format(self._behind))

    def _wait(self, progress: FeedProgress) -> bool:
        with self._pause():
            return progress.wait(self._arrived_at, WAIT_SECONDS)


def with_event_wait(method: Callable[..., Any]) -> Callable[..., Any]:
    """Make a service method wait for events and retry if it fails on possibly outdated data.

    The method must mark such errors with `recheck_after_pending_events`, and raise them before it
    commits or sends.
    """

    @wraps(method)
    def call(self: Any, *args: Any, **kwargs: Any) -> Any:
        try:
            return method(self, *args, **kwargs)
        except Problem as problem:
            if problem.owner is None or not self.event_wait.catch_up(problem):
                raise
        try:
            return method(self, *args, **kwargs)
        except Problem as problem:
            self.event_wait.check_not_behind(problem)
            raise

    # nameko redacts a worker's arguments by the signature, and does not follow `wraps`.
    call.__signature__ = signature(method)  # type: ignore[attr-defined]
    return call
