"""Generates the AsyncAPI 3.0 document of the public events, their publishers and subscribers."""

from collections.abc import Iterator
from typing import Any

import orjson

from infra.events.event import DomainEvent
from samtal.feeds.catalogue import summary
from samtal.feeds.subscriptions import HandlerInfo
from scripts.published.samples import bodies
from scripts.published.schema import Schema

ABOUT = """\
The public events that Samtal publishes over RabbitMQ. Each service has a durable topic exchange,
`<service>.events`. The routing key is the event's name. Subscribers declare their own queues.

Events are delivered at least once, and redelivered events can be out of order. Remember the `id`
(or `epoch` and `position`) of the events that you have handled. A version may get new optional
fields: ignore fields that you do not know. Any other change is published as a new version beside
the old one."""


def document(
    event_classes: list[type[DomainEvent]],
    schemas: dict[str, Schema],
    subscribed: list[HandlerInfo],
    version: str,
) -> dict[str, Any]:
    return {
        "asyncapi": "3.0.0",
        "info": {"title": "Samtal", "version": version, "description": ABOUT},
        "defaultContentType": "application/json",
        "servers": {
            "broker": {
                "host": "{host}",
                "protocol": "amqp",
                "protocolVersion": "0.9.1",
                "variables": {"host": {"description": "Host and port of the broker."}},
            }
        },
        "channels": {event_class.type(): _channel(event_class) for event_class in event_classes},
        "operations": dict(_operations(event_classes, subscribed)),
        "components": {
            "messages": {
                event_class.type(): _message(event_class) for event_class in event_classes
            },
            "schemas": {name: _component(name, schema) for name, schema in schemas.items()},
        },
    }


def _channel(event_class: type[DomainEvent]) -> dict[str, Any]:
    exchange = {
        "name": f"{event_class.event_source}.events",
        "type": "topic",
        "durable": True,
        "autoDelete": False,
        "vhost": "/",
    }
    return {
        "address": event_class.routing_key(),
        "title": event_class.type(),
        "description": f"Exchange `{exchange['name']}`, routing key `{event_class.routing_key()}`.",
        "messages": {"event": _reference("components", "messages", event_class.type())},
        "bindings": {"amqp": {"is": "routingKey", "exchange": exchange, "bindingVersion": "0.3.0"}},
    }


def _operations(
    event_classes: list[type[DomainEvent]], subscribed: list[HandlerInfo]
) -> Iterator[tuple[str, dict[str, Any]]]:
    amqp = {"deliveryMode": 2, "bindingVersion": "0.3.0"}
    for event_class in event_classes:
        operation = _operation("send", event_class.type(), event_class.event_source)
        name = f"{event_class.event_source}.publishes.{event_class.type()}"
        yield name, {**operation, "bindings": {"amqp": amqp}}
    for subscription in subscribed:
        operation = _operation("receive", subscription.event_type, subscription.service)
        fields = ", ".join(f"`{name}`" for name in subscription.field_names)
        name = f"{subscription.service}.{subscription.method}.{subscription.event_type}"
        yield name, {**operation, "description": f"Reads {fields}."}


def _operation(action: str, event_type: str, service: str) -> dict[str, Any]:
    return {
        "action": action,
        "channel": _reference("channels", event_type),
        "messages": [_reference("channels", event_type, "messages", "event")],
        "tags": [{"name": service}],
    }


def _message(event_class: type[DomainEvent]) -> dict[str, Any]:
    properties = {
        "source": {"const": f"/{event_class.event_source}"},
        "type": {"const": event_class.type()},
        "dataschema": {"const": f"urn:samtal:{event_class.type()}"},
        "data": _reference("components", "schemas", event_class.type()),
    }
    envelope = _reference("components", "schemas", "envelope")
    return {
        "name": event_class.type(),
        "title": event_class.event_name,
        "summary": summary(event_class),
        "contentType": "application/json",
        "payload": {
            "title": f"{_model_name(event_class.type())}Event",
            "allOf": [envelope, {"type": "object", "properties": properties}],
        },
        "examples": [{"payload": orjson.loads(next(bodies(event_class)))}],
    }


def _component(name: str, schema: Schema) -> Schema:
    kept = {key: value for key, value in schema.items() if key not in ("$schema", "$id")}
    return _with_titles(kept, _model_name(name))


def _with_titles(schema: Schema, title: str) -> Schema:
    """Give each object and enum a title, after which code generators name its model."""
    if "items" in schema:
        return schema | {"items": _with_titles(schema["items"], f"{title}Item")}
    if "properties" in schema:
        fields = schema["properties"].items()
        titled = {name: _with_titles(field, title + _model_name(name)) for name, field in fields}
        return schema | {"title": title, "properties": titled}
    return schema | {"title": title} if "enum" in schema else schema


def _model_name(name: str) -> str:
    """Return, for example, `MemberJoinedV1` for `membership.member_joined.v1`."""
    return name.split(".", 1)[-1].title().replace("_", "").replace(".", "")


def _reference(*path: str) -> dict[str, str]:
    return {"$ref": f"#/{'/'.join(path)}"}
