from infra.events.event import Fact


class AccessFact(Fact, source="access"):
    """Base class for the events that the access service publishes."""
