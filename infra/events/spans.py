"""Records a tracing span for each event that is published, handled or sent to a webhook.

An anonymous event has no correlation id. It gets no span, which would show when it came.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import orjson

from infra import tracing
from infra.events.event import Event
from infra.events.feed_table import Entry
from infra.security import context
from infra.tracing import Span

EVENT_ID = "cloudevents.event_id"


@contextmanager
def publishing(service: str, entries: Sequence[Entry]) -> Iterator[None]:
    """Record a span for each event that the block publishes."""
    traced = entries if tracing.is_enabled() else []
    started = [start_sending(service, f"publish {e.name}", "PRODUCER", e) for e in traced]
    with tracing.finishing(*started):
        yield


def start_sending(service: str, name: str, kind: str, entry: Entry) -> Span:
    """Start a span in the trace of a feed's event."""
    envelope = orjson.loads(entry.body) if tracing.is_enabled() else {}
    if not envelope.get("correlationid"):
        return None
    span = tracing.start(service, name, kind, envelope.get("traceparent"))
    tracing.describe(span, envelope["correlationid"], {EVENT_ID: str(entry.event_id)})
    return span


@contextmanager
def handling(subscription: str, events: list[Event[Any]]) -> Iterator[list[Event[Any]]]:
    """Record a span for each event that the block handles.

    Yields copies of the events whose `traceparent` points to the new spans. The events share their
    SQL statements, which are therefore recorded under the first span. The others link to it.
    """
    if not tracing.is_enabled():
        yield events
        return
    started = [_start_handling(subscription, event, len(events)) for event in events]
    # The statements would give an anonymous event away too.
    first = None if None in started else started[0]
    if first is not None:
        for span in started[1:]:
            span.add_link(first.get_span_context())
    with tracing.finishing(*started), context.use_context(replace(context.current(), span=first)):
        yield [
            event._replace(traceparent=tracing.header(span))
            for event, span in zip(events, started, strict=True)
        ]


def _start_handling(subscription: str, event: Event[Any], batch_size: int) -> Span:
    if not event.correlation_id:
        return None
    span = tracing.start(subscription, f"handle {event.type}", "CONSUMER", event.traceparent)
    attributes = {EVENT_ID: str(event.id), "messaging.batch.message_count": batch_size}
    tracing.describe(span, event.correlation_id, attributes)
    return span
