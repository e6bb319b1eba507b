"""Finds the events that the services subscribe to."""

import inspect
from typing import Any, NamedTuple

from marshmallow import Schema

from infra.config import SERVICES
from infra.events.event import data_class_of
from infra.service.event_handlers import EventHandler
from infra.validation.schema import schema_of
from samtal.installation.run import service_class


class HandlerInfo(NamedTuple):
    """An event handler method, with its event type and the event fields that it reads."""

    service: str
    method: str
    event_type: str
    data_class: type[Any]

    @property
    def schema(self) -> Schema:
        return schema_of(self.data_class, ignore_unknown=True)

    @property
    def field_names(self) -> list[str]:
        fields = self.schema.load_fields
        return [field.data_key or name for name, field in fields.items()]


def subscriptions() -> list[HandlerInfo]:
    """Return every `@event_handler` handler of the services, sorted by event type and service."""
    rows = [
        subscription for service in SERVICES for subscription in of_class(service_class(service))
    ]
    return sorted(
        rows,
        key=lambda subscription: (
            subscription.event_type,
            subscription.service,
            subscription.method,
        ),
    )


def of_class(service: Any) -> list[HandlerInfo]:
    return [
        HandlerInfo(
            service.name, name, entrypoint.event_type, data_class_of(method, entrypoint.data_class)
        )
        for name, method in inspect.getmembers(service)
        for entrypoint in getattr(method, "nameko_entrypoints", ())
        if isinstance(entrypoint, EventHandler)
    ]
