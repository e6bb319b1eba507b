"""The base class of the metrics service's events, which its README lists."""

from infra.events.event import DomainEvent


class MetricsEvent(DomainEvent, source="metrics"):
    """An event for other systems. None of Samtal's own services subscribes to metrics."""
