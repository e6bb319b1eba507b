"""Each subscriber's schema is compatible with the events that other services publish."""

import re
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from importlib import import_module
from typing import Annotated, Any, Literal
from uuid import UUID

import orjson
import pytest
from jsonschema import Draft202012Validator, FormatChecker

from infra.config import SERVICES
from infra.events.event import Event, Fact, decode
from infra.service import subscribe
from infra.validation.fields import Code, Count, Day, Text, UnitCode, Word
from samtal.feeds.catalogue import facts
from samtal.feeds.subscriptions import Subscribed, of_class, subscriptions
from scripts.published import schema
from scripts.published.samples import bodies
from tests.contract.consumers import wrong

FACTS = {fact.type(): fact for fact in facts()}
SUBSCRIPTIONS = subscriptions()


def checker(document: schema.Schema) -> Draft202012Validator:
    """Return a JSON Schema validator that also checks formats."""
    Draft202012Validator.check_schema(document)
    return Draft202012Validator(document, format_checker=FormatChecker())


@pytest.mark.parametrize(
    "subscribed", SUBSCRIPTIONS, ids=lambda each: f"{each.service}-{each.event_type}"
)
def test_subscriber_schema_accepts_published_event(subscribed: Subscribed) -> None:
    assert list(wrong(subscribed, FACTS)) == []


@pytest.mark.parametrize("service", SERVICES)
def test_events_module_lists_every_published_event_with_its_module(service: str) -> None:
    docstring = import_module(f"services.{service}.events").__doc__ or ""
    listed = {
        (f"services.{service}.{path.replace('/', '.')}", name.strip())
        for path, names in re.findall(r"- `(\S+)\.py`:([^-]+)", docstring)
        for name in names.split(",")
    }
    published = [fact for fact in FACTS.values() if fact.event_source == service]
    assert listed == {(fact.__module__, fact.__name__) for fact in published}


def test_subscriptions_are_discovered_in_every_service() -> None:
    found = {(each.service, each.event_type.split(".")[1]) for each in SUBSCRIPTIONS}
    assert {service for service, _ in found} == set(SERVICES)
    assert {name for service, name in found if service == "training"} == {
        "tokens_revoked",
        "connection_tokens_revoked",
        "member_joined",
        "member_left",
        "member_transferred",
        "member_merged",
        "merge_voided",
        "role_started",
        "role_ended",
        "role_term_changed",
        "role_voided",
        "member_erased",
        "course_offered",
        "course_offer_bounced",
        "unit_registered",
        "unit_changed",
        "unit_merged",
    }
    assert ("metrics", "obligation_cancelled") in found
    assert ("membership", "obligation_met") in found


@pytest.mark.parametrize("fact", FACTS.values(), ids=FACTS)
def test_every_optional_field_is_sampled_both_present_and_absent(fact: type[Fact]) -> None:
    document = schema.of(fact)
    envelope, data = checker(schema.envelope()), checker(document)
    samples = list(bodies(fact))
    for body in samples:
        whole = orjson.loads(body)
        envelope.validate(whole)
        data.validate(whole["data"])
        assert decode(body).type == fact.type()
    seen = [set(orjson.loads(body)["data"]) for body in samples]
    assert set.union(*seen) == set(document["properties"])
    assert set.intersection(*seen) == set(document["required"])


class SampleFact(Fact, source="sample"):
    """The base class for the sample service's events."""


@dataclass(frozen=True)
class ThingHappened(SampleFact, subject="thing/{thing_id}"):
    """A sample event."""

    thing_id: UUID
    unit: UnitCode
    kind: Annotated[str, Word("good", "bad")]
    count: Annotated[int, Count(0, 9)]
    on: date
    note: Annotated[str, Text(1, 80, metadata={"examples": ["a note"]})] | None = None


def subscribed(*fields: Any) -> Subscribed:
    """Return a subscription to `ThingHappened` that reads fields of (name, type[, default])."""
    return Subscribed("some", "hear", ThingHappened.type(), make_dataclass("Read", fields))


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
        (("on", Annotated[date, Day(date(2000, 1, 1))]), "Use 2000-01-01 or a later day"),
        (("count", Annotated[int, Count(1)]), "Must be greater than or equal to 1"),
        (("count", Annotated[int, Count(0, 8)]), "Must be greater than or equal to 0 and less"),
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

        @subscribe("sample.thing_happened.v2")
        def hear(self, session: object, events: list[Event[ThingHappened]]) -> None:
            """Never called."""

    (one,) = of_class(Listener)
    assert list(wrong(one, {ThingHappened.type(): ThingHappened})) == [
        "listener.hear subscribes to sample.thing_happened.v2, which nobody publishes"
    ]
