"""Notes which routes fail and succeed in this process, until `RouteMonitor` collects the notes.

An `operation` names a route together with its transport: `POST /members` or `RPC join`. All
the writes of one connection are noted as one more operation, such as `connection website`.
"""

from dataclasses import dataclass, field
from datetime import datetime
from functools import cache

import structlog

from infra.core.ids import new_id
from infra.localisation import clock
from infra.observability.error_text import summary
from infra.security import context

log = structlog.get_logger(__name__)

CONNECTION = "connection "


@dataclass
class Failure:
    """A route's latest failure. `in_a_row` counts the failures since its latest success."""

    error: str
    request_id: str
    failed_at: datetime
    in_a_row: int


@dataclass
class RouteOutcomes:
    """The latest failure and the latest success of each operation of one service."""

    failures: dict[str, Failure] = field(default_factory=dict)
    successes: dict[str, datetime] = field(default_factory=dict)

    def succeeded(self, operation: str) -> None:
        """Note that a request was carried out. A refusal is no success, since it did no work."""
        self.successes[operation] = clock.now()
        if failure := self.failures.get(operation):
            failure.in_a_row = 0

    def failed(self, operation: str, error: Exception) -> None:
        """Note and log an unexpected error."""
        about = context.current()
        if about.correlation_id is None:
            # The request is untraced, so its line gets an id of its own, and no caller.
            about = context.Context(service=about.service)
        request_id = about.correlation_id or str(new_id())
        failure = self._add(operation, summary(error), request_id)
        with context.use_context(about):
            # With `correlation_ids`, a repeat keeps its line, so that any reported id is found.
            log.error(
                "request_failed",
                operation=operation,
                error=failure.error,
                correlation_ids=[request_id],
                exc_info=error,
            )

    def accepted_write(self) -> None:
        """Note that a write of the calling connection was carried out."""
        self.succeeded(f"{CONNECTION}{context.current().caller}")

    def refused_write(self, error: str) -> None:
        """Note that a write of the calling connection was refused."""
        about = context.current()
        self._add(f"{CONNECTION}{about.caller}", error, about.correlation_id or str(new_id()))

    def _add(self, operation: str, error: str, request_id: str) -> Failure:
        earlier = self.failures.get(operation)
        in_a_row = earlier.in_a_row + 1 if earlier else 1
        self.failures[operation] = Failure(error, request_id, clock.now(), in_a_row)
        return self.failures[operation]

    def collect(self) -> "RouteOutcomes":
        """Return the notes so far, and begin anew."""
        collected = RouteOutcomes(self.failures, self.successes)
        self.failures = {}
        self.successes = {}
        return collected


@cache
def of(_service: str) -> RouteOutcomes:
    """Return the notes of a service, which are always the same object."""
    return RouteOutcomes()
