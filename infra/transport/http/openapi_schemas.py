"""Converts request and response classes to schemas that client generators understand."""

import json
import re
from dataclasses import fields as dataclass_fields
from inspect import cleandoc
from typing import Any

from apispec.ext.marshmallow import MarshmallowPlugin
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import fields

from infra.transport.http.batch import BatchItems
from infra.transport.http.openapi_descriptions import describe_name, field_docstring
from infra.validation.fields import Id, IdOrNew, IsoDate
from infra.validation.partial_dates import PartialDay
from infra.validation.schema import UNSET, TypedSchema, schema_of

JsonSchema = dict[str, Any]


class Schemas(OpenAPIConverter):
    """Adds the schemas of dataclasses to an OpenAPI document, and returns `$ref`s to them."""

    in_responses = False
    """Whether the schemas now being converted describe responses rather than requests."""
    describes = False
    """Whether this is the stable document, whose fields get descriptions from the source code."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.map_to_openapi_type(Id, "string", "uuid")  # type: ignore[no-untyped-call]
        self.map_to_openapi_type(IsoDate, "string", "date")  # type: ignore[no-untyped-call]
        self.map_to_openapi_type(PartialDay, "string", None)  # type: ignore[no-untyped-call]

    def reference(self, cls: type[Any]) -> JsonSchema:
        return self.resolve_nested_schema(schema_of(cls))

    def request(self, cls: type[Any]) -> JsonSchema:
        """Return the `$ref` to a request's body, whose lists of values stay closed."""
        reference: JsonSchema = super().resolve_nested_schema(schema_of(cls))  # type: ignore[no-untyped-call]
        return reference

    def resolve_nested_schema(self, schema: Any) -> JsonSchema:
        reference: JsonSchema = super().resolve_nested_schema(schema)  # type: ignore[no-untyped-call]
        # Samtal's own pages are released with the services, so only stable responses are open.
        if self.in_responses and self.describes and not isinstance(schema, str):
            component = self.spec.components.schemas[reference["$ref"].rpartition("/")[2]]
            component.pop("additionalProperties", None)
            for field in component["properties"].values():
                _open_enum(field)
        return reference

    def page(self, cls: type[Any]) -> JsonSchema:
        """Return a `$ref` to the schema of a paginated list of `cls`."""
        name = cls.__name__.removesuffix("Response") + "Page"
        if name not in self.spec.components.schemas:
            properties: JsonSchema = {
                "items": {"type": "array", "items": self.reference(cls)},
                "next": {"type": ["string", "null"], "description": "The next page's `cursor`."},
            }
            if self.describes:
                properties["items"]["description"] = "The items of this page."
            page = {"type": "object", "properties": properties, "required": list(properties)}
            self.spec.components.schema(name, page)
        return {"$ref": f"#/components/schemas/{name}"}

    def path_parameter(self, match: re.Match[str]) -> JsonSchema:
        schema = {"type": "integer"} if match["kind"] == "int" else {"type": "string"}
        if match["kind"] == "uuid":
            schema["format"] = "uuid"
        parameter = {"in": "path", "name": match["name"], "required": True, "schema": schema}
        if self.describes:
            parameter["description"] = describe_name(match["name"])
        return parameter

    def parameters(self, cls: type[Any] | None, location: str) -> list[JsonSchema]:
        """Return the fields of `cls` as OpenAPI parameters, which are never nullable."""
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
            # A `QueryBool`. Generated clients write booleans in a query as these two words.
            schema = {"type": "boolean", "default": field.load_default}
        if self.describes and isinstance(field.parent, TypedSchema):
            schema["description"] = self._describe(field.parent.loads_into, field)
        if isinstance(field, fields.Boolean) and "enum" in schema:
            # openapi-python-client cannot read an enum of booleans.
            _add_note(schema, f"Can only be `{json.dumps(schema.pop('enum')[0])}`.")
        if isinstance(field, IdOrNew) and self.in_responses:
            schema["type"] = "string"
        if isinstance(field, BatchItems):
            choices = [self.reference(cls) for cls in field.classes]
            schema["items"] = choices[0] if len(choices) == 1 else {"anyOf": choices}
        if schema.get("default") in (None, UNSET):
            schema.pop("default", None)
        return schema

    def _describe(self, cls: type[Any], field: fields.Field[Any]) -> str:
        name = field.name or ""
        shared: str = field.metadata.get("description", "")
        if isinstance(field, IdOrNew) and not self.in_responses:
            shared = "Choose the id yourself, so that a retry creates no duplicate."
        return field_docstring(cls, name) or shared or describe_name(name)

    def schema2jsonschema(self, schema: Any) -> JsonSchema:
        converted: JsonSchema = super().schema2jsonschema(schema)  # type: ignore[no-untyped-call]
        cls = schema.loads_into
        # A dataclass without a docstring gets its signature as one.
        if not cls.__doc__.startswith(f"{cls.__name__}("):
            converted["description"] = cleandoc(cls.__doc__)
        for field in converted["properties"].values():
            # openapi-typescript would make callers send every field that has a `default`.
            if (default := field.pop("default", None)) is not None and not self.in_responses:
                _add_note(field, f"The default is `{json.dumps(default, ensure_ascii=False)}`.")
        if self.in_responses:
            names = [field.name for field in dataclass_fields(cls) if field.default is not UNSET]
            converted["required"] = [schema.fields[name].data_key or name for name in names]
        return converted


def _open_enum(schema: JsonSchema) -> None:
    """Let a field have values besides the listed ones, so that a new value breaks no client."""
    if "enum" in schema:
        known = [value for value in schema.pop("enum") if value is not None]
        schema["anyOf"] = [{"enum": known}, {"type": schema.pop("type")}]
    for part in ("items", "additionalProperties"):
        if isinstance(schema.get(part), dict):
            _open_enum(schema[part])


def _add_note(schema: JsonSchema, note: str) -> None:
    schema["description"] = f"{schema.get('description', '')} {note}".strip()


class SchemaPlugin(MarshmallowPlugin):
    Converter = Schemas
    converter: Schemas
