from infra.events.event import Fact


class MembershipFact(Fact, source="membership"):
    """Base class for the membership service's events."""
