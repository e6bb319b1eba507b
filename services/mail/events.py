"""The events that the mail service publishes, by the module that declares them.

- `choices/preferences.py`: CallChoiceChanged, MailingChoiceChanged
- `choices/unsubscribe_links.py`: ConsentWithdrawn
- `messages/deliveries.py`: CourseOfferBounced, CourseOffered
- `messages/bounces.py`: AddressBounced
"""

from infra.events.event import DomainEvent


class MailEvent(DomainEvent, source="mail"):
    """Base class for the events that the mail service publishes."""
