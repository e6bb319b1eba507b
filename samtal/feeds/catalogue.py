"""Finds the events that the services publish."""

import types
import typing
from dataclasses import fields
from importlib import import_module
from pkgutil import walk_packages
from typing import Any

from infra.config import SERVICES
from infra.contracts.public_events import PUBLIC_EVENTS
from infra.events.event import DomainEvent, as_published
from infra.transport.rabbitmq.topology import exchange_of

TYPE_NAMES = {"str": "text", "int": "whole number", "bool": "true or false", "date": "day"}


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
    return [by_type[each] for each in PUBLIC_EVENTS]


def summary(event_class: type[DomainEvent]) -> str:
    return (event_class.__doc__ or "").strip().splitlines()[0]


def describe(event_class: type[DomainEvent]) -> dict[str, Any]:
    """Return the event's exchange, routing key, summary and field types."""
    hints = typing.get_type_hints(event_class)
    names = [field.name for field in fields(event_class)]  # type: ignore[arg-type]
    return {
        "type": event_class.type(),
        "exchange": exchange_of(event_class.event_source),
        "routing_key": event_class.routing_key(),
        "about": summary(event_class),
        "fields": {as_published(name): _type_name(hints[name]) for name in names},
    }


def _is_event(value: object) -> bool:
    return (
        isinstance(value, type) and issubclass(value, DomainEvent) and hasattr(value, "event_name")
    )


def _type_name(hint: object) -> str:
    """Return a readable name for the type. Optional types end with a question mark."""
    if isinstance(hint, types.UnionType) or typing.get_origin(hint) is typing.Union:
        kinds = [kind for kind in typing.get_args(hint) if kind is not type(None)]
        return " or ".join(_type_name(kind) for kind in kinds) + "?"
    if typing.get_origin(hint) is list:
        return f"list of {_type_name(typing.get_args(hint)[0])}"
    name = getattr(hint, "__name__", str(hint)).lower()
    return TYPE_NAMES.get(name, name)
