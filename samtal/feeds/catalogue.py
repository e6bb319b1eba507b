"""Finds the events that the services publish."""

from importlib import import_module
from pkgutil import walk_packages

from infra.config import SERVICES
from infra.contracts.public_events import PUBLIC_EVENTS
from infra.events.event import DomainEvent


def all_event_classes() -> list[type[DomainEvent]]:
    """The classes of all published events, sorted by type."""
    found: set[type[DomainEvent]] = set()
    for service in SERVICES:
        package = import_module(f"services.{service}")
        for module in walk_packages(package.__path__, f"{package.__name__}."):
            found.update(filter(_is_event, vars(import_module(module.name)).values()))
    return sorted(found, key=lambda event_class: event_class.type())


def public_event_classes() -> list[type[DomainEvent]]:
    """The classes of the events that other systems can be granted, with the core events first."""
    by_type = {event_class.type(): event_class for event_class in all_event_classes()}
    return [by_type[event_type] for event_type in PUBLIC_EVENTS]


def summary(event_class: type[DomainEvent]) -> str:
    return (event_class.__doc__ or "").strip().splitlines()[0]


def _is_event(value: object) -> bool:
    return (
        isinstance(value, type) and issubclass(value, DomainEvent) and hasattr(value, "event_name")
    )
