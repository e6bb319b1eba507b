"""Finds mismatches between a subscriber's schema and the published event's schema."""

from collections.abc import Iterator, Mapping

from marshmallow import Schema, ValidationError

from infra.events.event import DomainEvent, decode
from infra.events.fast_validation import loader_of
from samtal.feeds.subscriptions import HandlerInfo
from scripts.published import schema
from scripts.published.samples import bodies


def wrong(subscribed: HandlerInfo, event_classes: Mapping[str, type[DomainEvent]]) -> Iterator[str]:
    """Yield a message for each mismatch between a subscription and the published event."""
    who = f"{subscribed.service}.{subscribed.method}"
    event_class = event_classes.get(subscribed.event_type)
    if event_class is None:
        yield f"{who} subscribes to {subscribed.event_type}, which nobody publishes"
        return
    where = f"{who}, {subscribed.event_type}"
    yield from (
        f"{where}: {mismatch}" for mismatch in _unmatched(subscribed.schema, schema.of(event_class))
    )
    yield from (f"{where}: {refusal}" for refusal in _refused(subscribed, event_class))


def _unmatched(reads: Schema, published: schema.Schema) -> Iterator[str]:
    for name, field in reads.load_fields.items():
        key = field.data_key or name
        always = key in published["required"]
        if key not in published["properties"]:
            yield f"{key} is not in the event"
        elif field.required and not always:
            yield f"{key} is required, but may be left out"


def _refused(subscribed: HandlerInfo, event_class: type[DomainEvent]) -> Iterator[str]:
    for body in bodies(event_class):
        data = decode(body).data
        try:
            loaded = subscribed.schema.load(data)
        except ValidationError as error:
            yield f"refuses {data}: {error}"
        else:
            assert loader_of(subscribed.data_class)(data) == loaded
