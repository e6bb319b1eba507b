"""Notices when a service keeps refusing work for lack of capacity, and tells the operator.

A burst is normal, and the refused callers retry. An overload begins when work has been refused in
LASTING_SECONDS different seconds, and ends when none has been refused for QUIET_SECONDS.
"""

import time
from collections import Counter
from dataclasses import dataclass

import structlog

from infra.observability import telemetry

log = structlog.get_logger(__name__)

LASTING_SECONDS = 30
QUIET_SECONDS = 60

BACKGROUND_WORK = "background work"
"""Stands for the operation if a job or an event found no free connection to the database."""


@dataclass(frozen=True)
class Overload:
    """How long an overload has lasted, how much was refused, and the operation refused most."""

    seconds: int
    refused: int
    operation: str


class Refusals:
    """The refusals of one service, since it last had a quiet minute."""

    def __init__(self, second: int) -> None:
        self.first_second = second
        self.last_second = second
        self.busy_seconds = 1
        self.by_operation = Counter[str]()

    def describe(self) -> Overload | None:
        if self.busy_seconds < LASTING_SECONDS:
            return None
        [(operation, _)] = self.by_operation.most_common(1)
        return Overload(self.last_second - self.first_second, self.by_operation.total(), operation)


_refusals: dict[str, Refusals] = {}


def note_refusal(service: str, operation: str) -> None:
    second = int(time.monotonic())
    if service not in _refusals:
        _refusals[service] = Refusals(second)
    refusals = _refusals[service]
    refusals.by_operation[operation] += 1
    if second == refusals.last_second:
        return
    refusals.last_second = second
    refusals.busy_seconds += 1
    if refusals.busy_seconds == LASTING_SECONDS:
        telemetry.OVERLOADED.labels(service).set(1)
        log.warning("overload_started", service=service, **vars(refusals.describe()))


def describe(service: str) -> Overload | None:
    """Return the service's overload, if it has one now."""
    return _refusals[service].describe() if service in _refusals else None


def end_if_quiet() -> None:
    """Forget each service's refusals once they have stopped. Call this about once a second."""
    for service, refusals in list(_refusals.items()):
        if time.monotonic() - refusals.last_second < QUIET_SECONDS:
            continue
        del _refusals[service]
        if overload := refusals.describe():
            telemetry.OVERLOADED.labels(service).set(0)
            log.info("overload_ended", service=service, **vars(overload))
