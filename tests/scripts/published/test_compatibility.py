"""Tests that breaking changes to event schemas are reported and compatible ones pass."""

import json
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

import pytest
from marshmallow import validate

from infra.core.ids import new_id
from infra.events.event import DomainEvent
from infra.events.outbox import encode
from infra.localisation import clock
from infra.validation.fields import ChoiceField, StrictInt, Text, UnitCode
from scripts.published import schema
from scripts.published.compatibility import breaking_changes

Schema = dict[str, Any]
TYPE = "sample.thing_happened.v1"


class SampleEvent(DomainEvent, source="sample"):
    """The base class for the sample service's events."""


@dataclass(frozen=True)
class ThingHappened(SampleEvent, subject="thing/{thing_id}"):
    """A sample event."""

    thing_id: UUID
    unit: UnitCode
    kind: Annotated[str, ChoiceField("good", "bad")]
    count: Annotated[int, StrictInt(1, 9)]
    topics: Annotated[list[Annotated[str, ChoiceField("a", "b")]], validate.Length(max=3)]
    note: Annotated[str, ChoiceField("x", "y")] | None = None


def field(name: str, **keywords: Any) -> Callable[[Schema], None]:
    """Return a schema change that updates a field's keywords."""
    return lambda found: found["properties"][name].update(keywords)


def without(name: str) -> Callable[[Schema], None]:
    """Return a schema change that removes a field."""

    def change(found: Schema) -> None:
        del found["properties"][name]
        found["required"] = [
            required_name for required_name in found["required"] if required_name != name
        ]

    return change


def renamed(old: str, new: str) -> Callable[[Schema], None]:
    """Return a schema change that renames a field."""

    def change(found: Schema) -> None:
        found["properties"][new] = found["properties"].pop(old)
        found["required"] = [
            new if required_name == old else required_name for required_name in found["required"]
        ]

    return change


def added(*, always: bool) -> Callable[[Schema], None]:
    """Return a schema change that adds a field. With `always=True`, the field is required."""

    def change(found: Schema) -> None:
        found["properties"]["new"] = {"type": "boolean"}
        found["required"] += ["new"] * always

    return change


BREAKING: dict[str, tuple[Callable[[Schema], Any], str]] = {
    "removed": (without("count"), "count is gone. Put it back"),
    "an optional one removed": (without("note"), "note is gone"),
    "renamed": (renamed("unit", "place"), "unit is gone (renamed to place?)"),
    "retyped": (field("count", type="string"), "count was required"),
    "another format": (field("thing_id", format="date"), "thing_id was"),
    "required, then optional": (lambda f: f["required"].remove("count"), "and is optional"),
    "optional, then required": (lambda f: f["required"].append("note"), "note was optional"),
    "a word less": (field("kind", enum=["good"]), "kind was"),
    "an enum value replaced": (field("kind", enum=["good", "ugly"]), "kind was"),
    "a lower most": (field("count", maximum=8), "count was"),
    "a higher most": (field("count", maximum=10), "count was"),
    "a higher least": (field("count", minimum=2), "count was"),
    "another pattern": (field("unit", pattern=".*"), "unit was"),
    "a longer list": (field("topics", maxItems=4), "topics was"),
    "another word in a list": (
        field("topics", items={"type": "string", "enum": ["a"]}),
        "topics was",
    ),
    "new and always there": (added(always=True), "new is new and required"),
    "another subject": (lambda f: f.update({"x-subject": "it/{thing_id}"}), "the event was"),
}
ALLOWED: dict[str, Callable[[Schema], Any]] = {
    "nothing": lambda found: None,
    "a new field that may be left out": added(always=False),
    "another description": lambda found: found.update(description="It happened."),
    "a field's description": field("unit", description="Where."),
    "other examples": field("unit", examples=["SE"]),
    "a new enum value": field("kind", enum=["good", "bad", "ugly"]),
    "a new enum value in a list": field("topics", items={"type": "string", "enum": list("abc")}),
    "words in another order": field("kind", enum=["bad", "good"]),
    "required in another order": lambda found: found["required"].reverse(),
}


def compared(change: Callable[[Schema], Any]) -> list[str]:
    """Apply the change to the sample schema and return the breaking-change messages."""
    before = schema.of(ThingHappened)
    after = deepcopy(before)
    change(after)
    return breaking_changes({TYPE: before}, {TYPE: after})


@pytest.mark.parametrize("kind", BREAKING)
def test_breaking_change_is_reported(kind: str) -> None:
    change, expected_message = BREAKING[kind]
    found = compared(change)
    assert len([sentence for sentence in found if expected_message in sentence]) == 1
    for sentence in found:
        assert sentence.startswith(f"{TYPE}: ")
        assert "new version" in sentence or "Let it be None" in sentence


@pytest.mark.parametrize("kind", ALLOWED)
def test_compatible_change_is_allowed(kind: str) -> None:
    assert compared(ALLOWED[kind]) == []


def test_removing_event_is_breaking_but_adding_is_not() -> None:
    found = {TYPE: schema.of(ThingHappened)}
    assert breaking_changes(found, {}) == [
        f"{TYPE} is gone. Put it back: the feeds keep its events."
    ]
    assert breaking_changes({}, found) == []


def test_second_version_has_own_type_and_routing_key() -> None:
    @dataclass(frozen=True)
    class ThingHappenedV2(SampleEvent, subject="thing/{thing_id}", version=2):
        """A sample event."""

        thing_id: UUID

    assert ThingHappenedV2.type() == "sample.thing_happened.v2"
    assert ThingHappenedV2.routing_key() == "thing_happened.v2"
    assert ThingHappened.routing_key() == "thing_happened"
    event_id = new_id()
    body = json.loads(encode(ThingHappenedV2(event_id), event_id, clock.now()))
    assert body["dataschema"] == "urn:samtal:sample.thing_happened.v2"


@pytest.mark.parametrize(
    ("hint", "said"),
    [
        (str, "has no limits"),
        (Annotated[str, Text(1, 80)], "has no limits"),
        (float, "has no limits"),
        (dict[str, int], "has no limits"),
        (Any, "has no limits"),
        (list[str], "has no limits"),
        (bytes, "There is no field for"),
        (list[UUID | None], "items cannot be None"),
        (list[ThingHappened], "nested fields cannot be None"),
    ],
)
def test_unbounded_or_unsupported_field_type_is_refused(hint: Any, said: str) -> None:
    @dataclass(frozen=True)
    class Loose(SampleEvent, subject="loose/{x}"):
        """An event whose field gets an invalid type hint."""

        x: UUID

    Loose.__annotations__["x"] = hint
    with pytest.raises(TypeError, match=said):
        schema.of(Loose)
