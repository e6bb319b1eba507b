"""Generates docs/events.md."""

from collections.abc import Iterator
from typing import Any

from infra.contracts.public_events import CORE_EVENTS
from infra.events.event import DomainEvent
from infra.validation import partial_dates
from infra.validation.fields import CODE_PATTERN
from samtal.feeds.catalogue import summary
from scripts.published.corrections import CORRECTED_BY
from scripts.published.field_meanings import find_meaning
from scripts.published.schema import MAX_INTEGER, Schema

HEAD = """\
# Events

These are the public events, to which other systems can subscribe. The first three are the core
events: a member joins, a volunteer reports conversations, and a member completes a course. To count
an event, also subscribe to the events that [correct it](#corrections). To store members or other
records, see [Keep a copy](keep-a-copy.md).

| event | what happened | corrected or taken back by |
| --- | --- | --- |
"""
EXPLANATION = """
The services also exchange internal events, which cannot be granted.

`scripts/generate-documents` makes this page from the events' classes. For machines, there are
[asyncapi.yaml](asyncapi.yaml), which also says which of Samtal's services read each event, and a
JSON Schema of each event's data in [events/](events).
[Subscribing](subscribing.md) shows how to read events, and the [glossary](glossary.md) explains
the party's terms.

Every event is a CloudEvents 1.0 object ([schema](events/envelope.json)). The tables below describe
its `data`. A field is always present unless it is marked as optional. An optional field without a
value is left out, and never null. A unit code is a text such as `1280`, `SE` or `stockholms-lan`.

An event's type also says where it is published. For example, `membership.member_joined.v1` goes to
the exchange `membership.events`, with the routing key `member_joined`.

## Versions

A published version may get new optional fields, and new values in its lists, such as a new role.
Ignore fields that you do not know, and accept values that you do not know. Any other change is
published as a new version. It has the routing key `<event>.v2` and its own schema, and the first
version is still published beside it.

`make check` compares the code with the schema of every event that has been on `main`,
and refuses changes that break them.

## Corrections

A published event never changes. Instead, a later event takes it back, and whatever still holds is
published again. [Feed a data warehouse](warehouse.md#count-as-the-goal-board-does) has a tested
query for each of the three core counters.

**If you count**, subtract `member_merged` and every event whose name ends in `_voided`, except
`merge_voided`. They repeat the values of the events that they take back. Ignore `merge_voided`,
because the events that follow it add the member again. For example, this member is registered with
the wrong day, which is corrected, and is then merged by mistake:

| event | `revision` | count | total |
| --- | --- | --- | --- |
| `member_joined` | none | +1 | 1 |
| `membership_voided` | 1 | -1 | 0 |
| `member_joined` | 1 | +1 | 1 |
| `member_merged` | 1 | -1 | 0 |
| `merge_voided` | 2 | | 0 |
| `member_joined` | 2 | +1 | 1 |

**If you store states**, these rules say which events are current:

- Compare the `revision` of events about a member or a role. Each `_voided` event raises it, and
  events with a lower one are void. Without the field, it is 0.
- A merge does not raise the `revision`, so `member_merged` also voids the duplicate's events that
  have the same one. The merge holds until an event about the duplicate has a higher `revision`.
- Of the events about one activity, unit or goal, the event with the highest `version` is current.
- An event that has only an id, such as `member_changed`, needs no correction, because you fetch the
  record as it is now.

A correction can arrive before the event that it takes back, so remember it even then.

**If you act on an event**, for example by sending a mail, check below whether it can be published
again. It then has a new `id`, so remember the ids in its `data`, such as `role_id`, in order to
act only once.
"""
FORMATS = {"uuid": "id (UUID)", "date": "day", "date-time": "instant"}

FirstEvents = dict[tuple[str, str, str], type[DomainEvent]]
"""The event whose section describes a field, by the field's name, meaning and type."""


