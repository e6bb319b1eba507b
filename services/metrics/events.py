"""The base class for events that the metrics service publishes."""

from infra.events.event import Fact


class MetricsFact(Fact, source="metrics"):
    """An event published by the metrics service."""
