"""The base class of the training service's events, which its README lists."""

from infra.events.event import DomainEvent


class TrainingEvent(DomainEvent, source="training"):
    """Base class for the events that the training service publishes."""
