"""Tells the events that metrics counts from those that it handles like every other service."""

from dataclasses import replace

from infra.events.subscription import Subscription


def counted_part(subscription: Subscription) -> Subscription:
    """Return the subscription without the access service's events, which only revoke tokens.

    The counters are therefore current, and can be rebuilt, while the access service is down.
    """
    handlers = {
        event_type: handler
        for event_type, handler in subscription.handlers.items()
        if handler.source != "access"
    }
    return replace(subscription, handlers=handlers)
