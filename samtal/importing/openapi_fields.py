"""Converts CSV rows to request bodies, using a service's OpenAPI field types."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from infra.errors import Invalid
from samtal.importing.cells import DateOrder, iso_day, plain_number, restore

INTEGER = re.compile(r"-?[0-9]{1,18}")
BOOLEANS = {
    **dict.fromkeys(("true", "yes", "ja", "sant", "1"), True),
    **dict.fromkeys(("false", "no", "nej", "falskt", "0"), False),
}


class BodyFields:
    """The field types of a request body. Nested fields have dotted names: `union.official`."""

    def __init__(self, document: Mapping[str, Any], path: str) -> None:
        self._schemas = document["components"]["schemas"]
        content = document["paths"][path]["post"]["requestBody"]["content"]
        self.types = dict(self._collect(content["application/json"]["schema"], ""))

    def body(self, cells: Mapping[str, str], date_order: DateOrder | None = None) -> dict[str, Any]:
        """Build a request body from a row's non-empty cells. Raises Invalid for bad values."""
        body: dict[str, Any] = {}
        errors: dict[str, list[str]] = {}
        for name, text in cells.items():
            if text == "":
                continue
            *parents, key = name.split(".")
            target = body
            for parent in parents:
                target = target.setdefault(parent, {})
            try:
                target[key] = convert(restore(name, text), self.types[name], date_order)
            except ValueError as error:
                errors[name] = [str(error)]
        if errors:
            raise Invalid("Some fields are wrong.", errors)
        return body

    def _collect(self, schema: Mapping[str, Any], prefix: str) -> Iterator[tuple[str, str]]:
        for name, field in self._resolve(schema).get("properties", {}).items():
            resolved = self._resolve(field)
            if "properties" in resolved:
                yield from self._collect(resolved, f"{prefix}{name}.")
                continue
            types = resolved.get("type", "string")
            if isinstance(types, list):
                types = next((each for each in types if each != "null"), "string")
            yield prefix + name, "date" if resolved.get("format") == "date" else str(types)

    def _resolve(self, schema: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the concrete schema behind any `$ref`, `allOf`, `anyOf` or `oneOf`.

        If there are several alternatives, the first non-null one is used.
        """
        for key in ("allOf", "anyOf", "oneOf"):
            for part in schema.get(key, ()):
                if part.get("type") != "null":
                    return self._resolve(part)
        if "$ref" in schema:
            return self._resolve(self._schemas[schema["$ref"].rsplit("/", 1)[-1]])
        return schema


def convert(text: str, field_type: str, date_order: DateOrder | None) -> Any:
    """Convert cell text to a JSON value of `field_type`. Raises ValueError if it cannot."""
    if field_type == "integer":
        text = plain_number(text)
        if not INTEGER.fullmatch(text):
            raise ValueError("Not a whole number.")
        return int(text)
    if field_type == "boolean":
        if text.lower() not in BOOLEANS:
            raise ValueError("Not true or false.")
        return BOOLEANS[text.lower()]
    if field_type == "date":
        return iso_day(text, date_order)
    if field_type == "array":
        return [part.strip() for part in text.split("|") if part.strip()]
    return text
