"""Connects a service's real event handlers to a database, without a container or a broker."""

from typing import Any

from infra.database import Database
from infra.events.subscription import Handler, Subscription
from infra.service.requirements import find_events_handled_twice
from samtal.feeds.subscriptions import of_class


def subscription_of(service: Any, database: Database) -> Subscription:
    """Return the subscription of an instance of a service's class.

    Like the real service, it refuses two handlers for one event.
    """
    faults = find_events_handled_twice(type(service))
    assert not faults, " ".join(faults)
    subscription = Subscription(
        service.name, database, handlers_share_commit=service.handlers_share_commit
    )
    for handler in of_class(type(service)):
        subscription.add(
            Handler(handler.event_type, handler.data_class, getattr(service, handler.method))
        )
    return subscription
