"""The base class of the membership service's events, which its README lists."""

from infra.events.event import DomainEvent


class MembershipEvent(DomainEvent, source="membership"):
    """Base class for the membership service's events."""
