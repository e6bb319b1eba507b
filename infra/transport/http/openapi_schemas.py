"""Converts request and response classes to schemas that client generators understand.

apispec does most of the conversion. For each class, it calls three methods that `Schemas` extends:

1. `resolve_nested_schema` returns a `$ref` to the class, and converts the class if it is new.
2. `schema2jsonschema` converts the class.
3. `field2property` converts each of its fields.

A schema is closed if it forbids unknown fields and unknown values of an enum. The responses of the
stable API are open instead, so that a new field or value does not break another system's generated
client. Everything else stays closed: requests are validated strictly, and the internal API's only
clients are released together with the services.

apispec does not say whether a nested class belongs to a request or to a response, so a document is
built in two phases. `prepare` first converts all request bodies, and then sets `in_responses`.
"""

import json
import re
from collections.abc import Iterable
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
    """Adds the schemas of dataclasses to an OpenAPI document, and returns `$ref`s to them.

    apispec creates the object, so the two attributes below are set afterwards, by `prepare`.
    """

    is_stable_api = False
    """Whether the document is the stable API's, whose fields get descriptions from the source."""
    in_responses = False
    """Whether all request bodies have been converted, so that any new class is a response."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.map_to_openapi_type(Id, "string", "uuid")  # type: ignore[no-untyped-call]
        self.map_to_openapi_type(IsoDate, "string", "date")  # type: ignore[no-untyped-call]
        self.map_to_openapi_type(PartialDay, "string", None)  # type: ignore[no-untyped-call]

    def prepare(self, request_classes: Iterable[type[Any]], *, is_stable_api: bool) -> None:
        """Convert the bodies of all requests. Call this before any other method."""
        self.is_stable_api = is_stable_api
        for cls in request_classes:
            self.request(cls)
        self.in_responses = True

    def reference(self, cls: type[Any]) -> JsonSchema:
        """Return the `$ref` to a class, whose schema is opened if it is a stable response."""
        return self.resolve_nested_schema(schema_of(cls))

    def request(self, cls: type[Any]) -> JsonSchema:
        """Return the `$ref` to a request's body, whose schema stays closed."""
        # Each operation asks for its body's `$ref` in the second phase, when our own
        # `resolve_nested_schema` would open the schema. We therefore call apispec's.
        reference: JsonSchema = super().resolve_nested_schema(schema_of(cls))  # type: ignore[no-untyped-call]
        return reference

    def resolve_nested_schema(self, schema: Any) -> JsonSchema:
        """Return a `$ref` as apispec does, and open the schema if it is a stable response."""
        reference: JsonSchema = super().resolve_nested_schema(schema)  # type: ignore[no-untyped-call]
        # A string is the name of a schema that was written by hand, such as "Problem".
        is_hand_written = isinstance(schema, str)
        if self.in_responses and self.is_stable_api and not is_hand_written:
            name = reference["$ref"].removeprefix("#/components/schemas/")
            _open_object(self.spec.components.schemas[name])
        return reference

    def page(self, cls: type[Any]) -> JsonSchema:
        """Return a `$ref` to the schema of a paginated list of `cls`."""
        name = cls.__name__.removesuffix("Response") + "Page"
        if name not in self.spec.components.schemas:
            properties: JsonSchema = {
                "items": {"type": "array", "items": self.reference(cls)},
                "next": {"type": ["string", "null"], "description": "The next page's `cursor`."},
            }
            if self.is_stable_api:
                properties["items"]["description"] = "The items of this page."
            page = {"type": "object", "properties": properties, "required": list(properties)}
            self.spec.components.schema(name, page)
        return {"$ref": f"#/components/schemas/{name}"}

    def path_parameter(self, match: re.Match[str]) -> JsonSchema:
        schema = {"type": "integer"} if match["kind"] == "int" else {"type": "string"}
        if match["kind"] == "uuid":
            schema["format"] = "uuid"
        parameter = {"in": "path", "name": match["name"], "required": True, "schema": schema}
        if self.is_stable_api:
            parameter["description"] = describe_name(match["name"])
        return parameter

    def parameters(self, cls: type[Any] | None, location: str) -> list[JsonSchema]:
        """Return the fields of `cls` as OpenAPI parameters, which are never nullable."""
        parameters = self.schema2parameters(schema_of(cls), location=location) if cls else []
        for schema in (parameter["schema"] for parameter in parameters):
            if isinstance(schema["type"], list):
                schema["type"] = schema["type"][0]  # ["string", "null"] becomes "string".
            if "enum" in schema:
                schema["enum"] = [value for value in schema["enum"] if value is not None]
        return list(parameters)

    def field2property(self, field: fields.Field[Any]) -> JsonSchema:
        """Convert a field as apispec does, and correct what it gets wrong about our own fields."""
        schema = super().field2property(field)
        _anchor_pattern(schema)
        if _is_query_bool(schema):
            # Generated clients write a boolean in a query as the same two words.
            schema = {"type": "boolean", "default": field.load_default}
        if self.is_stable_api and isinstance(field.parent, TypedSchema):
            schema["description"] = self._describe(field.parent.loads_into, field)
        self._adjust_for_field_class(schema, field)
        if schema.get("default") in (None, UNSET):
            # These mean that the field may be left out, and are not worth showing as defaults.
            schema.pop("default", None)
        return schema

    def _adjust_for_field_class(self, schema: JsonSchema, field: fields.Field[Any]) -> None:
        if isinstance(field, fields.Boolean) and "enum" in schema:
            # The field must be `true`, say. openapi-python-client cannot read an enum of booleans.
            only_value = schema.pop("enum")[0]
            _add_note(schema, f"Can only be `{json.dumps(only_value)}`.")
        elif isinstance(field, IdOrNew) and self.in_responses:
            # A request may send null to get a new id, but a response always has the id.
            schema["type"] = "string"
        elif isinstance(field, BatchItems):
            # The field accepts any items, which are validated later, so name their classes here.
            choices = [self.reference(cls) for cls in field.classes]
            schema["items"] = choices[0] if len(choices) == 1 else {"anyOf": choices}

    def _describe(self, cls: type[Any], field: fields.Field[Any]) -> str:
        """Use the field's own docstring, or else the text for its type, or else for its name."""
        name = field.name or ""
        of_type: str = field.metadata.get("description", "")
        if isinstance(field, IdOrNew) and not self.in_responses:
            of_type = "Choose the id yourself, so that a retry creates no duplicate."
        return field_docstring(cls, name) or of_type or describe_name(name)

    def schema2jsonschema(self, schema: Any) -> JsonSchema:
        converted: JsonSchema = super().schema2jsonschema(schema)  # type: ignore[no-untyped-call]
        cls = schema.loads_into  # The dataclass from which the marshmallow schema was built.
        # A dataclass without a docstring gets its signature as one.
        if not cls.__doc__.startswith(f"{cls.__name__}("):
            converted["description"] = cleandoc(cls.__doc__)
        for field_schema in converted["properties"].values():
            # openapi-typescript would make callers send every field that has a `default`, so a
            # request's defaults move to the descriptions. A response needs none.
            default = field_schema.pop("default", None)
            if default is not None and not self.in_responses:
                default_text = json.dumps(default, ensure_ascii=False)
                _add_note(field_schema, f"The default is `{default_text}`.")
        if self.in_responses:
            # A response has every field, even one with a default, unless that default is UNSET.
            names = [field.name for field in dataclass_fields(cls) if field.default is not UNSET]
            converted["required"] = [schema.fields[name].data_key or name for name in names]
        return converted


def _anchor_pattern(schema: JsonSchema) -> None:
    r"""Translate a pattern such as `[a-z]+\Z` to `^[a-z]+$`, as JSON Schema needs it."""
    if "pattern" in schema:
        schema["pattern"] = "^" + schema["pattern"].removeprefix("^").replace(r"\Z", "$")


def _is_query_bool(schema: JsonSchema) -> bool:
    """Whether this is the schema of a `QueryBool`. An optional one lists None as a third value."""
    return schema.get("enum") in (["true", "false"], ["true", "false", None])


def _open_object(schema: JsonSchema) -> None:
    schema.pop("additionalProperties", None)
    for field_schema in schema["properties"].values():
        _open_enum(field_schema)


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
