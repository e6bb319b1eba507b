"""Tests that an enum in an event can gain a value without a new version."""

from copy import deepcopy
from typing import Any

from infra.events.event import decode
from samtal.feeds.catalogue import all_event_classes
from samtal.feeds.subscriptions import subscriptions
from scripts.published import documents
from scripts.published.compatibility import breaking_changes
from scripts.published.samples import bodies
from scripts.published.schema import GROWING_ENUM

NEW_VALUE = "treasurer"


def enums_of(schema: dict[str, Any]) -> dict[str, Any]:
    return {name: field for name, field in schema["properties"].items() if "enum" in field}


def test_adding_enum_value_is_not_a_breaking_change() -> None:
    published = documents.schemas()
    current = deepcopy(published)
    source = current["membership.member_joined.v1"]["properties"]["source"]
    source["enum"].append(NEW_VALUE)
    assert source["description"] == GROWING_ENUM

    assert breaking_changes(published, current) == []
    assert len(breaking_changes(current, published)) == 1


def test_every_subscriber_schema_accepts_unknown_enum_values() -> None:
    schemas = documents.schemas()
    by_type = {event_class.type(): event_class for event_class in all_event_classes()}
    errors = {}
    for handler in subscriptions():
        data = decode(next(bodies(by_type[handler.event_type]))).data
        unknown = dict.fromkeys(enums_of(schemas[handler.event_type]), NEW_VALUE)
        errors[handler.service, handler.event_type] = handler.schema.validate({**data, **unknown})

    assert {key: messages for key, messages in errors.items() if messages} == {}
