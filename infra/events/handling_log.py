"""The log lines and Prometheus counters that say what a subscription has done with its events."""

from collections.abc import Mapping, Sequence
from datetime import timedelta
from logging import INFO
from typing import Any

import structlog

from infra import tracing
from infra.core.errors import DecodeError
from infra.events.dead_letters import DeadLetter
from infra.events.event import Event
from infra.localisation import clock
from infra.observability import telemetry
from infra.observability.correlation_ids import split_into_lines
from infra.observability.error_text import summary

log = structlog.get_logger(__name__)

MAX_LOGGED_AGE = timedelta(days=1)
"""The maximum age of an event whose correlation id is logged when the event is handled."""


def record_batch(
    subscription: str,
    new_by_type: Mapping[str, Sequence[Event[Any]]],
    batch_size: int,
    seconds: float,
) -> None:
    """Count and log a committed batch, in which all but the `new_by_type` were duplicates.

    Each type is logged with the correlation ids of its events, so that a request can be traced.
    """
    new_count = sum(len(events) for events in new_by_type.values())
    duplicates = batch_size - new_count
    telemetry.HANDLED.labels(subscription, "fresh").inc(new_count)
    telemetry.HANDLED.labels(subscription, "duplicate").inc(duplicates)
    if not log.is_enabled_for(INFO):
        return
    since = clock.rfc3339(clock.now() - MAX_LOGGED_AGE)
    batch = {"subscription": subscription, "ms": round(seconds * 1000, 2)}
    if duplicates:
        log.info("duplicates_skipped", count=duplicates, **batch)
    for event_type, events in new_by_type.items():
        # An anonymous event has no correlation id, and the log must not say when it came.
        if not any(event.correlation_id for event in events):
            continue
        recent_ids = [event.correlation_id for event in events if event.time >= since]
        # A line has room for only so many ids. The lines' counts add up to `total`.
        for count, ids in split_into_lines(recent_ids, total=len(events)):
            traces = tracing.log_fields(e.traceparent for e in events if e.correlation_id in ids)
            log.info(
                "events_handled",
                type=event_type,
                count=count,
                **batch,
                correlation_ids=ids,
                **traces,
            )


def record_dead_letter(dead_letter: DeadLetter, error: Exception) -> None:
    telemetry.DEAD_LETTERED.labels(dead_letter.subscription).inc()
    log.warning(
        "event_dead_lettered",
        **dead_letter.log_fields(),
        error=summary(error),
        exc_info=None if isinstance(error, DecodeError) else error,
    )


def record_failed_retry(dead_letter: DeadLetter, error: Exception) -> None:
    log.warning(
        "event_retry_failed",
        **dead_letter.log_fields(),
        error=summary(error),
        attempts=dead_letter.attempts,
        exhausted=dead_letter.exhausted,
    )


def record_recovery(dead_letter: DeadLetter) -> None:
    log.info("event_recovered", **dead_letter.log_fields())
