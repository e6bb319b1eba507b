"""The base class of the mail service's events, which its README lists."""

from infra.events.event import DomainEvent


class MailEvent(DomainEvent, source="mail"):
    """Base class for the events that the mail service publishes."""
