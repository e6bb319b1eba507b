"""Converts request and response classes to schemas that client generators understand."""

import json
from dataclasses import fields as dataclass_fields
from inspect import cleandoc
from typing import Any

from apispec.ext.marshmallow import MarshmallowPlugin
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import fields

from infra.http.batch import BatchItems
from infra.validation.fields import Day, Id, IdOrNew
from infra.validation.schema import UNSET, schema_of

JsonSchema = dict[str, Any]


class Schemas(OpenAPIConverter):
    """Adds the schemas of classes to a document, and returns references to them."""

    in_responses = False
    """Whether the classes that are still to be added occur only in responses."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.map_to_openapi_type(Id, "string", "uuid")  # type: ignore[no-untyped-call]
        self.map_to_openapi_type(Day, "string", "date")  # type: ignore[no-untyped-call]

    def reference(self, cls: type[Any]) -> JsonSchema:
        reference: JsonSchema = self.resolve_nested_schema(schema_of(cls))  # type: ignore[no-untyped-call]
        return reference

    def page(self, cls: type[Any]) -> JsonSchema:
        """Return a reference to a page of `cls`."""
        name = cls.__name__.removesuffix("Response") + "Page"
        if name not in self.spec.components.schemas:
            properties = {
                "items": {"type": "array", "items": self.reference(cls)},
                "next": {"type": ["string", "null"], "description": "The next page's `cursor`."},
            }
            page = {"type": "object", "properties": properties, "required": list(properties)}
            self.spec.components.schema(name, page)
        return {"$ref": f"#/components/schemas/{name}"}

    def parameters(self, cls: type[Any] | None, location: str) -> list[JsonSchema]:
        """Return the fields of `cls` as parameters. These can be left out, but cannot be null."""
        parameters = self.schema2parameters(schema_of(cls), location=location) if cls else []
        for schema in (parameter["schema"] for parameter in parameters):
            if isinstance(schema["type"], list):
                schema["type"] = schema["type"][0]
            if "enum" in schema:
                schema["enum"] = [value for value in schema["enum"] if value is not None]
        return list(parameters)

    def field2property(self, field: fields.Field[Any]) -> JsonSchema:
        schema = super().field2property(field)
        if "pattern" in schema:
            # Python matches at the start and has `\Z`. JSON Schema searches, and has only `$`.
            schema["pattern"] = "^" + schema["pattern"].removeprefix("^").replace(r"\Z", "$")
        if schema.get("enum", [])[:2] == ["true", "false"]:
            # A `QueryFlag`. Generated clients write booleans in a query as these two words.
            schema = {"type": "boolean", "default": field.load_default}
        if isinstance(field, fields.Boolean) and "enum" in schema:
            # openapi-python-client cannot read an enum of booleans.
            schema["description"] = f"Can only be `{json.dumps(schema.pop('enum')[0])}`."
        if isinstance(field, IdOrNew) and self.in_responses:
            schema["type"] = "string"
        if isinstance(field, BatchItems):
            choices = [self.reference(cls) for cls in field.classes]
            schema["items"] = choices[0] if len(choices) == 1 else {"anyOf": choices}
        if schema.get("default") in (None, UNSET):
            schema.pop("default", None)
        return schema

    def schema2jsonschema(self, schema: Any) -> JsonSchema:
        converted: JsonSchema = super().schema2jsonschema(schema)  # type: ignore[no-untyped-call]
        cls = schema.loads_into
        # A dataclass without a docstring gets its signature as one.
        if not cls.__doc__.startswith(f"{cls.__name__}("):
            converted["description"] = cleandoc(cls.__doc__)
        for field in converted["properties"].values():
            # openapi-typescript would make callers send every field that has a `default`.
            if (default := field.pop("default", None)) is not None and not self.in_responses:
                note = f"The default is `{json.dumps(default, ensure_ascii=False)}`."
                field["description"] = f"{field.get('description', '')} {note}".strip()
        if self.in_responses:
            names = [field.name for field in dataclass_fields(cls) if field.default is not UNSET]
            converted["required"] = [schema.fields[name].data_key or name for name in names]
        return converted


class SchemaPlugin(MarshmallowPlugin):
    Converter = Schemas
    converter: Schemas
