"""The base class of the campaign service's events, which its README lists."""

from infra.events.event import DomainEvent


class CampaignEvent(DomainEvent, source="campaign"):
    """Base class for the events that the campaign service publishes."""
