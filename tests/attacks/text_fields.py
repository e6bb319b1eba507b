"""Lists the text fields of a route's request body, from its schema, and fills them in."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from tests.contract.api import Operation, Schema, types
from tests.contract.seeded_data import samples_of
from tests.contract.seeded_data.values import Body

FIRST_ITEM = "[item]"
FIRST_KEY = "[key]"
FIRST_VALUE = "[value]"
NO_TEXT_FORMATS = ("uuid", "date", "date-time")


@dataclass(frozen=True)
class TextField:
    """A place for text in a request body. `steps` leads to it, as in `links`, `[item]`, `url`."""

    op: Operation
    steps: tuple[str, ...]
    schema: Schema

    @property
    def name(self) -> str:
        return ".".join(step for step in self.steps if step not in (FIRST_ITEM, FIRST_VALUE))

    @property
    def route(self) -> str:
        """The URL without its parameters, such as `/campaign/activities/evaluation`."""
        return f"/{self.op.service}" + re.sub(r"/\{\w+\}", "", self.op.path)

    def __str__(self) -> str:
        return f"{self.route} {self.name}"

    def allows(self, text: str) -> bool:
        """Return whether the text has the field's declared pattern and length."""
        is_short = len(text) <= self.schema.get("maxLength", len(text))
        return is_short and re.search(self.schema.get("pattern", ""), text) is not None

    def read(self, body: Body) -> Any:
        """Return the field's value, or None if the body has none."""
        part: Any = body
        for step in self.steps:
            if not part:
                return None
            if step in (FIRST_ITEM, FIRST_KEY):
                part = next(iter(part))
            else:
                part = part.get(_key_of(part, step))
        return part

    def write(self, body: Body, text: str) -> Body:
        """Return a copy of the body with the text in this field."""
        written: Body = _write(body, self.steps, text, samples_of(self.op))
        return written


def _key_of(part: Body, step: str) -> str:
    return next(iter(part), "sv") if step in (FIRST_KEY, FIRST_VALUE) else step


def _write(part: Any, steps: tuple[str, ...], text: str, samples: Body) -> Any:
    if not steps:
        return text
    if steps[0] == FIRST_ITEM:
        first, *others = part or [None]
        return [_write(first, steps[1:], text, samples), *others]
    part = part or {}
    key = _key_of(part, steps[0])
    if steps[0] == FIRST_KEY:
        return {**part, text: part.get(key, "text")}
    return {**part, key: _write(part.get(key) or samples.get(key), steps[1:], text, samples)}


def text_fields(op: Operation) -> list[TextField]:
    """Return every string of the route's body, except ids, dates, times and fixed choices."""
    return list(_walk(op, op.body, ())) if op.body else []


def _walk(op: Operation, schema: Schema, steps: tuple[str, ...]) -> Iterator[TextField]:
    schema = op.resolved(schema)
    is_fixed = "enum" in schema or schema.get("format") in NO_TEXT_FORMATS
    if "string" in types(schema) and not is_fixed:
        yield TextField(op, steps, schema)
    for name, child in schema.get("properties", {}).items():
        yield from _walk(op, child, (*steps, name))
    if "items" in schema:
        yield from _walk(op, schema["items"], (*steps, FIRST_ITEM))
    if isinstance(values := schema.get("additionalProperties"), dict):
        yield TextField(op, (*steps, FIRST_KEY), {})
        yield from _walk(op, values, (*steps, FIRST_VALUE))
