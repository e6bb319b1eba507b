from infra.events.event import Fact


class MailFact(Fact, source="mail"):
    """Base class for the events that the mail service publishes."""