def page(event_classes: list[type[DomainEvent]], schemas: dict[str, Schema]) -> str:
    lines = [
        f"| {_link(cls.type(), cls.type())} | {summary(cls)} | {_corrections(cls)} |"
        for cls in event_classes
    ]
    lines.append(EXPLANATION.rstrip())
    first_events = _first_events(event_classes, schemas)
    for cls in event_classes:
        lines += ["", *_section(cls, schemas[cls.type()], first_events)]
    return HEAD + "\n".join(lines) + "\n"


def _link(text: str, event_type: str) -> str:
    return f"[{text}](#{event_type.replace('.', '')})"


def _corrections(cls: type[DomainEvent]) -> str:
    keys = CORRECTED_BY[cls.routing_key()]
    return ", ".join(f"`{key}`" for key in keys) or "no event"


def _first_events(
    event_classes: list[type[DomainEvent]], schemas: dict[str, Schema]
) -> FirstEvents:
    first_events: FirstEvents = {}
    for cls in event_classes:
        for name, field in schemas[cls.type()]["properties"].items():
            first_events.setdefault((name, find_meaning(cls, name), describe(field)), cls)
    return first_events


def _section(cls: type[DomainEvent], schema: Schema, first_events: FirstEvents) -> Iterator[str]:
    """Yield an event's section, which links to the fields that an earlier section describes."""
    rows = []
    repeated_fields: dict[type[DomainEvent], list[str]] = {}
    for name, field in schema["properties"].items():
        meaning = find_meaning(cls, name)
        first_event = first_events[name, meaning, describe(field)]
        optional = _optional_note(name, schema)
        # The core events are read most, so their tables are complete.
        if first_event is cls or cls.type() in CORE_EVENTS:
            rows.append(f"| `{name}` | {meaning} | {describe(field)}{optional} |")
        else:
            repeated_fields.setdefault(first_event, []).append(f"`{name}`{optional}")

    yield f"## {cls.type()}"
    yield ""
    yield schema["description"]
    yield ""
    yield f"- subject `{cls.event_subject}`, [schema](events/{cls.type()}.json)"
    for first_event, names in repeated_fields.items():
        link = _link(first_event.routing_key(), first_event.type())
        yield f"- fields as in {link}: {', '.join(names)}"
    if rows:
        yield ""
        yield "| field | meaning | type |"
        yield "| --- | --- | --- |"
        yield from rows


def _optional_note(name: str, schema: Schema) -> str:
    return "" if name in schema["required"] else " (optional)"


def describe_fields(cls: type[DomainEvent], schema: Schema) -> dict[str, dict[str, str]]:
    """Return the `meaning` and the `type` of each of an event's fields, in words."""
    return {
        name: {
            "meaning": find_meaning(cls, name),
            "type": describe(field) + _optional_note(name, schema),
        }
        for name, field in schema["properties"].items()
    }


def describe(schema: Schema) -> str:
    match schema:
        case {"enum": options}:
            return ", ".join(f"`{option}`" for option in options)
        case {"format": name}:
            return FORMATS[name]
        case {"pattern": partial_dates.PATTERN}:
            return "day, month or year"
        case {"pattern": pattern} if pattern == CODE_PATTERN:
            return "unit code"
        case {"type": "boolean"}:
            return "true or false"
        case {"type": "integer" | "number"}:
            kind = "whole number" if schema["type"] == "integer" else "number"
            maximum = schema.get("maximum", MAX_INTEGER)
            limit = "" if maximum == MAX_INTEGER else f" to {maximum:,}"
            return f"{kind} from {schema['minimum']:,}".removesuffix(".0") + limit
        case {"type": "array", "items": items}:
            limit = f", at most {schema['maxItems']}" if "maxItems" in schema else ""
            return f"list{limit}: {describe(items)}"
        case {"type": "string"}:
            return _describe_text(schema)
    return "; ".join(f"`{name}`: {describe(field)}" for name, field in schema["properties"].items())


def _describe_text(schema: dict[str, Any]) -> str:
    kind = f"text of {schema.get('minLength', 0)} to {schema.get('maxLength')} characters"
    if "pattern" in schema:
        kind = f"`{schema['pattern']}`"
    examples = ", ".join(f"`{example}`" for example in schema["examples"])
    return f"{kind}, such as {examples}" if examples else kind
