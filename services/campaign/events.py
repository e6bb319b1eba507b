from infra.events.event import Fact


class CampaignFact(Fact, source="campaign"):
    """Base class for the events that the campaign service publishes."""
