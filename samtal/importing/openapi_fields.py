"""Reads the field types of a request body from a service's OpenAPI document."""

from collections.abc import Iterator, Mapping
from typing import Any

from infra.tables.fields import BodyFields


class OpenApiFields(BodyFields):
    """The fields of the body that is posted to `path`."""

    def __init__(self, document: Mapping[str, Any], path: str) -> None:
        self._schemas = document["components"]["schemas"]
        content = document["paths"][path]["post"]["requestBody"]["content"]
        super().__init__(dict(self._collect(content["application/json"]["schema"], "")))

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
