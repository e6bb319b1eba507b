"""Each subscriber's schema is compatible with the events that other services publish."""

from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from typing import Annotated, Any, Literal
from uuid import UUID

import orjson
import pytest
from jsonschema import Draft202012Validator, FormatChecker

from infra.config import SERVICES
from infra.events.event import DomainEvent, Event, decode
from infra.service import event_handler
from infra.validation.fields import ChoiceField, Code, IsoDate, StrictInt, Text, UnitCode
from samtal.feeds.catalogue import all_event_classes
from samtal.feeds.subscriptions import HandlerInfo, of_class, subscriptions
from scripts.published import schema
from scripts.published.samples import bodies
from tests.contract.consumers import wrong

EVENT_CLASSES = {event_class.type(): event_class for event_class in all_event_classes()}
SUBSCRIPTIONS = subscriptions()


def checker(document: schema.Schema) -> Draft202012Validator:
    """Return a JSON Schema validator that also checks formats."""
    Draft202012Validator.check_schema(document)
    return Draft202012Validator(document, format_checker=FormatChecker())


@pytest.mark.parametrize(
    "subscribed", SUBSCRIPTIONS, ids=lambda handler: f"{handler.service}-{handler.event_type}"
)
def test_subscriber_schema_accepts_published_event(subscribed: HandlerInfo) -> None:
    assert list(wrong(subscribed, EVENT_CLASSES)) == []


def test_no_service_subscribes_to_metrics() -> None:
    """Events flow into metrics and stop there, so no service's data depends on a goal board."""
    assert [handler for handler in SUBSCRIPTIONS if handler.event_type.startswith("metrics.")] == []


def test_subscriptions_are_discovered_in_every_service() -> None:
    found = {(handler.service, handler.event_type.split(".")[1]) for handler in SUBSCRIPTIONS}
    assert {service for service, _ in found} == set(SERVICES)
    assert ("training", "member_joined") in found
    assert ("training", "tokens_revoked") in found
    assert ("metrics", "obligation_cancelled") in found
    assert ("membership", "obligation_met") in found


@pytest.mark.parametrize("event_class", EVENT_CLASSES.values(), ids=EVENT_CLASSES)
def test_every_optional_field_is_sampled_both_present_and_absent(
    event_class: type[DomainEvent],
) -> None:
    document = schema.of(event_class)
    envelope = checker(schema.envelope())
    data = checker(document)
    samples = list(bodies(event_class))
    for body in samples:
        whole = orjson.loads(body)
        envelope.validate(whole)
        data.validate(whole["data"])
        assert decode(body).type == event_class.type()
    seen = [set(orjson.loads(body)["data"]) for body in samples]
    assert set.union(*seen) == set(document["properties"])
    assert set.intersection(*seen) == set(document["required"])


class SampleEvent(DomainEvent, source="sample"):
    """The base class for the sample service's events."""


@dataclass(frozen=True)
class ThingHappened(SampleEvent, subject="thing/{thing_id}"):
    """A sample event."""

    thing_id: UUID
    unit: UnitCode
    kind: Annotated[str, ChoiceField("good", "bad")]
    count: Annotated[int, StrictInt(0, 9)]
    on: date
    note: Annotated[str, Text(1, 80, metadata={"examples": ["a note"]})] | None = None


def subscribed(*fields: Any) -> HandlerInfo:
    """Return a subscription to `ThingHappened` that reads fields of (name, type[, default])."""
    return HandlerInfo("some", "hear", ThingHappened.type(), make_dataclass("Read", fields))


def test_compatible_consumer_schema_passes_check() -> None:
    reads = subscribed(
        ("thing_id", UUID),
        ("place", Annotated[str, Code(data_key="unit")]),
        ("kind", Annotated[str, Text(1, 40)]),
        ("count", int),
        ("note", str | None, None),
    )
    assert list(wrong(reads, {ThingHappened.type(): ThingHappened})) == []


@pytest.mark.parametrize(
    ("field", "said"),
    [
        (("color", str | None, None), "color is not in the event"),
        (("unit", Annotated[str, Code(data_key="branch")]), "branch is not in the event"),
        (("note", str), "note is required, but may be left out"),
        (("note", str | None), "note is required, but may be left out"),
        (("unit", UUID), "Not a valid UUID"),
        (("on", int), "Not a whole number"),
        (("on", Annotated[date, IsoDate(date(2000, 1, 1))]), "Use 2000-01-01 or a later day"),
        (("count", Annotated[int, StrictInt(1)]), "Must be greater than or equal to 1"),
        (("count", Annotated[int, StrictInt(0, 8)]), "Must be greater than or equal to 0 and less"),
        (("kind", Literal["good"]), "Must be one of: good"),
        (("kind", Annotated[str, Text(1, 3)]), "Length must be between 1 and 3"),
        (("note", Annotated[str, Text(1, 40)] | None, None), "Length must be between 1 and 40"),
        (("on", datetime | None, None), "Not an instant"),
    ],
)
def test_incompatible_consumer_schema_is_reported(field: tuple[Any, ...], said: str) -> None:
    found = list(wrong(subscribed(field), {ThingHappened.type(): ThingHappened}))
    assert any(said in sentence for sentence in found), found


def test_subscription_to_unpublished_event_is_reported() -> None:
    class Listener:
        """Subscribes to an event version that does not exist."""

        name = "listener"

        @event_handler("sample", "thing_happened.v2")
        def hear(self, session: object, events: list[Event[ThingHappened]]) -> None:
            """Never called."""

    (one,) = of_class(Listener)
    assert list(wrong(one, {ThingHappened.type(): ThingHappened})) == [
        "listener.hear subscribes to sample.thing_happened.v2, which nobody publishes"
    ]
