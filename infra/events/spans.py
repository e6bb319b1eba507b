"""Records a tracing span for each event that is published or handled."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import orjson

from infra.events.event import Event
from infra.events.feed_table import Entry
from infra.observability import tracing
from infra.observability.tracing import Span


@contextmanager
def publishing(service: str, entries: Sequence[Entry]) -> Iterator[None]:
    """Record a span for each event that the block publishes."""
    started = (
        [_publishing_span(service, entry) for entry in entries] if tracing.is_enabled() else []
    )
    with _finishing(started):
        yield


@contextmanager
def handling(subscription: str, events: list[Event[Any]]) -> Iterator[list[Event[Any]]]:
    """Record a span for each event that the block handles.

    Yields copies of the events whose `traceparent` points to the new spans.
    """
    if not tracing.is_enabled():
        yield events
        return
    started = [
        tracing.start(subscription, f"handle {e.type}", "CONSUMER", e.traceparent) for e in events
    ]
    with _finishing(started):
        yield [
            event._replace(traceparent=tracing.header(span))
            for event, span in zip(events, started, strict=True)
        ]


def _publishing_span(service: str, entry: Entry) -> Span:
    parent = orjson.loads(entry.body).get("traceparent")
    return tracing.start(service, f"publish {entry.name}", "PRODUCER", parent)


@contextmanager
def _finishing(spans: Sequence[Span]) -> Iterator[None]:
    try:
        yield
    except BaseException as error:
        for span in spans:
            span.set_attribute("error.type", type(error).__name__)
        raise
    finally:
        for span in spans:
            span.end()
