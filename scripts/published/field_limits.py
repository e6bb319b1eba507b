"""Generates web/api/limits/, which gives the forms the limits of the requests' fields."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from infra.config import SERVICES
from infra.transport.http.openapi import document
from samtal.installation.run import service_class
from scripts.published.schema import Schema

FOLDER = Path("web/api/limits")
HEADER = "// Made by scripts/generate-documents from the OpenAPI document of {}."
OPTION_BY_KEYWORD = {
    "maxLength": "maxLength",
    "minimum": "min",
    "maximum": "max",
    "maxItems": "maxItems",
}
"""The name that a field's options in the browser have for each keyword of JSON Schema."""
REFERENCE = re.compile(r'"#/components/schemas/(\w+)"')


def generate() -> dict[Path, str]:
    """Return a module for each service, keyed by its path."""
    return {FOLDER / f"{service}.js": _module(service) for service in SERVICES}


def _module(service: str) -> str:
    openapi = document(service_class(service))
    lines = [HEADER.format(service), "export const limits = {"]
    for name in sorted(_request_schema_names(openapi)):
        properties = openapi["components"]["schemas"][name].get("properties", {})
        by_field = {field: _limits_of(schema) for field, schema in properties.items()}
        limited = {field: limits for field, limits in by_field.items() if limits}
        if limited:
            lines.append(f"  {name}: {json.dumps(limited)},")
    return "\n".join([*lines, "};", ""])


def _request_schema_names(openapi: dict[str, Any]) -> set[str]:
    """Return the names of the schemas that a request's body can contain, at any depth."""
    operations = [operation for path in openapi["paths"].values() for operation in path.values()]
    unread = [operation.get("requestBody") for operation in operations]
    names: set[str] = set()
    while unread:
        new_names = set(REFERENCE.findall(json.dumps(unread.pop(), default=str))) - names
        names |= new_names
        unread += [openapi["components"]["schemas"][name] for name in new_names]
    return names


def _limits_of(schema: Schema) -> dict[str, Any]:
    """Return a field's limits. Those of a list's items, or a map's values, are under `items`."""
    limits = {}
    for variant in _variants(schema):
        for keyword, option in OPTION_BY_KEYWORD.items():
            if keyword in variant:
                limits[option] = variant[keyword]
        item = variant.get("items") or variant.get("additionalProperties")
        if item_limits := isinstance(item, dict) and _limits_of(item):
            limits["items"] = item_limits
    return limits


def _variants(schema: Schema) -> Iterator[Schema]:
    yield schema
    yield from schema.get("anyOf", [])
