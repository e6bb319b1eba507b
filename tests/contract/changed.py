"""Changes each field of a valid request, based on its OpenAPI schema."""

from collections.abc import Iterator
from datetime import date, datetime, timedelta
from typing import Any
from uuid import uuid4

from tests.contract.api import Operation, Schema, types
from tests.contract.seeded_data.values import LONG_AGO, SAMPLE_VALUES, Body

IDENTIFYING = {"id", "retry_id", "ids", "code", "word"}
"""Fields that say what the request is about, so that another value makes it another request."""

OTHER_VALUES: Body = {
    "unit": "1281",
    "open": False,
    "capacity": 7,
    "options": ["Skolan", "Tågen"],
    "joined_on": str(LONG_AGO - timedelta(days=1)),
    "birth_date": "1981-02-03",
    "paid_until": str(LONG_AGO),
}
"""Valid values for fields whose type does not tell how to change them."""


def with_each_field_changed(op: Operation, body: Body) -> Iterator[tuple[str, Body]]:
    """Yield the name of each of the route's fields, and the body with another value in it."""
    for name, schema in op.resolved(op.body or {})["properties"].items():
        if name not in IDENTIFYING:
            sent = body.get(name, schema.get("default"))
            values = _other_values(name, op.resolved(schema), sent)
            others = [candidate for candidate in values if candidate != sent]
            assert others, f"Add a value for `{name}` of {op} to OTHER_VALUES."
            yield name, {**body, name: others[0]}


def _other_values(name: str, schema: Schema, sent: Any) -> Iterator[Any]:
    """Yield values for a field, beginning with those that are most likely to be valid."""
    kinds = types(schema)
    form = schema.get("format")
    yield from (choice for choice in schema.get("enum", ()) if choice is not None)
    yield from (
        replacements[name] for replacements in (OTHER_VALUES, SAMPLE_VALUES) if name in replacements
    )
    if form == "uuid":
        yield str(uuid4())
    elif "boolean" in kinds:
        yield not sent
    elif "integer" in kinds:
        yield (sent or 0) + 1
    elif sent and form == "date":
        yield str(date.fromisoformat(sent) - timedelta(days=1))
    elif sent and form == "date-time":
        yield (datetime.fromisoformat(sent) - timedelta(minutes=1)).isoformat()
    elif "string" in kinds:
        yield f"{sent or ''}a"
    elif "array" in kinds and sent:
        yield sent[:-1]
    if "null" in kinds:
        yield None
