"""Finds the events that the services subscribe to."""

from typing import Any, NamedTuple

from marshmallow import Schema

from infra.config import SERVICES
from infra.service.subscribe import Subscribe
from samtal.run import service_class


class Subscribed(NamedTuple):
    """An event handler method, with its event type and the event fields that it reads."""

    service: str
    method: str
    event_type: str
    reads: type[Schema]

    @property
    def field_names(self) -> list[str]:
        fields = self.reads().load_fields
        return [field.data_key or name for name, field in fields.items()]


def subscriptions() -> list[Subscribed]:
    """Return every `@subscribe` handler of the services, sorted by event type and service."""
    rows = [each for service in SERVICES for each in of_class(service_class(service))]
    return sorted(rows, key=lambda each: (each.event_type, each.service, each.method))


def of_class(service: Any) -> list[Subscribed]:
    return [
        Subscribed(service.name, name, entrypoint.event_type, entrypoint.fields)
        for name in dir(service)
        for entrypoint in getattr(getattr(service, name), "nameko_entrypoints", ())
        if isinstance(entrypoint, Subscribe)
    ]
